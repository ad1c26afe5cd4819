package dev.quorate.simulator;

import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.simulator.check.TruncationChecker;
import dev.quorate.simulator.fault.Fault;
import dev.quorate.simulator.fault.MapPlan;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.simulator.node.SimReplica;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.node.service.ServiceOnMap;
import dev.quorate.simulator.observation.Exemption;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Violation;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;

/** The phases in which replicas, their disks and watchers have to catch up. Each returns what went wrong, if anything. */
final class Convergence {
    private static final long CATCH_UP_NANOS = 20_000_000_000L;
    private static final long DISK_POLL_NANOS = 500_000_000;

    // A replica's second REJOIN waits for five idle status intervals, and each further one twice as long, up to a
    // limit.
    private static final int IDLE_INTERVALS_TO_REJOIN = 5;
    private static final int MOST_DOUBLINGS = 4;

    private final World world;
    private final SimCluster cluster;
    private final RunPlan plan;
    private final Stepper time;
    private final TruncationChecker stores;

    /** How often each machine has started without its memory. */
    private final Map<ReplicaId, Integer> losses = new TreeMap<>();

    /** The highest position at which a correct replica has ever executed a request. */
    private long farthestExecuted;

    Convergence(FaultModel model, Stepper time) {
        this.world = model.world();
        this.cluster = model.cluster();
        this.plan = model.plan();
        this.time = time;
        this.stores = new TruncationChecker(world.coverage().judgements());
        world.observe(stores::observe);
        world.observe(observation -> {
            if (observation instanceof Observation.Executed batch
                    && !batch.requests().isEmpty()) {
                farthestExecuted =
                        Math.max(farthestExecuted, batch.sequenceNumber().value());
            } else if (observation instanceof Observation.Restarted restart && !restart.remembers()) {
                losses.merge(restart.replica(), 1, Integer::sum);
            }
        });
    }

    /** The first catch-up, in which an operator helps replicas that know no correct peer. */
    Optional<Violation> awaitOrRestartReplicas(long timeoutNanos) {
        Optional<Violation> failure = awaitChanges(timeoutNanos).or(this::awaitReplicas);
        if (failure.isPresent() && cluster.restartStranded()) {
            world.exempt(Exemption.STRANDED_REPLICA);
            return awaitChanges(timeoutNanos).or(this::awaitReplicas);
        }
        return failure;
    }

    /** Waits for each reconfiguration to take effect, with a fresh timeout for each. */
    Optional<Violation> awaitChanges(long timeoutNanos) {
        while (world.violation().isEmpty() && cluster.changesLeft() > 0) {
            int before = cluster.changesLeft();
            if (!time.runUntil(world.now() + timeoutNanos, () -> cluster.changesLeft() < before)) {
                break;
            }
        }
        if (cluster.isChangeHeldUpByFaulty()) {
            world.exempt(Exemption.COUNTER_IN_USE);
            return Optional.empty();
        }
        return require(
                cluster.changesLeft() == 0,
                "the operator is in " + cluster.config().epoch() + ", and its reconfiguration has not taken effect");
    }

    Optional<Violation> awaitReplicas() {
        return require(replicasCatchUp(), "not all correct replicas have executed the clients' requests");
    }

    private boolean replicasCatchUp() {
        long farthest = positions().max().orElse(0);
        if (time.runUntil(world.now() + CATCH_UP_NANOS + thinLinkNanos(), this::replicasAreLevel)) {
            return true;
        } else if (positions().allMatch(position -> position >= farthest)) {
            world.exempt(Exemption.MOVING_TARGET);
            return true;
        }
        return false;
    }

    /** A thin link may have to carry the map's largest value to each of the other replicas. */
    private long thinLinkNanos() {

        long bytes = (cluster.config().n() - 1L)
                * plan.service()
                        .map()
                        .flatMap(MapPlan::shape)
                        .map(ServiceOnMap.Shape::largestValueBytes)
                        .orElse(0);
        return plan.faults().stream()
                .filter(fault -> fault.kind() == Fault.Kind.THIN_LINKS)
                .mapToLong(fault -> TimeUnit.MILLISECONDS.toNanos(bytes / fault.strength()))
                .sum();
    }

    /** Asked after every step, like those clients that wait. */
    private boolean replicasAreLevel() {
        if (!cluster.isSettled()) {
            return false;
        }
        List<SimReplica> correct = cluster.correctReplicas();
        for (SimReplica replica : correct) {
            if (replica.executed() != correct.get(0).executed() || isBelowStable(replica)) {
                return false;
            }
        }
        return true;
    }

    /** Replicas that have diverged or were damaged repair their state, and those that have lost their store rejoin. */
    Optional<Violation> awaitRepairs(long timeoutNanos) {
        SequenceNumber stable = cluster.correctReplicas().stream()
                .flatMap(replica -> replica.status().stream())
                .map(ProtocolStatus::stable)
                .max(Comparator.naturalOrder())
                .orElse(SequenceNumber.ZERO);
        boolean recovered = time.runUntil(
                world.now() + timeoutNanos + nanosForRepeatedRejoin(),
                () -> cluster.recoveringReplicas().stream().allMatch(replica -> hasRecovered(replica, stable)));
        List<SimReplica> judged = cluster.recoveringReplicas();
        if (plan.faulty().stream().filter(faulty -> !faulty.nature().lies()).count() > judged.size()) {
            world.exempt(Exemption.IMPAIRED_REPLICA);
        }
        return require(
                recovered, "one of these has not repaired its state, rejoined or caught up: " + statuses(judged));
    }

    /** What the doublings add to the wait of the replica that has lost its memory most often. */
    private long nanosForRepeatedRejoin() {
        int doublings = Math.min(MOST_DOUBLINGS, losses.values().stream().reduce(2, Math::max) - 2);
        long idle = cluster.config().limits().period(Limit.IDLE_STATUS_INTERVAL).toNanos();
        long nanos = ((1L << doublings) - 1) * IDLE_INTERVALS_TO_REJOIN * idle;
        return (long) (nanos * plan.clockRates().stream().reduce(1.0, Math::max));
    }

    private static boolean hasRecovered(SimReplica replica, SequenceNumber stable) {
        ProtocolStatus status = replica.status().orElseThrow();
        // Before the first stable checkpoint there is no state to fetch.
        boolean needsMap = stable.isAfter(SequenceNumber.ZERO) && replica.map().needsRepair();
        return !needsMap
                && !replica.health().needsRepair(stable)
                && status.rejoining().isEmpty()
                && !stable.isAfter(status.executed());
    }

    /** Watchers learn of all that the correct replicas have executed, or of a gap. Then they stop. */
    Optional<Violation> awaitWatchers(long timeoutNanos) {
        SequenceNumber executed =
                new SequenceNumber(Math.max(0, positions().min().orElse(0)));
        BooleanSupplier areTold =
                () -> cluster.activeClients().stream().allMatch(client -> client.hasWatchedUpTo(executed));
        if (!time.runUntil(world.now() + timeoutNanos, areTold) && cluster.dismissStrandedClients()) {
            world.exempt(Exemption.STRANDED_CLIENT);
        }
        boolean wereTold = areTold.getAsBoolean();
        cluster.stopWatchers();
        return require(wereTold, "watchers did not catch up with the replicas");
    }

    Optional<Violation> awaitTruncation() {
        return cluster.correctReplicas().stream()
                .flatMap(replica ->
                        time.poll(world, DISK_POLL_NANOS, CATCH_UP_NANOS, () -> stores.judge(replica)).stream())
                .findFirst();
    }

    /** If an epoch has just begun, or all have just restarted, no replica shows yet how far it had got. So this waits for one. */
    void sampleStatuses() {
        time.runUntil(
                world.now() + CATCH_UP_NANOS,
                () -> cluster.correctReplicas().stream()
                        .anyMatch(replica -> !isBelowStable(replica) && replica.executed() >= farthestExecuted));
        for (SimReplica replica : cluster.correctReplicas()) {
            replica.status()
                    .ifPresent(status -> world.show(new Observation.StatusSampled(world.now(), replica.id(), status)));
        }
    }

    /** As after a restart, or at the beginning of an epoch, until the state is back. */
    private static boolean isBelowStable(SimReplica replica) {
        return replica.status()
                .filter(status -> status.executed().compareTo(status.stable()) < 0)
                .isPresent();
    }

    private LongStream positions() {
        return cluster.correctReplicas().stream().mapToLong(SimReplica::executed);
    }

    /** Returns a violation of {@code liveness} that says where the replicas stand, unless the demand was met. */
    Optional<Violation> require(boolean isMet, String otherwise) {
        return isMet
                ? Optional.empty()
                : Optional.of(Invariant.LIVENESS.violated(
                        otherwise + ". The correct replicas: " + statuses(cluster.correctReplicas())));
    }

    private static List<String> statuses(List<SimReplica> replicas) {
        return replicas.stream()
                .map(replica -> replica.id() + " " + replica.status())
                .toList();
    }
}
