package dev.quorate.simulator;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.driver.ReplicaDriver;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.simulator.node.SimReplica;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Places;
import dev.quorate.simulator.observation.Violation;
import java.time.Duration;
import java.util.Optional;

/** A late phase of a run: each correct replica that has missed its own removal has to find out, and stop. */
record RemovalPhase(World world, RunPlan plan, SimCluster cluster) {
    private static final int INTERVALS_BEFORE_ASKING = 70;

    /** Returns what went wrong, if anything. */
    Optional<Violation> run(Stepper stepper) {
        double slowestClock = plan.clockRates().stream().reduce(1.0, Math::max);
        for (Peer machine : cluster.everybody()) {
            Optional<SimReplica> replica = cluster.replica(machine).filter(this::canFindOut);
            if (replica.isEmpty()) {
                continue;
            }
            cluster.stopLiars(); // Their floods would make the wait costly.

            world.judged(Invariant.TRUE_REMOVAL);
            ClusterConfig known = replica.get().config().orElseThrow();
            Duration timeout = known.limits()
                    .period(Limit.STATUS_INTERVAL)
                    .multipliedBy(INTERVALS_BEFORE_ASKING)
                    .plus(ReplicaDriver.TICK_PERIOD.multipliedBy(2));
            if (!stepper.runUntil(
                    world.now() + (long) (slowestClock * timeout.toNanos()),
                    () -> !replica.get().config().equals(Optional.of(known)))) {
                return Optional.of(Invariant.TRUE_REMOVAL.violated(
                        machine + " still runs, although more than f of its peers have refused its key for "
                                + timeout.toMillis() + " ms"));
            }
        }
        return Optional.empty();
    }

    /** Whether a replica runs, is no member, and reaches more than f correct members that it knows. */
    private boolean canFindOut(SimReplica replica) {
        if (!replica.isWatched()
                || !replica.isUp()
                || plan.staysImpaired(replica.peer())
                || isMember(replica, cluster.config())) {
            return false;
        }
        ClusterConfig known = replica.config().orElseThrow();
        return cluster.correctReplicas().stream()
                        .filter(peer -> isMember(peer, known))
                        .filter(peer -> peer.config()
                                .filter(theirs -> !isMember(replica, theirs)
                                        && theirs.epoch().number()
                                                > known.epoch().number())
                                .isPresent())
                        .count()
                > known.f();
    }

    private static boolean isMember(SimReplica replica, ClusterConfig config) {
        return new Places(config).all().contains(replica.peer());
    }
}
