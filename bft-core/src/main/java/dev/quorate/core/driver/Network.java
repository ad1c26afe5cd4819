package dev.quorate.core.driver;

import dev.quorate.core.ClientId;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.message.Message;
import dev.quorate.core.wire.Verified;
import java.util.List;

/**
 * A replica's channels in one epoch. Any message sent may be lost. Methods are called on the round thread, unless
 * stated otherwise.
 */
public interface Network {
    /** The host's contribution to a {@link ReplicaStatus}, which documents the components. */
    record Figures(
            List<ReplicaId> connectedReplicas,
            int connectedClients,
            long rejectedMessages,
            long surplusMessages,
            List<ReplicaId> faulty,
            boolean fetchingState) {
        /** Creates the figures for a host that keeps no counters. */
        public Figures(List<ReplicaId> connectedReplicas) {
            this(connectedReplicas, 0, 0, 0, List.of(), false);
        }
    }

    /**
     * A peer's reply that this replica's key does not belong to any member.
     *
     * @param epoch the code of the epoch that the peer claims to be in
     * @param remembersRemoval whether the peer knows the key as that of a removed replica
     */
    record KeyRefusal(long epoch, boolean remembersRemoval) {}

    void send(ReplicaId to, Verified<? extends Message> message);

    /** Sends to all other replicas. */
    void broadcast(Verified<? extends Message> message);

    void sendToClient(ClientId to, long session, Verified<? extends Message> message);

    /** Sends to all clients that are connected. */
    void sendToClients(Verified<? extends Message> message);

    /** Flushes the messages sent so far. Called at the end of a round, and before a deferred sync of the log. */
    default void flush() {}

    /** Called when the epoch has ended, after which nothing more is sent. The next epoch may reuse the channels. */
    default void end() {}

    /** Returns the current figures. May be called from any thread. */
    Figures figures();

    /**
     * Asks all peers whether they accept this replica's key, until {@link #stopAsking} or the end of the epoch. May be
     * called from any thread, and must not wait for answers.
     *
     * @return the refusals so far, at most one per peer
     */
    default List<KeyRefusal> askPeers() {
        return List.of();
    }

    /** Cancels any queries started by {@link #askPeers}, and discards their answers. May be called from any thread. */
    default void stopAsking() {}
}
