package dev.quorate.simulator.fault;

import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.kernel.Seed;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Has some runs raise the level, and then the version of the service several times. */
public final class Upgrades {
    private static final double SHARE_OF_RUNS = 0.4;

    private Upgrades() {}

    /** The plan with such changes, if the seed draws them. Some come alone, and some together with another change. */
    public static RunPlan add(Seed seed, RunPlan plan) {
        Randomness random = seed.stream("swarm: upgrades");
        if (!random.chance(SHARE_OF_RUNS)) {
            return plan;
        }
        List<PlannedChange> changes = new ArrayList<>();
        for (PlannedChange change : plan.changes()) {
            changes.add(random.chance(0.4) ? change.with(PlannedChange.Kind.VERSION) : change);
        }
        for (int count = random.between(2, 3); count > 0; count--) {
            changes.add(new PlannedChange(
                    random.between(0, plan.faultPhaseNanos()), List.of(PlannedChange.Kind.VERSION), 0));
        }
        changes.sort(Comparator.comparingLong(PlannedChange::atNanos));
        return plan.with(draft -> draft.changes = changes);
    }
}
