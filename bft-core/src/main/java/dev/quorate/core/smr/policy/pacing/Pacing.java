package dev.quorate.core.smr.policy.pacing;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.Versions;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.Stripe;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Readings;
import dev.quorate.core.smr.policy.admission.RequestPool;
import dev.quorate.core.smr.policy.admission.ServiceTimes;
import dev.quorate.core.smr.policy.primary.PrimaryMonitor;
import dev.quorate.core.smr.view.Synchronizer;
import dev.quorate.core.wire.Verified;
import java.util.List;

/** Decides how much the primary proposes, and when: see {@link #verdict}. Whether it may propose at all is not decided here. */
public final class Pacing {
    /** More would cost a busy CPU more votes. With fewer, one batch could outlast the view timeout when a link narrows. */
    private static final int BATCHES_IN_WINDOW = 4;

    /** What becomes of the requests in the pool. */
    public enum Verdict {
        PROPOSE,
        /** No request can be ordered yet. */
        WAIT_FOR_REQUESTS,
        /** The open proposals fill the {@link Pipeline}'s window. */
        WAIT_FOR_LINKS,
        /** The service has enough {@link WorkAhead}. */
        WAIT_FOR_SERVICE,
        /** A {@link CatchUpPause} is running. */
        WAIT_FOR_BACKUP
    }

    final Pipeline pipeline;
    final WorkAhead ahead;
    final CatchUpPause catchUpPause;
    final ProposalDrain drain;
    final BlockingRequests blocking;

    private final Limits limits;
    private final boolean shortensTurns;
    private final TimerTurns timerTurns;
    private final SlowPeers peers;
    private final Readings readings;
    private final RequestPool pool;
    private final UiBudget budget;
    private final CheckpointPolicy checkpointPolicy;
    private final Synchronizer synchronizer;
    private final PrimaryMonitor monitor;

    public Pacing(
            ClusterConfig config,
            Readings readings,
            RequestPool pool,
            ServiceTimes times,
            SlowPeers peers,
            UiBudget budget,
            CheckpointPolicy checkpointPolicy,
            Synchronizer synchronizer,
            PrimaryMonitor monitor) {
        this.limits = config.limits();
        this.shortensTurns = config.versions().has(Versions.Feature.SHORT_TIMER_TURNS);
        this.timerTurns = new TimerTurns(limits);
        this.peers = peers;
        this.readings = readings;
        this.pool = pool;
        this.budget = budget;
        this.checkpointPolicy = checkpointPolicy;
        this.synchronizer = synchronizer;
        this.monitor = monitor;
        pipeline = new Pipeline(
                Math.min(limits.get(Limit.PIPELINE_DEPTH), limits.get(Limit.WINDOW)),
                limits.period(Limit.VIEW_TIMEOUT),
                Stripe.isUsedFor(limits.maxProposalBytes(), config));
        ahead = new WorkAhead(limits, times, pool, pipeline, readings, budget::excusesWaiting);
        catchUpPause = new CatchUpPause(limits, pipeline, readings);
        drain = new ProposalDrain(config, synchronizer, pipeline);
        blocking = new BlockingRequests(limits, pipeline, pool);
    }

    // --- what to propose

    public Verdict verdict() {
        if (!pool.hasReady()) {
            return Verdict.WAIT_FOR_REQUESTS;
        } else if (!pipeline.hasRoom()) {
            return Verdict.WAIT_FOR_LINKS;
        } else if (!ahead.hasRoom(peers.executed())) {
            return Verdict.WAIT_FOR_SERVICE;
        }
        return isPaused() ? Verdict.WAIT_FOR_BACKUP : Verdict.PROPOSE;
    }

    /** The last position for which clients can have their results. */
    public SequenceNumber executedByQuorum() {
        return peers.executed();
    }

    /** The turn of timers in the batch at this position. It is 0, a full turn, where UIs are too scarce for more batches. */
    public int takeTimerTurn(SequenceNumber at) {
        return shortensTurns && !budget.excusesWaiting() ? timerTurns.take(at, peers.executed()) : 0;
    }

    public boolean isPaused() {
        return catchUpPause.isRunning();
    }

    /** How many proposals with requests may be open now. */
    public int depth() {
        return pipeline.depth();
    }

    /** How many proposals may ever be open. */
    public int deepest() {
        return pipeline.deepest();
    }

    public long windowBytes() {
        return pipeline.windowBytes();
    }

    /** The size at which a batch gains nothing by waiting. Where UIs are slow or scarce, each has to order more. */
    public int fullBytes() {
        int maxBytes = limits.get(Limit.MAX_BATCH_BYTES);
        if (budget.excusesWaiting()) {
            return maxBytes;
        }
        boolean hasFastUis = synchronizer.hasTimeForUis(4 * pipeline.deepest());
        return (int) Math.min(maxBytes, pipeline.batchBytes(hasFastUis ? BATCHES_IN_WINDOW : 1));
    }

    /** Whether the ready requests fill a batch, which may then go beyond the {@link #depth}. */
    public boolean hasFullBatch(int fullBytes) {
        return fullBytes < limits.get(Limit.MAX_BATCH_BYTES) && pool.hasReady(fullBytes);
    }

    /**
     * Takes the requests for a position out of the pool. There are none if all are held back.
     *
     * @param isHalfUsed whether half the bytes of that position's section are used
     */
    public List<Verified<Request>> takeBatch(SequenceNumber at, int fullBytes, boolean isHalfUsed) {
        long room = drain.room();
        List<Verified<Request>> requests = pool.nextBatch(
                limits.get(Limit.MAX_BATCH_REQUESTS),
                (int) Math.min(fullBytes, room),
                (client, bytes) -> bytes > room
                        || ahead.holdsBack(client, at)
                        || holdsBack(client, bytes)
                        || (isHalfUsed && checkpointPolicy.holdsBack(client, at)),
                request -> ahead.tryAdd(at, request));
        if (requests.isEmpty()) {
            drain.onHeldBack();
        }
        return requests;
    }

    private boolean holdsBack(ClientId client, long bytes) {
        return blocking.holdsBack(client, bytes)
                // The primary's vote for the open one would wait behind this one, and backups allow for only one.
                || (monitor.takesLong(bytes) && monitor.takesLong(pipeline.blockingBytes()));
    }

    // --- what has happened

    /** This replica proposes a batch with a time. */
    public void onProposed(SequenceNumber at, Batch batch) {
        batch.requests().forEach(blocking::onProposed);
        // Very large requests must not pass for long links, or a faulty client could open the window for many.
        long mostBaseMillis = monitor.isVeryLarge(largestRequest(batch))
                ? synchronizer.timeoutTicks() * limits.get(Limit.STATUS_INTERVAL)
                : Long.MAX_VALUE;
        pipeline.onProposed(at, readings.wallClockMillis(), batch.encoded().length(), mostBaseMillis);
    }

    public static long largestRequest(Batch batch) {
        return batch.requests().stream().mapToLong(Request::weight).reduce(0, Math::max);
    }

    /** Everything up to {@code last} is ordered. */
    public void onOrdered(SequenceNumber last) {
        pipeline.onOrdered(last, readings.wallClockMillis());
    }

    /** Requests that were taken for the positions after {@code last} will not be proposed. */
    public void onDropped(SequenceNumber executed, SequenceNumber last) {
        ahead.retain(executed, last);
    }

    /** A view has begun, or another state was installed: stops waiting for the open proposals. */
    public void startOver(SequenceNumber executed, SequenceNumber scheduled) {
        pipeline.startOver();
        onDropped(executed, scheduled);
    }

    public void onScheduled(SequenceNumber at, List<Request> requests) {
        ahead.onScheduled(at, requests);
        drain.onScheduled(requests);
        blocking.onScheduled(requests);
    }

    public void onExecuted(Event.Executed batch) {
        ahead.onExecuted(batch);
        ahead.release(peers.executed());
        timerTurns.onExecuted(batch, readings.wallClockMillis());
        peers.reportIfBehind();
    }

    /** A backup has {@linkplain SlowPeers reported} the position that its service is executing. */
    public void onPeerRunning(ReplicaId peer, long position) {
        peers.onReport(peer, position);
        ahead.release(peers.executed());
    }

    /** A client has asked for a read that is not ordered. It may wait for the service, too. */
    public void onRead(ClientId client) {
        ahead.onActive(client);
    }

    /** A backup has reported its position. */
    public void onPeerExecuted(SequenceNumber executed) {
        catchUpPause.onPeerExecuted(executed);
    }

    public void onEntered() {
        drain.onEntered();
        blocking.onEntered();
    }

    /** A status interval has passed. */
    public void onTick(SequenceNumber executed) {
        peers.onTick();
        ahead.release(peers.executed());
        catchUpPause.onTick(executed);
        drain.onTick();
        blocking.onTick();
    }
}
