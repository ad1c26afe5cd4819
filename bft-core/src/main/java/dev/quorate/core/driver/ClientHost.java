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

/** What a {@link ClientDriver} needs from its machine. All calls come from the driver's thread. Whatever is sent may get lost. */
public interface ClientHost {
    /**
     * A client in the epoch that it enters.
     *
     * @param core made for that epoch. The driver takes its validator and its sealer, and goes on with its own session
     */
    record Next(ClusterConfig config, ClientCore core) {}

    /** A monotonic clock with any origin. */
    long nanoTime();

    /** Has {@link ClientDriver#fireTimers} called at that time, and not at the time that was asked for before. */
    void wakeAt(long nanos);

    void send(ReplicaId to, Verified<? extends ClientMessage> message);

    void sendToAll(Verified<? extends ClientMessage> message);

    /** Gets each effect that is meant for the application: the end of an invocation or a watch, or a replica's wrong answer. */
    void deliver(ClientEffect outcome);

    /** Gets an INSPECTION or a BACKUP-PART. The protocol does not ask for these. */
    default void answered(Verified<? extends Message> answer) {}

    /**
     * The epoch has ended, and its channels are no longer used.
     *
     * @return empty if the next one does not admit this client
     */
    Optional<Next> leave(Verified<Handover> handover);

    /** The driver has closed, because {@link #leave} returned nothing. Invocations that are still open get no outcome. */
    default void removed() {}

    /** Connects to the replicas of the epoch that {@link #leave} has named. Each counts as lost until it is {@linkplain ClientDriver#connected connected}. */
    void connect();

    /** The protocol has handled an event, and its effects follow. */
    default void handled(ClientEvent event, List<ClientEffect> effects) {}
}
