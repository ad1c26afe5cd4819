package dev.quorate.core.smr.replica;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Operation;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.Request;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Mode;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.Optional;

/**
 * Makes batches of waiting requests, at the primary. Batches form by themselves: at the end of each round, it proposes the requests
 * that have arrived. No timer delays anything.
 *
 * <p>If the service predicts, it is asked first, for one batch at a time.
 */
public final class Proposer {
    /** How a protocol orders a batch. */
    @FunctionalInterface
    public interface Ordering {
        /** The primary proposes {@code batch} at {@code at}. */
        void propose(SequenceNumber at, Batch batch);

        /** Whether the primary knows all that it has proposed in this view, so that it may go on. */
        default boolean isReady() {
            return true;
        }

        /** A batch that the protocol itself needs ordered. It is proposed at {@code at}, before any that waits. */
        default Optional<Batch> ownBatch(SequenceNumber at) {
            return Optional.empty();
        }
    }

    /** Requests for which the service has been asked to predict. */
    private record Asked(View view, SequenceNumber sequenceNumber, List<Verified<Request>> requests) {}

    private final ReplicaParts parts;
    private final Ordering ordering;
    private final ProposedBytes proposed;
    private final boolean predicts;
    private final int maxRequests;
    private final int maxBytes;
    private final Pipeline pipeline;
    private SequenceNumber lastProposed = SequenceNumber.ZERO;
    /** The position of the last marker that this replica proposed in this view, and how many positions it voids. */
    private SequenceNumber lastMarker = SequenceNumber.ZERO;

    private long voided;
    /** Null if the service is not being asked. */
    private Asked asked;

    /** Whether null batches were proposed in this status interval so that the epoch ends. */
    private boolean hasFilled;
    /** Whether requests were proposed in this epoch since its last REJOIN. */
    private boolean hasServedClients;
    /** The REJOIN that was proposed last in this view. */
    private Optional<Verified<Rejoin>> lastRejoin = Optional.empty();
    /**
     * @param predicts whether the service predicts
     * @param proposed what {@code ordering} has proposed
     */
    public Proposer(ReplicaParts parts, boolean predicts, ProposedBytes proposed, Ordering ordering) {
        this.parts = parts;
        this.ordering = ordering;
        this.proposed = proposed;
        this.predicts = predicts;
        Limits limits = parts.limits;
        this.maxRequests = limits.get(Limit.MAX_BATCH_REQUESTS);
        this.maxBytes = limits.get(Limit.MAX_BATCH_BYTES);
        // Never more than a window above what is executed: beyond that, it is not known who has rejoined.
        this.pipeline = new Pipeline(Math.min(limits.get(Limit.PIPELINE_DEPTH), limits.get(Limit.WINDOW)));
    }

    /** A new view has begun with proposals that take up the positions up to {@code last}, or another state was installed. */
    public void continueAfter(SequenceNumber last) {
        SequenceNumber stable = parts.window.low();
        lastProposed = last.isAfter(stable) ? last : stable;
        lastMarker = SequenceNumber.ZERO;
        asked = null;
        lastRejoin = Optional.empty();
        pipeline.startOver();
    }

    /** Proposes whatever waits, as far as the pipeline and the window reach. */
    public void proposeWaiting() {
        pipeline.onOrdered(parts.execution.scheduled(), parts.readings.wallClockMillis());
        if (asked == null && mayFill()) {
            ordering.ownBatch(lastProposed.next()).ifPresent(this::propose);
        }
        boolean hasBudget = parts.budget.permitsOrdering();
        // Otherwise a replica that keeps rejoining would take each refill.
        boolean isClientsTurn = parts.budget.excusesWaiting() && !hasServedClients && parts.pool.hasReady();
        Optional<Verified<Rejoin>> rejoin = hasBudget && !isClientsTurn ? parts.rejoins.next() : Optional.empty();
        while (asked == null && rejoin.isPresent() && !rejoin.equals(lastRejoin) && mayPropose()) {
            if (!hasCapacity()) {
                propose(parts.checkpointPolicy.filler());
                continue;
            }
            lastRejoin = rejoin;
            hasServedClients = false;
            propose(Batches.of(rejoin.get()));
        }
        // On the way to the epoch's end or to a checkpoint, requests take the positions that null batches would get. A
        // marker goes before them: it gets there in one step.
        boolean ends =
                parts.epochEnd.needsMoreThan(lastProposed) && (!hasFilled || !parts.epochEnd.isFarFrom(lastProposed));
        boolean hurries = ends || needsCheckpoint();
        boolean marks = hurries && parts.checkpointPolicy.filler().isMarker();
        while (asked == null
                && !marks
                && hasBudget
                && parts.pool.hasReady()
                && ((hasCapacity() && !hurries) ? mayPropose() : mayFill())) {
            if (!hasCapacity()) {
                propose(parts.checkpointPolicy.filler());
                continue;
            }
            List<Verified<Request>> requests = parts.pool.nextBatch(maxRequests, maxBytes);
            if (requests.isEmpty()) {
                return;
            }
            if (predicts) {
                ask(requests);
            } else {
                propose(requests, Bytes.EMPTY);
            }
        }
        while (asked == null && ends && parts.epochEnd.needsMoreThan(lastProposed) && mayFill()) {
            hasFilled = true;
            propose(parts.checkpointPolicy.filler());
        }
        while (asked == null && needsCheckpoint() && mayFill()) {
            propose(parts.checkpointPolicy.filler());
        }
    }

    private boolean needsCheckpoint() {
        return parts.checkpointPolicy.needsMoreThan(lastProposed);
    }

    /** A status interval has passed. */
    void onTick() {
        hasFilled = false;
    }

    private boolean mayPropose() {
        return mayPropose(pipeline.depth());
    }

    /**
     * Whether a batch may be proposed at the maximum pipeline depth, for batches that cannot wait. This includes null
     * batches: they are cheap, and are needed many at a time.
     */
    private boolean mayFill() {
        return mayPropose(pipeline.deepest());
    }

    private boolean hasCapacity() {
        return proposed.hasCapacity(parts.view(), lastProposed.next());
    }

    private boolean mayPropose(int depth) {
        return parts.isPrimary()
                && parts.synchronizer.isActive()
                && parts.permits(Mode.Permission.VOTE)
                && openProposals() < depth
                && parts.window.contains(lastProposed.next())
                && !parts.epochEnd.isBelow(lastProposed.next())
                && ordering.isReady();
    }

    /** Proposes the requests once the service has predicted something for them. */
    private void ask(List<Verified<Request>> requests) {
        SequenceNumber at = lastProposed.next();
        List<Operation> operations =
                ValuesCheck.forService(at, requests.stream().map(Verified::message));
        if (operations.isEmpty()) {
            propose(requests, Bytes.EMPTY);
            return;
        }
        asked = new Asked(parts.view(), at, requests);
        parts.effects.add(new Effect.Predict(at, parts.view(), operations));
    }

    /** The service has predicted. */
    public void onPredicted(Event.Predicted event) {
        if (asked == null
                || !asked.view().equals(event.view())
                || !asked.sequenceNumber().equals(event.sequenceNumber())) {
            return;
        }
        List<Verified<Request>> requests = asked.requests();
        asked = null;
        // Fewer proposals may be open now than when the service was asked. These requests are not in the pool any more.
        if (mayFill()) {
            propose(requests, event.prediction());
            proposeWaiting();
        }
    }

    private void propose(List<Verified<Request>> requests, Bytes prediction) {
        propose(Batches.of(requests, parts.readings.wallClockMillis(), parts.readings.secret(), prediction));
    }

    private void propose(Batch batch) {
        SequenceNumber at = lastProposed.next();
        lastProposed = parts.window.endOf(at, batch.digest());
        if (batch.isMarker()) {
            lastMarker = at;
            voided = lastProposed.value() - at.value();
        } else if (!batch.requests().isEmpty()) {
            hasServedClients = true;
            pipeline.onProposed(at, parts.readings.wallClockMillis());
        }
        ordering.propose(at, batch);
    }

    /** Void positions do not count, so that requests need not wait until a marker is committed. */
    private long openProposals() {
        SequenceNumber scheduled = parts.execution.scheduled();
        return Math.max(0, lastProposed.value() - scheduled.value() - (lastMarker.isAfter(scheduled) ? voided : 0));
    }
}
