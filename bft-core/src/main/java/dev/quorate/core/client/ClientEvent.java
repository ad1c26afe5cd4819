package dev.quorate.core.client;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.KeyRange;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.AnswerPart;
import dev.quorate.core.message.ProofReply;
import dev.quorate.core.message.ReadReply;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.WatchReply;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** An input to the client protocol. */
public sealed interface ClientEvent {
    /** A call that may become a request. */
    sealed interface Submission extends ClientEvent {
        long ticket();
    }

    /**
     * The caller wants an operation executed.
     *
     * @param ticket names the invocation in {@link ClientEffect.Complete} and {@link ClientEffect.Fail}; unique
     * @param onlyReads whether it is harmless to execute twice
     */
    record Invoke(long ticket, Bytes operation, Request.Kind kind, boolean onlyReads) implements Submission {
        public Invoke(long ticket, Bytes operation, Request.Kind kind) {
            this(ticket, operation, kind, false);
        }

        /** An operation of the service. */
        public Invoke(long ticket, Bytes operation) {
            this(ticket, operation, Request.Kind.OPERATION);
        }
    }

    /** Several calls whose requests share a signature. */
    record InvokeAll(List<? extends Submission> invocations) implements ClientEvent {
        public InvokeAll {
            invocations = List.copyOf(invocations);
        }
    }

    /** The caller has cancelled an {@link Invoke} or a read. It ends without an outcome, and is not sent if it still waits. */
    record Cancel(long ticket) implements ClientEvent {}

    /** The client closes, and frees its session if it can. This ends like an {@link Invoke}, within a second. */
    record Close(long ticket) implements ClientEvent {}

    /**
     * The caller wants a read-only operation answered; otherwise like {@link Invoke}.
     *
     * @param isIndependent whether it may overtake the session's writes, and they may overtake it
     */
    record Read(long ticket, Bytes operation, boolean isIndependent) implements Submission {
        public Read(long ticket, Bytes operation) {
            this(ticket, operation, false);
        }
    }

    /**
     * The caller wants one replica's answer. It ends like an {@link Invoke}.
     *
     * @param replica as listed in a configuration that this client has had
     * @param range if present, the result is not the operation's, but the replica's position in eight bytes, as for a watch of this range
     */
    record ReadLocally(long ticket, ClusterConfig.ReplicaInfo replica, Bytes operation, Optional<KeyRange> range)
            implements ClientEvent {}

    /**
     * The caller wants the changes in a range. It ends with {@link ClientEffect.Watched}, or fails like an {@link Invoke}.
     *
     * @param ticket at least 1
     * @param after empty to get only a position
     * @param longest how long to wait for a change
     */
    record Watch(long ticket, KeyRange range, Optional<SequenceNumber> after, Duration longest)
            implements ClientEvent {}

    /** The caller has cancelled a {@link Watch}. */
    record CancelWatch(long ticket) implements ClientEvent {}

    record PartReceived(Verified<AnswerPart> part) implements ClientEvent {}

    record WatchReplyReceived(Verified<WatchReply> reply) implements ClientEvent {}

    record ProofReplyReceived(Verified<ProofReply> reply) implements ClientEvent {}

    record ReadReplyReceived(Verified<ReadReply> reply) implements ClientEvent {}

    record ReplyReceived(Verified<Reply> reply) implements ClientEvent {}

    /** A channel to a replica is up. */
    record Connected(ReplicaId replica) implements ClientEvent {}

    /** The channel to a replica broke. */
    record Disconnected(ReplicaId replica) implements ClientEvent {}

    /**
     * A new epoch has begun with this configuration.
     *
     * @param sealer this client's sealer for the new epoch
     */
    record EpochBegan(ClusterConfig config, Sealer sealer) implements ClientEvent {}

    /** A timer started by {@link ClientEffect.StartTimer} has expired. */
    record TimerFired(ClientTimer timer) implements ClientEvent {}
}
