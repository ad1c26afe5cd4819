package dev.quorate.simulator.fault;

import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.kernel.Seed;
import java.util.List;

/** In some runs, a replica is down while it is removed or replaced. The others may restart before it is back, and so forget it. */
public final class Absences {
    /** The other faults often hold a change up until they end, so the absence outlasts them. */
    private static final long TIME_FOR_CHANGE_NANOS = 3_000_000_000L;

    private Absences() {}

    public static RunPlan add(Seed seed, RunPlan plan) {
        Randomness random = seed.stream("swarm: absences");
        // The floods of faulty clients would make the longer run costly.
        if (!plan.hasRoomForFaults() || plan.byzantineClients() > 0 || !random.chance(0.3)) {
            return plan;
        }
        for (PlannedChange change : plan.changes()) {
            int part = Math.max(
                    change.kinds().indexOf(PlannedChange.Kind.REMOVE),
                    change.kinds().indexOf(PlannedChange.Kind.REPLACE));
            if (part >= 0) {
                // The one that the change picks, unless an earlier change has moved the ids.
                Peer leaver = plan.machines().get((change.value() + part) % plan.replicas());
                long phase = plan.faultPhaseNanos() + TIME_FOR_CHANGE_NANOS;
                RunPlan absent = plan.with(draft -> draft.faultPhaseNanos = phase)
                        .withFault(Fault.Kind.CRASH, change.atNanos(), phase, List.of(leaver), 0);
                return random.chance(0.6)
                        ? absent
                        : absent.withFault(
                                Fault.Kind.CRASH, phase - 1, 1, plan.machines().subList(0, plan.replicas()), 0);
            }
        }
        return plan;
    }
}
