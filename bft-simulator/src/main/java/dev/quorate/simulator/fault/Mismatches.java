package dev.quorate.simulator.fault;

import dev.quorate.core.Versions;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.kernel.Seed;

/** Draws what cross-checks are about: replicas with other declarations, and liars in CROSS-CHECKs. For the simulator's own service. */
public final class Mismatches {
    private Mismatches() {}

    public static RunPlan add(Seed seed, RunPlan plan, Versions first) {
        Randomness random = seed.stream("swarm: mismatches");
        if (!first.has(Versions.Feature.CROSS_CHECKS) || !plan.hasRoomForFaults() || !random.chance(0.25)) {
            return plan;
        }
        RunPlan withLiars = plan.with(draft -> {
            draft.service = plan.service().withFaults();
            draft.faulty = plan.faulty().stream()
                    .map(replica -> replica.alsoLying(ByzantineKind.LIES_IN_CROSS_CHECKS))
                    .toList();
        });
        long phase = plan.faultPhaseNanos();
        return random.chance(0.5)
                ? withLiars
                : withLiars.withFault(
                        Fault.Kind.OTHER_DECLARATIONS,
                        random.between(0, phase / 2),
                        random.between(phase / 8, phase / 2),
                        plan.someReplicas(random),
                        1);
    }
}
