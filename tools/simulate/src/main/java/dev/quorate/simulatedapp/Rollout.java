package dev.quorate.simulatedapp;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.fault.Fault;
import dev.quorate.simulator.fault.Feature;
import dev.quorate.simulator.fault.PlannedChange;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Situation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/** Plans a rolling upgrade: the replicas restart with the second release in turn, and then the service version is raised. */
final class Rollout {
    /** A replica that starts from this time on gets the second release. */
    static final long BEGIN_NANOS = 2_000_000_000L;

    private static final long END_NANOS = 5_000_000_000L;

    private Rollout() {}

    /** Adds the restarts, and moves all changes behind them. Only the first raise stays, since there is one new version. */
    static RunPlan addTo(RunPlan plan) {
        List<PlannedChange> changes = new ArrayList<>();
        boolean isRaised = false;
        for (PlannedChange change : plan.changes()) {
            List<PlannedChange.Kind> kinds = new ArrayList<>(change.kinds());
            if (isRaised) {
                kinds.remove(PlannedChange.Kind.VERSION);
            }
            isRaised |= change.has(PlannedChange.Kind.VERSION);
            if (!kinds.isEmpty()) {
                changes.add(
                        new PlannedChange(END_NANOS + change.atNanos(), kinds, change.value(), change.rarerLimits()));
            }
        }
        List<Fault> faults = new ArrayList<>(plan.faults());
        if (!plan.has(Feature.UNDISTURBED)) {
            int index = faults.stream().mapToInt(Fault::index).max().orElse(-1) + 1;
            IntStream.range(0, plan.replicas()).forEach(replica -> faults.add(restart(plan, replica, index + replica)));
        }
        return plan.with(draft -> {
            draft.changes = changes;
            draft.faults = faults;
        });
    }

    /** Whether every replica restarts. An undisturbed or reduced plan lacks restarts, so it needs the second release from the start. */
    static boolean isIn(RunPlan plan) {
        return IntStream.range(0, plan.replicas())
                .allMatch(replica ->
                        plan.faults().stream().anyMatch(fault -> fault.equals(restart(plan, replica, fault.index()))));
    }

    /** Notes when replicas with different releases execute the same batch of calls. */
    static void watch(World world) {
        Set<ReplicaId> upgraded = new HashSet<>();
        Map<SequenceNumber, Boolean> wasFirstUpgraded = new HashMap<>();
        world.observe(observation -> {
            if (observation instanceof Observation.Restarted start && world.now() >= BEGIN_NANOS) {
                upgraded.add(start.replica());
            } else if (observation instanceof Observation.Executed batch
                    && !upgraded.isEmpty()
                    && !batch.given().isEmpty()) {
                boolean isUpgraded = upgraded.contains(batch.replica());
                if (wasFirstUpgraded.computeIfAbsent(batch.sequenceNumber(), any -> isUpgraded) != isUpgraded) {
                    world.situations().reached(Situation.RELEASES_MIXED);
                }
            }
        });
    }

    private static Fault restart(RunPlan plan, int replica, int index) {
        long turn = (END_NANOS - BEGIN_NANOS) / plan.replicas();
        return new Fault(
                index,
                Fault.Kind.CRASH,
                BEGIN_NANOS + replica * turn,
                turn / 4,
                List.of(new Peer.OfReplica(new ReplicaId(replica))),
                0);
    }
}
