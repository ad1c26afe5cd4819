package dev.quorate.core.smr;

import dev.quorate.core.ClientId;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Signed;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Digest;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Something that an observer may want to know: a log, a metric, a listener, a test. */
public sealed interface Notice {
    /** A valid message that does not fit the replica's state. */
    record Rejected(RejectionReason reason, Verified<? extends Message> message) implements Notice {}

    /**
     * A replica sent two messages that contradict each other: it is faulty. Two signed messages prove it to anybody.
     */
    record Equivocation(ReplicaId replica, Signed<? extends Message> first, Signed<? extends Message> second)
            implements Notice {}

    /** A replica vouches for a state that differs from the one that a quorum vouches for: it is faulty, or has diverged. */
    record WrongState(ReplicaId replica, SequenceNumber sequenceNumber) implements Notice {}

    /** This replica suspects the primary, and asks for the next view. */
    record PrimarySuspected(View view, ReplicaId primary, Suspicion cause, String reason) implements Notice {}

    /** A client complains that its calls are slow. Once in a view. */
    record ClientComplains(ClientId client, ReplicaId primary) implements Notice {}

    /** Complaints have replaced more than {@code f} primaries in a row, so no primary is to blame. Once in a view. */
    record PrimariesRotate() implements Notice {}

    /** This replica has left its view, and waits for the NEW-VIEW of {@code target}. */
    record ViewLeft(View target) implements Notice {}

    /** This replica takes part in {@code view}. */
    record ViewEntered(View view, ReplicaId primary) implements Notice {}

    /** A batch has its place in the order. */
    record Committed(View view, SequenceNumber sequenceNumber, Digest digest) implements Notice {}

    /** A batch's turn has come: the service is given these requests of it, in this order. */
    record BatchScheduled(SequenceNumber sequenceNumber, List<RequestId> requests) implements Notice {
        public BatchScheduled {
            requests = List.copyOf(requests);
        }
    }

    /** A request has been executed. */
    record RequestExecuted(RequestId request, SequenceNumber sequenceNumber) implements Notice {}

    /** A CLOSE has been executed. It is no call of a program, so no other notice lists it as ordered or executed. */
    record SessionClosed(RequestId request, SequenceNumber sequenceNumber) implements Notice {}

    /** A request uses up its number without running. No other notice lists it as ordered or executed. */
    record RequestExpired(RequestId request, Request.Kind kind, SequenceNumber sequenceNumber) implements Notice {}

    /** This batch drops the results of idle sessions. */
    record ResultsExpired(SequenceNumber sequenceNumber) implements Notice {}

    /** A request was in a batch, but was not next in its session: every replica skips it. */
    record RequestSkipped(RequestId request, SequenceNumber sequenceNumber) implements Notice {}

    /** A checkpoint became stable, and everything up to it was discarded. */
    record CheckpointStable(SequenceNumber sequenceNumber, Digest root) implements Notice {}

    /**
     * This replica has used up its window, and for a while no checkpoint has become stable: it orders nothing more
     * until one does. Repeated while the stall lasts.
     *
     * @param sequenceNumber of the checkpoint that should be stable
     * @param agreeing the replicas that vouch for this replica's state there, itself included
     * @param differing those that vouch for another state; the rest have not voted
     */
    record CheckpointsStall(SequenceNumber sequenceNumber, Set<ReplicaId> agreeing, Set<ReplicaId> differing)
            implements Notice {
        public CheckpointsStall {
            agreeing = Collections.unmodifiableSet(new TreeSet<>(agreeing));
            differing = Collections.unmodifiableSet(new TreeSet<>(differing));
        }
    }

    /** This replica's state differs from the one that a quorum vouches for. */
    record Diverged(SequenceNumber sequenceNumber, Digest own, Digest stable) implements Notice {}

    /** This replica's map is damaged or missing. It stops voting, and fetches a state. */
    record StateDamaged(String reason) implements Notice {}

    /** A replica that has lost its memory rejoins: its REJOIN was executed. */
    record RejoinExecuted(ReplicaId replica, SequenceNumber sequenceNumber) implements Notice {}

    /** This replica had lost its memory, and takes part again. */
    record Rejoined(SequenceNumber stable) implements Notice {}

    /** So many replicas have lost their memory that the rest cannot form a quorum: an operator must step in. */
    record TooManyRejoin(Set<ReplicaId> replicas) implements Notice {
        public TooManyRejoin {
            replicas = Collections.unmodifiableSet(new TreeSet<>(replicas));
        }
    }

    /** The state at a stable checkpoint is being fetched from the others. */
    record StateTransferStarted(SequenceNumber stable) implements Notice {}

    /** The state at a stable checkpoint, as fetched, is this replica's own now. */
    record StateTransferFinished(SequenceNumber stable) implements Notice {}

    /** The answer to {@link Event.Stopping}: a restart would replay nothing that was ordered until then. */
    record ReadyToStop(SequenceNumber stable) implements Notice {}

    /** The others have discarded what this replica would need next: it cannot follow by retransmission. */
    record FellBehind(SequenceNumber executed, SequenceNumber stable) implements Notice {}
}
