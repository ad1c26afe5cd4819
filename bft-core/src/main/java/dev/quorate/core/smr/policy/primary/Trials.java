package dev.quorate.core.smr.policy.primary;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Complaint;
import dev.quorate.core.smr.Readings;
import dev.quorate.core.smr.Suspicion;
import dev.quorate.core.smr.policy.link.Throughput;
import dev.quorate.core.smr.view.Synchronizer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Judges comparisons (docs/internals/complaints.md, "Comparing primaries"). Only trying another primary shows whether this one is slower than necessary,
 * so a healthy cluster pays with a view change now and then. The replicas grant {@code f} such <i>trials</i> in a period, to all clients
 * together. A faulty client can use those up. So a primary that is four times as slow as its predecessors needs none.
 *
 * <p>The present primary works, so a comparison counts only while a view change is cheap: this machine has CPU to spare, and the
 * certificates since the stable checkpoint fit through a thin link within a short tenure.
 */
final class Trials {
    /** What a VIEW-CHANGE and a NEW-VIEW of PBFT together take for each position and replica. MinBFT needs less. */
    private static final long CERTIFICATE_BYTES = 200;

    /** A machine is short of CPU while its recent ticks are late by this part of an interval, on average. */
    private static final double SATURATED = 0.05;

    /** The weight of the last tick in that average. One pause of any length stays below the limit. */
    private static final double SHARE_OF_LAST = 0.03;

    private final Readings readings;
    private final double ticksPerPosition;
    private final Synchronizer synchronizer;
    private final int f;
    private final long periodTicks;
    private final long retryTicks;

    /** The ticks of this period's trials. */
    private final Deque<Long> trials = new ArrayDeque<>();

    private long tick;
    private long enteredAt;
    private SequenceNumber stable;
    private double lateness;
    /** Whether a comparison has come in this view. Other replicas may act on one that this replica excuses. */
    private boolean hasHeard;
    /** The last comparison that counts, what it leads to, and the tick at which it expires. */
    private Complaint standing;

    private Suspicion reason;
    private long expires;
    /** The tick from which the cluster is idle, unless more calls are ordered. */
    private long idleAt;

    Trials(ClusterConfig config, Synchronizer synchronizer, Readings readings) {
        long intervalMillis = config.limits().get(Limit.STATUS_INTERVAL);
        this.synchronizer = synchronizer;
        this.readings = readings;
        this.stable = config.epoch().begin();
        this.ticksPerPosition =
                (double) CERTIFICATE_BYTES * config.n() / new Throughput(config.limits(), config.n()).floorPerTick();
        this.f = config.f();
        this.periodTicks = Complaint.trialPeriod(config).toMillis() / intervalMillis;
        this.retryTicks = 1 + config.limits().get(Limit.CLIENT_RETRY) / intervalMillis;
    }

    /**
     * @param excusedMillis what no other primary would save a usual call
     * @param mostExcusedMillis what none would save the slowest recent call, which may be this client's
     */
    void onComparison(Complaint comparison, long excusedMillis, long mostExcusedMillis) {
        if (periodTicks == 0) {
            return;
        }
        hasHeard = true;
        long late = comparison.lateMillis();
        boolean isProven = comparison.earlierMillis() > 0 && late / 2 - mostExcusedMillis > comparison.earlierMillis();
        if (isProven || (late > excusedMillis && trials.size() < f)) {
            standing = comparison;
            reason = isProven ? Suspicion.SLOWER_THAN_BEFORE : Suspicion.TRIAL;
            expires = tick + 2 * retryTicks;
        }
    }

    void onStable(SequenceNumber checkpoint) {
        stable = checkpoint;
    }

    void onCallsOrdered() {
        idleAt = tick + 1 + retryTicks / 2;
    }

    /** A status interval has passed. All would follow a primary that judges itself, so it does that only to wind down in time. */
    void onTick(SequenceNumber scheduled, boolean isBusy) {
        tick++;
        lateness += SHARE_OF_LAST * (Math.min(1, readings.tickLateness()) - lateness);
        boolean isCheap = lateness < SATURATED
                && (scheduled.value() - stable.value()) * ticksPerPosition <= synchronizer.tenureTicks();
        trials.removeIf(at -> tick - at > periodTicks);
        // Even an epoch's first primary gets a tenure: the replica that it interrupts might have only a moment left.
        boolean hasHadTenure = tick - enteredAt >= synchronizer.tenureTicks();
        if (hasHadTenure
                && isCheap
                && tick < expires
                && tick <= idleAt
                && synchronizer.isActive()
                && (isBusy || !synchronizer.isPrimary())) {
            synchronizer.suspect(reason, standing.client(), standing.callMillis(), standing.earlierMillis());
        }
    }

    void onEntered() {
        if (hasHeard && trials.size() < f) {
            trials.add(tick);
        }
        hasHeard = false;
        enteredAt = tick;
        expires = 0;
    }

    List<Long> ages() {
        return trials.stream().map(at -> tick - at).toList();
    }

    void inherit(List<Long> ages) {
        ages.forEach(age -> trials.add(tick - age));
    }
}
