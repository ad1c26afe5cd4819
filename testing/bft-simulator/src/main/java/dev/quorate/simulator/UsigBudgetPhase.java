package dev.quorate.simulator;

import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.simulator.fault.Fault;
import dev.quorate.simulator.fault.FaultInjector;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.observation.Exemption;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Places;
import dev.quorate.simulator.observation.Situation;
import dev.quorate.simulator.observation.Violation;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A late phase of a run in which the budgets of all USIGs are spent. Calls have to wait, and the replicas have to keep their primary
 * and stay ready (docs/operate/tpm-budget.md). The cluster must be quiet before, and its liars gone.
 */
record UsigBudgetPhase(World world, SimCluster cluster, FaultInjector injector) {
    /** Longer than a short tenure, and than the grace period of a replica's health. */
    private static final long DURATION_NANOS = 15_000_000_000L;

    /** A complaint of the last calls may still come, and stands for two retries. It may rightly replace the primary. */
    private static final int RETRIES_TO_SETTLE = 5;

    /** The last REJOIN of a liar may be ordered at any time until the budgets are spent. The next epoch begins within this time. */
    private static final long IN_FLIGHT_NANOS = 3_000_000_000L;

    private record Standing(View view, SequenceNumber executed, ReplicaHealth health) {}

    /** Whether a run has this phase. */
    static boolean isIn(RunPlan plan) {
        return plan.faults().stream().anyMatch(fault -> fault.kind() == Fault.Kind.SHORT_BUDGET);
    }

    /** Returns what went wrong, if anything. Afterwards the budgets are raised, and the calls still have to finish. */
    Optional<Violation> run(Stepper stepper) {
        // A backup may still forward what faulty clients have left, as its budget permits.
        stepper.runUntil(
                world.now() + DURATION_NANOS, () -> statuses().allMatch(status -> status.pendingRequests() == 0));
        stepper.runUntil(
                world.now()
                        + RETRIES_TO_SETTLE
                                * cluster.config()
                                        .limits()
                                        .period(Limit.CLIENT_RETRY)
                                        .toNanos(),
                () -> false);
        if (cluster.config().protocol() != Protocol.MINBFT) {
            return Optional.empty();
        }
        injector.strike(new Fault(
                -1,
                Fault.Kind.SHORT_BUDGET,
                world.now(),
                IN_FLIGHT_NANOS + DURATION_NANOS,
                new Places(cluster.config()).all(),
                0));
        stepper.runUntil(world.now() + IN_FLIGHT_NANOS, () -> false);
        if (!hasCorrectPrimary()) {
            world.exempt(Exemption.UNSETTLED_IDLE_CLUSTER);
            stepper.runUntil(world.now() + DURATION_NANOS, () -> false);
            return Optional.empty();
        }
        world.judged(Invariant.USIG_BUDGET);
        List<Standing> before = standings();
        cluster.activeClients().forEach(client -> client.startLastRound(2));
        stepper.runUntil(world.now() + DURATION_NANOS - 1, () -> false);
        List<Standing> after = standings();
        if (statuses().anyMatch(status -> status.pendingRequests() > 0)) {
            world.situations().reached(Situation.USIG_BUDGET_SPENT);
        }
        stepper.runUntil(world.now() + 1, () -> false);
        return after.equals(before)
                ? Optional.empty()
                : Optional.of(Invariant.USIG_BUDGET.violated(
                        "while all budgets were spent, the correct replicas went from " + before + " to " + after));
    }

    /** An idle cluster may not have noticed that its primary is gone. */
    private boolean hasCorrectPrimary() {
        return standings().stream().distinct().count() == 1
                && statuses()
                        .anyMatch(status -> status.primary().equals(status.replica())
                                && status.health().isReady());
    }

    private List<Standing> standings() {
        return statuses()
                .map(status -> new Standing(status.view(), status.executed(), status.health()))
                .toList();
    }

    private Stream<ReplicaStatus> statuses() {
        return cluster.correctReplicas().stream().flatMap(replica -> replica.reportedStatus().stream());
    }
}
