package dev.quorate.core.smr;

import dev.quorate.core.ClientId;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.map.ChangedKeys;
import dev.quorate.core.map.NodeImport;
import dev.quorate.core.map.Writes;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.NodeRequest;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.WatchReply;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.usig.UniqueIdentifier;
import dev.quorate.usig.UsigBudget;
import dev.quorate.usig.UsigIdentity;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What happens to a replica. */
public sealed interface Event {
    /** Stands for the earliest deadline of a service in which no timer waits. */
    long NO_DEADLINE = Long.MAX_VALUE;

    /**
     * Before {@link Started}, if this replica has a store: the data from its earlier runs.
     *
     * @param states the states that are left and not damaged, by sequence number: it resumes from the newest, but
     *     others may need an older one, such as that of the last stable checkpoint
     * @param records what {@link Effect.Persist} kept and {@link Effect.Discard} did not discard, in the same order
     * @param hasLostStore whether a message that it sent may be missing: then it has to rejoin
     * @param first whether it never ran before, so that there is nothing to remember
     * @param metadata the named entries of the store
     * @param carryover what the replica had learned in the epoch before, if it has been running since
     * @param handovers for receipts and backups: the frames of the HANDOVERs that ended earlier epochs, by the number of their configuration
     * @param beforeHandovers for receipts: the first of those configurations, in YAML, if the replica has kept it
     */
    record Recovered(
            NavigableMap<SequenceNumber, StateImage> states,
            List<Verified<? extends Message>> records,
            boolean hasLostStore,
            boolean first,
            Map<String, Bytes> metadata,
            Carryover carryover,
            NavigableMap<Long, List<Bytes>> handovers,
            Optional<Bytes> beforeHandovers)
            implements Event {
        public Recovered(
                NavigableMap<SequenceNumber, StateImage> states,
                List<Verified<? extends Message>> records,
                boolean hasLostStore,
                boolean first,
                Map<String, Bytes> metadata,
                Carryover carryover) {
            this(states, records, hasLostStore, first, metadata, carryover, new TreeMap<>(), Optional.empty());
        }

        public Recovered(
                NavigableMap<SequenceNumber, StateImage> states,
                List<Verified<? extends Message>> records,
                boolean hasLostStore,
                boolean first,
                Map<String, Bytes> metadata) {
            this(states, records, hasLostStore, first, metadata, Carryover.NONE);
        }

        public Recovered(
                NavigableMap<SequenceNumber, StateImage> states,
                List<Verified<? extends Message>> records,
                boolean hasLostStore,
                boolean first) {
            this(states, records, hasLostStore, first, new TreeMap<>());
        }

        public Recovered {
            states = Collections.unmodifiableNavigableMap(new TreeMap<>(states));
            records = List.copyOf(records);
            metadata = Collections.unmodifiableMap(new TreeMap<>(metadata));
            handovers = Collections.unmodifiableNavigableMap(new TreeMap<>(handovers));
        }

        /** This memory with these handovers. */
        public Recovered with(NavigableMap<Long, List<Bytes>> earlier, Optional<Bytes> before) {
            return new Recovered(states, records, hasLostStore, first, metadata, carryover, earlier, before);
        }

        /** This memory with another carryover, for simulations. */
        public Recovered with(Carryover other) {
            return new Recovered(states, records, hasLostStore, first, metadata, other, handovers, beforeHandovers);
        }

        /** The sequence number of the newest state; 0 if there is none. */
        public SequenceNumber at() {
            return states.isEmpty() ? SequenceNumber.ZERO : states.lastKey();
        }

        /** The newest state, if there is one. */
        public Optional<StateImage> state() {
            return Optional.ofNullable(states.lastEntry()).map(Map.Entry::getValue);
        }
    }

    /**
     * The first event, once.
     *
     * @param secret at least 16 random bytes that nobody else knows: what this replica's proposed seeds derive from
     * @param hasTimers whether the service may set timers
     */
    record Started(Bytes secret, boolean hasTimers) implements Event {
        public Started(Bytes secret) {
            this(secret, false);
        }
    }

    /** The replica is about to be closed. It goes on working, and reports {@link Notice.ReadyToStop} when that is safe. */
    record Stopping() implements Event {}

    /** This replica's USIG has begun a new epoch, as {@link Effect.RenewUsig} asked for. */
    record UsigRenewed(UsigIdentity identity) implements Event {}

    /**
     * The USIG has answered {@link Effect.Certify}.
     *
     * @param took how long it needed for that
     */
    record Certified(UniqueIdentifier ui, Duration took) implements Event {}

    /** How long this replica's external signer now takes for a signature. A driver reports each change. */
    record SignerTimed(Duration took) implements Event {}

    /** The budget of this replica's USIG. A driver reports it at the start of a round if it has changed. */
    record BudgetRead(UsigBudget budget) implements Event {}

    /** A message arrived and was found valid. */
    record Received(Verified<? extends Message> message) implements Event {}

    /** A timer has expired without being stopped. */
    record TimerFired(TimerId timer) implements Event {}

    /**
     * The machine's clock, in milliseconds since 1970. A driver reports it before the first of the events that it has
     * gathered: a replica that slept for long would otherwise judge proposals by the time at which it fell asleep.
     */
    record ClockRead(long wallClockMillis) implements Event {}

    /**
     * A round ends. Only now does the primary make a batch, of all requests that wait. So load decides its size.
     *
     * @param wallClockMillis the machine's clock, in milliseconds since 1970
     */
    record Drained(long wallClockMillis) implements Event {}

    /** A channel to a peer is up again: earlier messages may have been lost. */
    record PeerConnected(ReplicaId peer) implements Event {}

    /** The channel to a peer broke, or cannot be established. */
    record PeerDisconnected(ReplicaId peer) implements Event {}

    /**
     * The service executed what {@link Effect.Execute} asked for; one result for each operation. Where the results are large,
     * they come in several of these events, in the order of the operations.
     *
     * @param changed what the whole batch has changed in the service's map; only in its last event
     * @param isMigrationUndone whether the migration after the batch has failed, so that the service is still in its version
     * @param timers the outcomes of the timers that have fired in the batch; only in its last event
     * @param deadlineMillis that of the earliest timer after the batch; only in its last event
     * @param spent for the whole batch; only in its last event
     * @param writes those of the batch so far
     * @param callWrites the {@linkplain Result#writes digest} of each result's call
     */
    record Executed(
            SequenceNumber sequenceNumber,
            List<Result> results,
            ChangedKeys changed,
            boolean isMigrationUndone,
            List<Result> timers,
            long deadlineMillis,
            Spent spent,
            Writes writes,
            List<Long> callWrites)
            implements Event {
        public Executed(
                SequenceNumber sequenceNumber,
                List<Result> results,
                ChangedKeys changed,
                boolean isMigrationUndone,
                List<Result> timers,
                long deadlineMillis) {
            this(
                    sequenceNumber,
                    results,
                    changed,
                    isMigrationUndone,
                    timers,
                    deadlineMillis,
                    Spent.NOTHING,
                    Writes.NONE,
                    Collections.nCopies(results.size(), Result.NO_WRITES));
        }

        /** An early portion of a batch's results. */
        public Executed(SequenceNumber sequenceNumber, List<Result> results, Writes writes, List<Long> callWrites) {
            this(
                    sequenceNumber,
                    results,
                    ChangedKeys.NONE,
                    false,
                    List.of(),
                    NO_DEADLINE,
                    Spent.NOTHING,
                    writes,
                    callWrites);
        }

        public Executed(SequenceNumber sequenceNumber, List<Result> results) {
            this(sequenceNumber, results, ChangedKeys.NONE, false, List.of(), NO_DEADLINE);
        }

        public Executed {
            results = List.copyOf(results);
            callWrites = List.copyOf(callWrites);
        }

        public boolean hasFiredTimers() {
            return !timers.isEmpty();
        }

        /** The calls' results and then the timers' outcomes. A replay has to reproduce both. */
        public List<Result> outcomes() {
            return timers.isEmpty()
                    ? results
                    : Stream.concat(results.stream(), timers.stream()).toList();
        }
    }

    /**
     * How long this replica's service has worked on a batch.
     *
     * @param nanos the time of each client's calls and timers
     * @param longestNanos the time of the longest of them
     * @param timerNanos how much of the total was spent on timers
     */
    record Spent(Map<ClientId, Long> nanos, Map<ClientId, Long> longestNanos, long timerNanos) {
        public static final Spent NOTHING = new Spent(Collections.emptySortedMap(), Collections.emptySortedMap(), 0);

        public long longestOf(ClientId client) {
            return longestNanos.getOrDefault(client, 0L);
        }
    }

    /**
     * The service read what {@link Effect.Read} asked for.
     *
     * @param stamp see {@link dev.quorate.core.message.ReadReply}; for a local read, the position of the state
     * @param isPostponed whether the read may succeed later: it has waited for too long, or its map is damaged or replaced
     */
    record ReadDone(RequestId read, SequenceNumber stamp, Result result, boolean isPostponed) implements Event {
        public ReadDone(RequestId read, SequenceNumber stamp, Result result) {
            this(read, stamp, result, false);
        }

        /** The answer that makes a client have its fast read ordered, or repeat its local read. */
        public static ReadDone postponed(RequestId read) {
            return new ReadDone(read, SequenceNumber.ZERO, Result.error(Result.Outcome.SERVICE_FAILED), true);
        }
    }

    /**
     * The answers to the first watches of an {@link Effect.ReadChanges}, in their order.
     *
     * @param cost of all of them, in bytes
     */
    record ChangesRead(ClientId client, List<WatchReply.Content> answers, long cost) implements Event {
        public ChangesRead {
            answers = List.copyOf(answers);
        }
    }

    /** What the service predicted for {@link Effect.Predict}. */
    record Predicted(SequenceNumber sequenceNumber, View view, Bytes prediction) implements Event {}

    /** Whether the service accepts what {@link Effect.Judge} showed it. */
    record Judged(SequenceNumber sequenceNumber, Digest batch, boolean accepted) implements Event {}

    /** The state as of {@code sequenceNumber}, which {@link Effect.TakeSnapshot} asked for: written, and kept in the store. */
    record SnapshotTaken(SequenceNumber sequenceNumber, StateImage image) implements Event {}

    /**
     * The service has the state that {@link Effect.InstallState} gave it, and so has the store.
     *
     * @param hasMaps whether the engine holds any map, if only that of an earlier state
     * @param deadlineMillis that of the earliest timer in the state
     */
    record StateInstalled(SequenceNumber sequenceNumber, boolean hasMaps, long deadlineMillis) implements Event {
        /** Of a service without timers. */
        public StateInstalled(SequenceNumber sequenceNumber, boolean hasMaps) {
            this(sequenceNumber, hasMaps, NO_DEADLINE);
        }

        /** Of a service without a map. */
        public StateInstalled(SequenceNumber sequenceNumber) {
            this(sequenceNumber, false);
        }
    }

    /** The other answer to {@link Effect.InstallState}: the state's map is damaged or missing. See {@link StateDamaged}. */
    record StateNotInstalled(String reason) implements Event {}

    /**
     * The map is damaged. Until a state is installed, this event is the only answer to executions and snapshots,
     * and precedes the service's other answers.
     */
    record StateDamaged(String reason) implements Event {}

    /**
     * The step that {@link Effect.Scrub} asked for has found no damage.
     *
     * @param hasShrunk whether a checkpoint would free much room
     */
    record Scrubbed(boolean hasShrunk) implements Event {}

    /** The nodes that {@link Effect.ReadNodes} asked for, one after the other; empty if one is not there. */
    record NodesRead(NodeRequest request, Bytes content) implements Event {}

    /** The step that {@link Effect.ImportNodes} asked for is done. */
    record NodesImported(long fetch, NodeImport.Progress progress) implements Event {}
}
