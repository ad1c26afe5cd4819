package dev.quorate.simulator.observation;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Operation;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Statement;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Something that a run shows, in the order of virtual time. Immutable.
 *
 * <p>No component is null.
 */
public sealed interface Observation {
    /** When it happened, in nanoseconds of virtual time since the run began. */
    long atNanos();

    /**
     * A correct replica gave a batch to its service.
     *
     * @param requests what it executed, in this order: without what it skipped, and reconfigurations
     * @param operations {@link OperationsDigest} of what was executed
     * @param given what the service was given: an operation for each request, with its agreed values
     * @param results what it answered to each, without the statements for receipts
     * @param timers present if due timers fired first
     */
    record Executed(
            long atNanos,
            ReplicaId replica,
            SequenceNumber sequenceNumber,
            List<RequestId> requests,
            Digest operations,
            List<Operation> given,
            List<Result> results,
            Optional<Effect.Execute.TimerTurn> timers)
            implements Observation {
        /** Of a batch in which no timer can fire. */
        public Executed(
                long atNanos,
                ReplicaId replica,
                SequenceNumber sequenceNumber,
                List<RequestId> requests,
                Digest operations,
                List<Operation> given,
                List<Result> results) {
            this(atNanos, replica, sequenceNumber, requests, operations, given, results, Optional.empty());
        }

        /** The service's work in this batch, apart from a migration. */
        public Effect.Execute work() {
            return new Effect.Execute(sequenceNumber, given, OptionalInt.empty(), timers);
        }

        public Executed {
            requests = List.copyOf(requests);
            given = List.copyOf(given);
            results = results.stream().map(Statement::plain).toList();
        }

        /** For checkers that need not know what the operations were. */
        public Executed(
                long atNanos,
                ReplicaId replica,
                SequenceNumber sequenceNumber,
                List<RequestId> requests,
                Digest operations) {
            this(atNanos, replica, sequenceNumber, requests, operations, List.of(), List.of());
        }
    }

    /** A correct replica took a checkpoint after executing up to {@code sequenceNumber}. */
    record CheckpointTaken(long atNanos, ReplicaId replica, SequenceNumber sequenceNumber, Digest root)
            implements Observation {}

    /**
     * A correct replica started again, and its execution starts over.
     *
     * @param remembers whether it knows everything that it ever said: else it counts among the faulty ones
     */
    record Restarted(long atNanos, ReplicaId replica, boolean remembers) implements Observation {}

    /** A correct replica began a life in a later epoch than the first, with this configuration. */
    record InEpoch(long atNanos, ReplicaId replica, ClusterConfig config) implements Observation {}

    /** A replica that had forgotten what it said takes part again, and is correct from now on. */
    record Rejoined(long atNanos, ReplicaId replica) implements Observation {}

    /** A correct replica let something leave that it said itself, perhaps again, and that others may hold it to. */
    record Said(long atNanos, ReplicaId replica, Verified<? extends Message> message) implements Observation {}

    /**
     * A correct replica has written these records, or found them at a start.
     *
     * @param durable whether they would survive a loss of power now. Otherwise {@link Synced} says when
     */
    record Kept(long atNanos, ReplicaId replica, List<Verified<? extends Message>> records, boolean durable)
            implements Observation {
        public Kept {
            records = List.copyOf(records);
        }
    }

    /** A correct replica's disk now has all records and drafts so far in a way that survives a loss of power. */
    record Synced(long atNanos, ReplicaId replica) implements Observation {}

    /** A correct replica is about to start on a disk that has lost power or was damaged. Unsynced records may be gone. */
    record PowerLost(long atNanos, ReplicaId replica) implements Observation {}

    /** A correct replica has written the draft of the message with this digest. A {@link Kept} follows. */
    record DraftKept(long atNanos, ReplicaId replica, Digest message) implements Observation {}

    /** A counter that survives crashes moves for a correct replica's message with this digest. */
    record Counted(long atNanos, ReplicaId replica, Digest message) implements Observation {}

    /** A correct replica goes on as if its state as of {@code sequenceNumber} were durable. */
    record StateKept(long atNanos, ReplicaId replica, SequenceNumber sequenceNumber) implements Observation {}

    /** A correct replica's engine has the map of a checkpoint. {@link StateKept} follows. */
    record MapStored(long atNanos, ReplicaId replica) implements Observation {}

    /**
     * A correct client was asked for an operation.
     *
     * @param ticket tells the invocations of one session of one client apart
     */
    record Invoked(long atNanos, ClientId client, long session, long ticket, Bytes operation, Order order)
            implements Observation {
        /** With which calls of its session a call has to stay in order. */
        public enum Order {
            /** A write, or any other call that is always ordered. */
            WRITE,
            /** A fast read, which may overtake only other reads. */
            READ,
            /** A gateway's fast read, which may overtake any call. */
            NONE
        }

        public Invoked(long atNanos, ClientId client, long session, long ticket, Bytes operation) {
            this(atNanos, client, session, ticket, operation, Order.WRITE);
        }
    }

    /**
     * A correct client accepted the result of an invocation.
     *
     * @param request what was replied to; empty if it was read without being ordered
     */
    record Completed(
            long atNanos, ClientId client, long session, long ticket, Result result, Optional<RequestId> request)
            implements Observation {}

    /** A correct client gave an invocation up: it may have taken effect, may yet take effect, or never will. */
    record GaveUp(long atNanos, ClientId client, long session, long ticket) implements Observation {}

    /** A correct client signed this request. */
    record Submitted(long atNanos, RequestId request, Bytes operation) implements Observation {}

    /** A correct client sends a request or a read for an invocation, perhaps again. */
    record SentFor(long atNanos, ClientId client, long ticket, Message message) implements Observation {}

    /** A correct client signed a request that the replicas answer themselves: for a change, or for a checkpoint. */
    record SubmittedToReplicas(long atNanos, RequestId request) implements Observation {}

    /** A request has used up its number without running, at a correct replica or in a replay. */
    record Expired(long atNanos, RequestId request) implements Observation {}

    /** Where a correct replica stands: shown when that changes. */
    record StatusSampled(long atNanos, ReplicaId replica, ProtocolStatus status) implements Observation {}

    /** A correct replica found its own state broken and stopped. */
    record ReplicaHalted(
            long atNanos, ReplicaId replica, Effect.Halt.Cause cause, String reason, Optional<Throwable> thrown)
            implements Observation {}

    /**
     * A correct replica's state machine has recovered, at a start or in a new epoch.
     *
     * @param id its id in that epoch
     * @param status where it stands after its recovery
     */
    record Began(
            long atNanos,
            ReplicaId replica,
            ReplicaId id,
            ClusterConfig config,
            Event.Recovered memory,
            ProtocolStatus status)
            implements Observation {}

    /** A correct replica has handled an event. This follows the effects of all earlier events, and precedes its own. */
    record Handled(long atNanos, ReplicaId replica, Event event) implements Observation {}

    /** A correct replica carries out an effect that is neither a record nor for a timer. */
    record Applied(long atNanos, ReplicaId replica, Effect effect) implements Observation {}

    /** A correct replica's record is written. Unlike {@link Kept}, this has its place in the order of the effects. */
    record Stored(long atNanos, ReplicaId replica, Verified<? extends Message> record) implements Observation {}

    /** A session of a correct client has handled an event under this configuration. */
    record ClientHandled(
            long atNanos,
            ClientId client,
            long session,
            ClusterConfig config,
            ClientEvent event,
            List<ClientEffect> effects)
            implements Observation {}

    /** A correct client leaves this configuration for the one that a HANDOVER names. */
    record ClientFollowed(long atNanos, ClientId client, ClusterConfig config, Verified<Handover> handover)
            implements Observation {}

    /** A script has got this replica's key or a copy of its USIG, and may send anything in its name. */
    record KeyShared(long atNanos, ReplicaId replica) implements Observation {}
}
