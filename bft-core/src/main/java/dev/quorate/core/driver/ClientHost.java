package dev.quorate.core.driver;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.message.ClientMessage;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.runtime.ClientCore;
import dev.quorate.core.wire.Verified;
import java.util.List;
import java.util.Optional;

/**
 * The environment in which a {@link ClientDriver} runs. All methods are called on the driver's thread. Any message sent
 * may be lost.
 */
public interface ClientHost {
    /**
     * A client's configuration and components for the epoch that it enters.
     *
     * @param core the components for that epoch. The driver adopts their validator and sealer, but keeps its own
     *     session
     */
    record Next(ClusterConfig config, ClientCore core) {}

    /** Returns the time of a monotonic clock with an arbitrary origin. */
    long nanoTime();

    /**
     * Schedules a call of {@link ClientDriver#fireTimers} at the given time, replacing any previously scheduled call.
     */
    void wakeAt(long nanos);

    void send(ReplicaId to, Verified<? extends ClientMessage> message);

    void sendToAll(Verified<? extends ClientMessage> message);

    /**
     * Delivers an effect to the application: the completion of an invocation or a watch, or a report of a replica's
     * wrong answer.
     */
    void deliver(ClientEffect outcome);

    /** Receives an INSPECTION or a BACKUP-PART, which the protocol itself never requests. */
    default void answered(Verified<? extends Message> answer) {}

    /**
     * Leaves the epoch that has ended. Its channels are no longer used.
     *
     * @return the client in the next epoch, or empty if that epoch does not admit it
     */
    Optional<Next> leave(Verified<Handover> handover);

    /**
     * Called after the driver has closed because {@link #leave} returned empty. Invocations still in flight receive no
     * outcome.
     */
    default void removed() {}

    /**
     * Connects to the replicas of the epoch returned by {@link #leave}. Each counts as disconnected until it is
     * reported as {@linkplain ClientDriver#connected connected}.
     */
    void connect();

    /** Called after the protocol has handled an event, and before its effects are applied. */
    default void handled(ClientEvent event, List<ClientEffect> effects) {}
}
