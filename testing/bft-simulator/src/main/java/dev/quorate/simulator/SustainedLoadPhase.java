package dev.quorate.simulator;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.node.SimReplica;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.node.client.SimClient;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Places;
import dev.quorate.simulator.observation.Tenures;
import dev.quorate.simulator.observation.Violation;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * A phase after the faults have healed, in which clients keep calling while faulty replicas go on with their strategies. Each
 * correct client has to get results, however busy the others are. Each correct replica has to get its store back within the bound.
 */
final class SustainedLoadPhase {
    private static final long SECOND = 1_000_000_000;
    private static final long STEP_NANOS = SECOND / 50;
    /** A slow cluster need not order enough to exceed the bound. */
    private static final long ENOUGH_NANOS = 5 * SECOND;
    /** Nor need one with a long window. */
    private static final long ENOUGH_POSITIONS = 600;

    private static final int OPERATIONS_IN_ROUND = 20;

    /**
     * Of each stream, a faulty primary can keep four windows (docs/internals/minbft.md). Two more are stored in any case, and some of
     * them twice. A store holds more only while a STARTS waits, or while views change.
     */
    private static final int WINDOWS_IN_STORE = 8;

    /**
     * A STARTS waits for at most three timeouts under each of two faulty primaries, and a clock may run at half speed. A faulty primary's
     * long tenure comes on top.
     */
    private static final int TIMEOUTS_FOR_STORE = 16;

    /** A faulty replica can end an epoch every four windows. */
    private static final long WINDOWS_OF_SHORT_EPOCH = 5;

    /** How a client stood at the last step, and since when. */
    private static final class Progress {
        private int left;
        private long sinceNanos;
        private boolean wasServed;
    }

    private final World world;
    private final SimCluster cluster;
    private final Tenures tenures;
    private final long timeoutNanos;
    private final Map<ClientId, Progress> clients = new TreeMap<>();
    /** The replicas whose stores have been within the bound since enough was ordered. */
    private final Set<ReplicaId> withinBound = new TreeSet<>();

    /** @param timeoutNanos how long a client may wait for a result */
    SustainedLoadPhase(World world, SimCluster cluster, Tenures tenures, long timeoutNanos) {
        this.world = world;
        this.cluster = cluster;
        this.tenures = tenures;
        this.timeoutNanos = timeoutNanos;
    }

    /**
     * Runs the phase. Some calls are still open afterwards.
     *
     * @param runUntil runs the world up to a time
     * @return what went wrong, if anything
     */
    Optional<Violation> run(LongConsumer runUntil) {
        world.judged(Invariant.BOUNDED_STORE);
        long enoughAt = world.now() + ENOUGH_NANOS;
        long goal = executed() + Math.min(ENOUGH_POSITIONS, maxRecords());
        long orderingNanos = 0;
        while (world.violation().isEmpty() && !isDone()) {
            long before = executed();
            // Further batches only have to keep the timers of the backups running, and each one makes a growing store
            // slower.
            boolean isLight = world.now() >= enoughAt && allWereServed();
            for (SimClient client : cluster.activeClients()) {
                boolean isFirst = client.equals(cluster.activeClients().get(0));
                keepBusy(client, !isLight ? OPERATIONS_IN_ROUND : isFirst ? 1 : 0);
            }
            runUntil.accept(world.now() + STEP_NANOS);
            if (executed() >= goal) {
                enoughAt = Math.min(enoughAt, world.now());
            }
            Optional<Violation> found = starved();
            if (found.isEmpty() && world.now() >= enoughAt) {
                orderingNanos += executed() > before && !mayBeInLongTenureOfFaulty() ? STEP_NANOS : 0;
                found = overgrown(orderingNanos);
            }
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    private boolean mayBeInLongTenureOfFaulty() {
        List<Peer> correct =
                cluster.correctReplicas().stream().<Peer>map(SimReplica::peer).toList();
        return cluster.correctReplicas().stream()
                .filter(replica -> tenures.mayBeInLongTenure(replica.id()))
                .flatMap(replica -> primaryOf(replica).stream())
                .anyMatch(primary -> !correct.contains(primary));
    }

    private static Optional<Peer> primaryOf(SimReplica replica) {
        return replica.config()
                .flatMap(config -> replica.status()
                        .map(status -> new Places(config).of(status.view().primary(config.n()))));
    }

    private boolean isDone() {
        return cluster.correctReplicas().stream().allMatch(replica -> withinBound.contains(replica.id()))
                && allWereServed();
    }

    private boolean allWereServed() {
        return cluster.activeClients().stream().allMatch(client -> progressOf(client).wasServed);
    }

    private Progress progressOf(SimClient client) {
        return clients.computeIfAbsent(client.id(), id -> new Progress());
    }

    private void keepBusy(SimClient client, int operations) {
        Progress progress = progressOf(client);
        if (client.requestsLeft() < progress.left || progress.left == 0) {
            progress.wasServed |= progress.left > 0;
            progress.sinceNanos = world.now();
        }
        if (client.isDone() && operations > 0) {
            client.startLastRound(operations);
        }
        progress.left = client.requestsLeft();
    }

    private Optional<Violation> starved() {
        return cluster.activeClients().stream()
                .filter(client -> world.now() - progressOf(client).sinceNanos > timeoutNanos)
                .findFirst()
                .map(client -> Invariant.LIVENESS.violated(
                        client.id() + " got no result for " + timeoutNanos / SECOND + " s of sustained load"));
    }

    /** @param orderingNanos for how long batches have been ordered since there were enough */
    private Optional<Violation> overgrown(long orderingNanos) {
        for (SimReplica replica : cluster.correctReplicas()) {
            if (withinBound.contains(replica.id()) || records(replica) <= maxRecords()) {
                withinBound.add(replica.id());
            } else if (orderingNanos > storeTimeoutNanos()) {
                return Optional.of(Invariant.BOUNDED_STORE.violated(
                        "for " + orderingNanos / 1_000_000 + " ms in which batches were ordered, " + replica.id()
                                + " had more than " + maxRecords() + " records in its store, and now has "
                                + records(replica)));
            }
        }
        return Optional.empty();
    }

    /** While one short epoch follows another, what crosses their ends counts, too. */
    private static int records(SimReplica replica) {
        boolean isYoung = replica.config()
                .filter(config -> !config.epoch().isFirst())
                .map(config -> config.epoch()
                        .begin()
                        .plus(WINDOWS_OF_SHORT_EPOCH * config.limits().get(Limit.WINDOW)))
                .filter(end -> end.isAfter(replica.status().orElseThrow().executed()))
                .isPresent();
        return Math.max(replica.storedRecords(), isYoung ? replica.inheritedRecords() : 0);
    }

    private long storeTimeoutNanos() {
        Duration timeout = Stream.concat(
                        Stream.of(cluster.config().limits().period(Limit.VIEW_TIMEOUT)),
                        cluster.correctReplicas().stream().map(SimReplica::viewTimeout))
                .max(Comparator.naturalOrder())
                .orElseThrow();
        return TIMEOUTS_FOR_STORE * timeout.toNanos();
    }

    /** A replica stores the stream of each member, and the drafts of its own. PBFT stores less. */
    private long maxRecords() {
        ClusterConfig config = cluster.config();
        return (config.n() + 1L) * WINDOWS_IN_STORE * config.limits().get(Limit.WINDOW);
    }

    private long executed() {
        return cluster.correctReplicas().stream()
                .flatMap(replica -> replica.status().stream())
                .mapToLong(status -> status.executed().value())
                .max()
                .orElse(0);
    }
}
