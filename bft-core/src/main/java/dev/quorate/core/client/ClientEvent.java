package dev.quorate.core.client;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.ReadReply;
import dev.quorate.core.message.Reply;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.List;

/** What happens to a client. */
public sealed interface ClientEvent {
    /**
     * Somebody wants an operation executed.
     *
     * @param ticket names the invocation in {@link ClientEffect.Complete} and {@link ClientEffect.Fail}; unique
     * @param change whether it is for the replicas themselves: a {@link dev.quorate.core.SignedChange}
     */
    record Invoke(long ticket, Bytes operation, boolean change) implements ClientEvent {
        /** An operation of the service. */
        public Invoke(long ticket, Bytes operation) {
            this(ticket, operation, false);
        }
    }

    /** Several at a time: their requests share a signature. */
    record InvokeAll(List<Invoke> invocations) implements ClientEvent {
        public InvokeAll {
            invocations = List.copyOf(invocations);
        }
    }

    /** The caller wants a read-only operation answered; otherwise like {@link Invoke}. */
    record Read(long ticket, Bytes operation) implements ClientEvent {}

    record ReadReplyReceived(Verified<ReadReply> reply) implements ClientEvent {}

    record ReplyReceived(Verified<Reply> reply) implements ClientEvent {}

    /** A channel to a replica is up. */
    record Connected(ReplicaId replica) implements ClientEvent {}

    /** The channel to a replica broke. */
    record Disconnected(ReplicaId replica) implements ClientEvent {}

    /**
     * The cluster goes on with another configuration.
     *
     * @param sealer this client's sealer for the new epoch
     */
    record EpochBegan(ClusterConfig config, Sealer sealer) implements ClientEvent {}

    /** A timer started by {@link ClientEffect.StartTimer} has expired. */
    record TimerFired(ClientTimer timer) implements ClientEvent {}
}
