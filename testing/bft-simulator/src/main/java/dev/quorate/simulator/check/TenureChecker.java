package dev.quorate.simulator.check;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.observation.Exemption;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.NodeTiming;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Places;
import dev.quorate.simulator.observation.Situation;
import dev.quorate.simulator.observation.Tenures;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Checks {@code keeps-tenure}: while messages arrive in time, no correct replica skips the view of a correct primary, or leaves it
 * before the tenure is over.
 *
 * <p>It measures from the first correct replica reaching a view to the first one leaving it, whether or not the view began. Under
 * a correct primary, this must last 3 times {@code viewTimeoutMillis}. If all correct replicas are in the view and grant it a
 * long tenure, the factor is 18: a primary that winds down may resign two timeouts early. Times use the fastest clock, less one
 * status interval. Two syncs and a round are deducted, because replicas report a step only after recording it.
 *
 * <p>Whatever faulty members do, a view is judged if all these conditions hold:
 *
 * <ul>
 *   <li>The run has had no fault, or has been calm since a timeout plus an idle status interval before the view: no temporary
 *       fault, no frame delayed by one, and no correct replica starting or entering an epoch without its first state. Reason: a
 *       replica may lag, and its view-change request stays valid for a timeout. A primary without that state resigns.
 *   <li>The configured timeout covers four status intervals; ten messages, each with a sync, a UI and the longest queueing time;
 *       executing a checkpoint interval; and the spread of snapshot times. Reason: a shorter timeout rightly expires. Snapshot
 *       time common to all replicas is no excuse.
 *   <li>In an epoch's first view, the timeout also covers the last correct replica's late entry, up to the time in the previous
 *       condition. Reason: a Byzantine replica can withhold the old epoch's last batch while the peers' timers run.
 *   <li>All correct members are in the newest epoch. Reason: otherwise they may lack a quorum.
 *   <li>In a rejoin epoch, the view is not among any correct replica's first two. Reason: the first primary has no tenure, and
 *       the next may have only the remainder of one.
 *   <li>In the next {@code f} views, the primary is neither the holder of a tenure that a correct replica has inherited, nor one
 *       of the {@code f} before it. Reason: replicas may disagree on whose turn it is. An earlier holder then only interrupts the
 *       tenure, and its holder gets the remainder. An epoch's first primary counts as a holder if it is next in turn.
 * </ul>
 *
 * <p>Coverage marks count the judged views that begin, end after a short or a long tenure, or outlast a slow end of their epoch.
 */
public final class TenureChecker {
    /** Noticing that a liar has withheld a message, and fetching that, takes so many status intervals. */
    private static final int TICKS_TO_FETCH = 3;

    /** Of a view change with a fetch, and the first batch. */
    private static final int HOPS = 10;

    /** Where a correct replica is, and for how many views it has left since the epoch's first one. */
    private record Place(Epoch epoch, int moves) {}

    private final World world;
    private final RunPlan plan;
    private final ClusterView cluster;
    private final Tenures tenures;

    /** By machine. */
    private final Map<ReplicaId, Place> places = new TreeMap<>();

    /** The newest epoch of a correct replica, the highest view there, and when the first correct replica reached that. */
    private ClusterConfig config;

    /** Whose tenures the correct replicas have inherited in that epoch. */
    private final Set<ReplicaId> holders = new TreeSet<>();

    private View view = View.ZERO;
    private long sinceNanos;

    /** How much later than the first correct replica the last one has entered the epoch during this view. */
    private long lateNanos;

    /** When a correct replica last started, or entered an epoch whose first state it has to fetch. */
    private long restartNanos;

    private boolean isStopped;

    /** @param tenures has to see each observation after this checker, which judges a view as it was before a replica left it */
    public TenureChecker(World world, RunPlan plan, ClusterView cluster, Tenures tenures) {
        this.world = world;
        this.plan = plan;
        this.cluster = cluster;
        this.tenures = tenures;
        this.config = world.members().config();
    }

    /** From now on the run crashes correct replicas on purpose. */
    public void stop() {
        isStopped = true;
    }

    public void observe(Observation observation) {
        if (observation instanceof Observation.Began began && isCorrect(began.replica())) {
            onBegan(began);
        } else if (observation instanceof Observation.Applied applied
                && applied.effect() instanceof Effect.Report report
                && isInEpoch(applied.replica())) {
            if (report.notice() instanceof Notice.ViewLeft left) {
                onLeft(applied.replica(), left.target());
            } else if (report.notice() instanceof Notice.ViewEntered entered
                    && entered.view().equals(view)
                    && isJudged()) {
                world.situations().reached(Situation.TENURE_BEGUN);
                world.judged(Invariant.KEEPS_TENURE);
            }
        }
    }

    private void onBegan(Observation.Began began) {
        Epoch epoch = began.config().epoch();
        if (Epoch.isBefore(config.epoch().code(), epoch.code())) {
            if (isJudged() && plan.timing().extraSnapshotNanos() > nanos(Limit.VIEW_TIMEOUT)) {
                world.situations().reached(Situation.TENURE_SPANS_SLOW_END);
            }
            config = began.config();
            holders.clear();
            view = epoch.firstView(config.n());
            sinceNanos = world.now();
        }
        if (epoch.equals(config.epoch())) {
            lateNanos = world.now() - sinceNanos;
            began.memory().carryover().timing().tenure().ifPresent(running -> inherit(running.holder()));
        }
        Place before = places.put(began.replica(), new Place(epoch, 0));
        boolean lacksState = !epoch.isFirst() && !began.memory().states().containsKey(epoch.begin());
        if (before == null || before.epoch().equals(epoch) || lacksState) {
            restartNanos = world.now();
        }
    }

    /** If that tenure is over and the epoch's first primary is next in turn, that one is the holder. */
    private void inherit(ReplicaId holder) {
        holders.add(holder);
        ReplicaId first = config.epoch().firstView(config.n()).primary(config.n());
        if (first.value() == (holder.value() + 1) % config.n()) {
            holders.add(first);
        }
    }

    private void onLeft(ReplicaId machine, View target) {
        if (target.compareTo(view) > 0) {
            judge(machine, target);
            view = target;
            lateNanos = 0;
            sinceNanos = world.now();
        }
        if (target.compareTo(config.epoch().firstView(config.n())) > 0) {
            places.put(machine, new Place(config.epoch(), places.get(machine).moves() + 1));
        }
    }

    private void judge(ReplicaId machine, View target) {
        if (!isTimely() || isInterrupted()) {
            world.exempt(Exemption.DISTURBED_VIEW);
            return;
        }
        for (View lost = view; lost.compareTo(target) < 0; lost = lost.next()) {
            long had = lost.equals(view) ? world.now() - sinceNanos : 0;
            boolean isLong = isLong(lost);
            if (hasCorrectPrimary(lost) && had < tenureNanos(isLong)) {
                cluster.failUnlessExempt(Invariant.KEEPS_TENURE.violated(machine + " leaves for " + target
                        + " although messages arrive in time. The correct primary of " + lost + " has had "
                        + had / 1_000_000 + " ms, and its tenure is at least " + tenureNanos(isLong) / 1_000_000
                        + " ms."));
                return;
            } else if (hasCorrectPrimary(lost)) {
                world.situations().reached(Situation.TENURE_KEPT);
                if (isLong) {
                    world.situations().reached(Situation.LONG_TENURE_KEPT);
                }
                if (hasBadRelay()) {
                    world.situations().reached(Situation.TENURE_WITH_BAD_RELAY);
                }
                world.judged(Invariant.KEEPS_TENURE);
            }
        }
    }

    private boolean isLong(View some) {
        return correctMembers().allMatch(machine -> tenures.owesLongTenure(machine, some));
    }

    private boolean hasBadRelay() {
        return config.limits().get(Limit.STRIPE_BYTES) > 0
                && plan.faulty().stream().anyMatch(liar -> liar.kinds().contains(ByzantineKind.RELAYS_BADLY));
    }

    private boolean isJudged() {
        return hasCorrectPrimary(view) && isTimely() && !isInterrupted();
    }

    /**
     * After a renewal, the first primary has no tenure, and the next one may have only the rest of one. Some replicas may also bring back
     * up to {@code f} earlier holders, which only interrupts the inherited tenure for the others.
     */
    private boolean isInterrupted() {
        int moves =
                correctMembers().map(places::get).mapToInt(Place::moves).min().orElseThrow();
        return config.epoch().renewals() > 0 && (moves < 2 || (moves < config.f() + 2 && mayBeBroughtBack()));
    }

    /** Whether the primary is the holder of an inherited tenure, or one of the {@code f} before it. */
    private boolean mayBeBroughtBack() {
        int primary = view.primary(config.n()).value();
        return holders.stream().anyMatch(holder -> Math.floorMod(holder.value() - primary, config.n()) <= config.f());
    }

    /** Whether all correct members are in the epoch, no fault can have left its mark on this view, and the timeout is long enough. */
    private boolean isTimely() {
        long disturbed = Math.max(
                restartNanos, Math.max(cluster.calmSinceNanos(), world.network().settledNanos()));
        return !isStopped
                && (disturbed == 0 || sinceNanos > disturbed + settlingNanos())
                && correctMembers().allMatch(this::isInEpoch)
                && neededNanos() + excusedLatenessNanos()
                        <= atFastestClock(nanos(Limit.VIEW_TIMEOUT) - nanos(Limit.STATUS_INTERVAL));
    }

    /** A replica notices by a STATUS what it has missed, and its last wish for another view stands for a timeout. */
    private long settlingNanos() {
        long timeout = cluster.correctReplicas().stream()
                .mapToLong(replica -> replica.viewTimeout().toNanos())
                .reduce(nanos(Limit.VIEW_TIMEOUT), Math::max);
        return atSlowestClock(timeout + nanos(Limit.IDLE_STATUS_INTERVAL));
    }

    /** What a correct primary may need for its first batch. Time that a snapshot takes at all replicas alike does not count. */
    private long neededNanos() {
        NodeTiming timing = plan.timing();
        long ui = correctMembers().mapToLong(world.usigs()::uiNanos).max().orElse(0);
        long hop = plan.healed().minDelayNanos()
                + plan.healed().spreadNanos()
                + timing.maxDrainNanos()
                + timing.maxSyncNanos()
                + cluster.queueNanos()
                + ui;
        return atSlowestClock(TICKS_TO_FETCH * nanos(Limit.STATUS_INTERVAL))
                + HOPS * hop
                + config.limits().get(Limit.CHECKPOINT_INTERVAL) * timing.maxExecutionNanos()
                + timing.maxSnapshotNanos()
                + plan.stateParts() * timing.maxSyncNanos();
    }

    /**
     * A liar can withhold an epoch's last batch from a correct replica, which then enters the next epoch late, while its peers' timers run.
     * That excuses no more time than a batch may need.
     */
    private long excusedLatenessNanos() {
        return plan.faulty().isEmpty() ? 0 : Math.min(lateNanos, neededNanos());
    }

    /** Replicas count status intervals, and the first one may end at once. */
    private long tenureNanos(boolean isLong) {
        int timeouts = isLong ? Tenures.LONG_TIMEOUTS - Tenures.WIND_DOWN_TIMEOUTS : Tenures.SHORT_TIMEOUTS;
        return atFastestClock(timeouts * nanos(Limit.VIEW_TIMEOUT) - nanos(Limit.STATUS_INTERVAL))
                - 2 * plan.timing().maxSyncNanos()
                - plan.timing().maxDrainNanos();
    }

    private long nanos(Limit limit) {
        return config.limits().period(limit).toNanos();
    }

    private long atFastestClock(long nanos) {
        return (long) (nanos * plan.clockRates().stream().reduce(1.0, Math::min));
    }

    private long atSlowestClock(long nanos) {
        return (long) (nanos * plan.clockRates().stream().reduce(1.0, Math::max));
    }

    private boolean isInEpoch(ReplicaId machine) {
        return places.containsKey(machine) && places.get(machine).epoch().equals(config.epoch());
    }

    private boolean hasCorrectPrimary(View some) {
        return new Places(config).of(some.primary(config.n())) instanceof Peer.OfReplica machine
                && isCorrect(machine.id());
    }

    private Stream<ReplicaId> correctMembers() {
        return new Places(config)
                .all().stream().map(machine -> ((Peer.OfReplica) machine).id()).filter(this::isCorrect);
    }

    private boolean isCorrect(ReplicaId machine) {
        return plan.faulty().stream().noneMatch(faulty -> faulty.id().equals(machine));
    }
}
