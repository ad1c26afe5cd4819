package dev.quorate.core.driver;

import dev.quorate.core.ClientId;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.message.Message;
import dev.quorate.core.wire.Verified;
import java.util.List;

/** A replica's channels in one epoch. Whatever is sent may get lost. For the rounds, unless a method says otherwise. */
public interface Network {
    /** What a host adds to a {@link ReplicaStatus}; the components are explained there. */
    record Figures(
            List<ReplicaId> connectedReplicas,
            int connectedClients,
            long rejectedMessages,
            long surplusMessages,
            List<ReplicaId> faulty,
            boolean fetchingState) {
        /** Those of a host that counts nothing. */
        public Figures(List<ReplicaId> connectedReplicas) {
            this(connectedReplicas, 0, 0, 0, List.of(), false);
        }
    }

    /**
     * A peer's answer that this replica's key is no member's.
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

    /** A round has ended: what it has sent has to leave now. */
    default void flush() {}

    /** The epoch has ended, and nothing more is sent. Its channels may serve the next one. */
    default void end() {}

    /** On any thread. */
    Figures figures();

    /**
     * Asks all peers whether they accept this replica's key, until {@link #stopAsking} or the end of the epoch. On any thread, and it
     * must not wait for answers.
     *
     * @return the refusals so far, at most one of each peer
     */
    default List<KeyRefusal> askPeers() {
        return List.of();
    }

    /** Ends the questions of {@link #askPeers}, if there are any, and forgets their answers. On any thread. */
    default void stopAsking() {}
}
