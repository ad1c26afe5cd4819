package dev.quorate.simulator.fault;

import dev.quorate.core.Versions;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.kernel.Seed;

/** Draws timers and receipts, and liars about them. For the simulator's own services. */
public final class FirmRuns {
    private static final double SHARE_OF_RUNS = 0.3;

    private FirmRuns() {}

    public static RunPlan add(Seed seed, RunPlan plan, Versions first) {
        Randomness random = seed.stream("swarm: timers and receipts");
        if (!(first.has(Versions.Feature.TIMERS) || plan.raisesVersions()) || !random.chance(SHARE_OF_RUNS)) {
            return plan;
        }
        return plan.with(draft -> {
            draft.service = plan.service().servingFirms();
            draft.faulty = plan.faulty().stream()
                    .map(replica -> replica.alsoLying(ByzantineKind.FORGES_RECEIPTS))
                    .map(replica -> plan.hasRoomForFaults() && random.chance(0.5)
                            ? replica.alsoLying(ByzantineKind.IGNORES_TIMERS)
                            : replica)
                    .toList();
        });
    }
}
