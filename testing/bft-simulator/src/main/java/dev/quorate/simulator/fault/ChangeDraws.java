package dev.quorate.simulator.fault;

import static dev.quorate.simulator.fault.PlanBuilder.SECOND;

import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.fault.PlannedChange.Kind;
import dev.quorate.simulator.kernel.Randomness;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Draws the changes of a running cluster's configuration. */
final class ChangeDraws {
    /** The other faults often hold a change up until they end, so an absence outlasts them. */
    private static final long TIME_FOR_CHANGE_NANOS = 3 * SECOND;

    private ChangeDraws() {}

    static void changes(PlanBuilder plan, Randomness random) {
        // The simulated parties of a remedy are the first members, with their first keys and counters.
        List<Kind> all = plan.has(Feature.OPERATORS)
                ? List.of(Kind.LIMITS, Kind.ADDRESS)
                : Stream.of(Kind.values()).filter(kind -> kind != Kind.VERSION).toList();
        plan.hastyOperator = random.chance(0.8);
        for (int count = random.between(2, 8); count > 0; count--) {
            List<Kind> kinds = random.shuffled(all).stream()
                    .limit(random.chance(0.6) ? 1 : random.between(2, 4))
                    .toList();
            plan.changes.add(new PlannedChange(
                    anyTime(plan, random),
                    kinds,
                    random.below(1_000),
                    plan.has(Feature.RARE_LIMITS) && random.chance(0.6)));
        }
    }

    /** Some come alone, and some together with another change. */
    static void upgrades(PlanBuilder plan, Randomness random) {
        plan.changes.replaceAll(change -> random.chance(0.4) ? change.with(Kind.VERSION) : change);
        for (int count = random.between(2, 3); count > 0; count--) {
            plan.changes.add(new PlannedChange(anyTime(plan, random), List.of(Kind.VERSION), 0));
        }
    }

    /** A replica is down while it is removed or replaced. The others may restart before it is back, and so forget it. */
    static void absence(PlanBuilder plan, Randomness random) {
        Optional<PlannedChange> first = plan.changes.stream()
                .filter(change -> change.has(Kind.REMOVE) || change.has(Kind.REPLACE))
                .min(Comparator.comparingLong(PlannedChange::atNanos));
        if (first.isEmpty()) {
            plan.features.remove(Feature.ABSENCE);
            return;
        }
        PlannedChange change = first.get();
        int part = Math.max(change.kinds().indexOf(Kind.REMOVE), change.kinds().indexOf(Kind.REPLACE));
        // The one that the change picks, unless an earlier change has added a replica.
        Peer leaver = plan.replicas.get((change.value() + part) % plan.replicas.size());
        plan.phaseNanos += TIME_FOR_CHANGE_NANOS;
        plan.add(Fault.Kind.CRASH, change.atNanos(), plan.phaseNanos, List.of(leaver), 0);
        if (random.chance(0.4)) {
            plan.add(Fault.Kind.CRASH, plan.phaseNanos - 1, 1, plan.replicas, 0);
        }
    }

    /** An undisturbed run has no fault phase. */
    private static long anyTime(PlanBuilder plan, Randomness random) {
        return random.between(0, plan.has(Feature.UNDISTURBED) ? SECOND : plan.phaseNanos);
    }
}
