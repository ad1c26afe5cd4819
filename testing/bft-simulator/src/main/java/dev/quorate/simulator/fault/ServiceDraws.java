package dev.quorate.simulator.fault;

import static dev.quorate.simulator.fault.PlanBuilder.MILLI;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.StateMap;
import dev.quorate.core.service.ServiceRunner;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.fault.Fault.Kind;
import dev.quorate.simulator.fault.Trigger.Moment;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.node.service.ServiceOnMap;
import java.util.List;
import java.util.Optional;

/** Draws the variations and the faults of the service. */
final class ServiceDraws {
    private ServiceDraws() {}

    static ServicePlan service(PlanBuilder plan, FeatureDraw draw, Randomness random) {
        boolean hasRegisters = draw.service() == Feature.Service.BUILT_IN && !plan.has(Feature.OPERATORS);
        boolean predicts = plan.has(Feature.PREDICTIONS);
        boolean freezes = random.chance(0.15) && hasRegisters && !draw.mild() && plan.stateParts == 0;
        boolean erratic = predicts || freezes || plan.has(Feature.DIVERGENCE) || plan.has(Feature.MISMATCHES);
        MapPlan map = new MapPlan(
                hasRegisters ? Optional.of(shape(plan, random)) : Optional.empty(),
                plan.faulty.stream()
                        .filter(replica -> replica.nature().forgets() && !draw.mild() && random.chance(0.25))
                        .map(FaultyReplica::id)
                        .toList(),
                plan.has(Feature.WATCHES),
                plan.has(Feature.WRAPPED_MAP));
        return new ServicePlan(
                erratic,
                predicts,
                freezes,
                plan.maxPaddingBytes,
                plan.has(Feature.MAP) ? Optional.of(map) : Optional.empty(),
                plan.has(Feature.TIMERS_AND_RECEIPTS));
    }

    /** From 150 keys on, the tree has three layers. Attackers cause many checkpoints, and each one copies all of a wrapped map. */
    private static ServiceOnMap.Shape shape(PlanBuilder plan, Randomness random) {
        boolean holdsRegisters = random.chance(0.7);
        if (plan.has(Feature.ATTACKERS)) {
            return new ServiceOnMap.Shape(holdsRegisters, 8, 2_000);
        } else if (plan.has(Feature.WRAPPED_MAP)) {
            return new ServiceOnMap.Shape(holdsRegisters, random.between(12, 40), 3_000);
        }
        int keys = random.pick(List.of(2, 12, 12, 40, 40, 40, 200, 200));
        int largest = random.chance(0.9) ? 3_000 : random.pick(List.of(100_000, 100_000, StateMap.MAX_VALUE_BYTES));
        return new ServiceOnMap.Shape(holdsRegisters, keys, largest);
    }

    /** A replica that has restored the map must charge a call as much as the others do. */
    static void wrappedMap(PlanBuilder plan, Randomness random) {
        if (!plan.has(Feature.UNDISTURBED)) {
            long at = random.between(0, plan.phaseNanos);
            plan.add(Kind.CRASH, at, random.skewed(2 * MILLI, 500 * MILLI), plan.someReplicas(random), 0);
        }
    }

    static void timersAndReceipts(PlanBuilder plan, Randomness random) {
        LimitDraws.timers(plan, random);
        plan.addLie(ByzantineKind.FORGES_RECEIPTS, random);
        plan.addLie(ByzantineKind.IGNORES_TIMERS, random);
    }

    static void predictions(PlanBuilder plan, Randomness random) {
        LimitDraws.vary(plan, Limit.MAX_PREDICTION_BYTES, 0.5, List.of(0, Long.BYTES, 64), random);
        for (int times = plan.has(Feature.UNDISTURBED) ? 0 : random.between(0, 3); times > 0; times--) {
            plan.addLong(Kind.WRONG_PREDICTIONS, plan.someReplicas(random), random.between(1, 3), random);
        }
    }

    static void largeResults(PlanBuilder plan, Randomness random) {
        if (random.chance(0.1)
                && plan.replicas.size() <= 4
                && !plan.has(Feature.ATTACKERS)) { // Other runs have too many replies.
            plan.maxPaddingBytes = ServiceRunner.PORTION_BYTES;
            plan.limit(Limit.MAX_RESULT_BYTES, 2 * plan.maxPaddingBytes);
            return;
        }
        plan.maxPaddingBytes = random.pick(List.of(2_000, 12_000, 40_000, 100_000));
        plan.addLie(ByzantineKind.SPOILS_PARTS, random);
        LimitDraws.vary(plan, Limit.MAX_RESULT_BYTES, 0.7, List.of(plan.maxPaddingBytes * 3 / 4), random);
        int least = Math.max(
                plan.limits.get(Limit.MAX_RESULT_BYTES) + Limits.RESULT_OVERHEAD, Limit.KEPT_RESULT_BYTES.min());
        LimitDraws.vary(plan, Limit.KEPT_RESULT_BYTES, 0.7, List.of(least), random);
    }

    /** A service diverges in the middle of its work. Often its replica also crashes, before it has noticed or during the repair. */
    static void divergence(PlanBuilder plan, Randomness random) {
        plan.victimOf(Feature.DIVERGENCE, random).map(List::of).ifPresent(victim -> {
            for (int times = random.between(1, 3); times > 0; times--) {
                int commits = (int) random.skewed(1, 60);
                plan.addAt(Moment.COMMITS, commits, Kind.DIVERGENCE, victim, random.between(1, 2), random);
                if (random.chance(0.35)) {
                    plan.addAt(Moment.COMMITS, commits + random.between(1, 8), Kind.CRASH, victim, 0, random);
                } else if (random.chance(0.3)) {
                    plan.addAt(Moment.NOTICES_DIVERGENCE, 1, Kind.CRASH, victim, 0, random);
                }
            }
        });
    }

    /** Liars send false CROSS-CHECKs, or some replicas run with other declarations, or both. */
    static void mismatches(PlanBuilder plan, Randomness random) {
        long phase = plan.phaseNanos;
        plan.addLie(ByzantineKind.LIES_IN_CROSS_CHECKS, random);
        if (random.chance(0.5)
                || plan.faultyThat(FaultyReplica.Nature.BYZANTINE::equals).isEmpty()) {
            long at = random.between(0, phase / 2);
            plan.add(Kind.OTHER_DECLARATIONS, at, random.between(phase / 8, phase / 2), plan.someReplicas(random), 1);
        }
    }

    static void hungServices(PlanBuilder plan, Randomness random) {
        for (int times = random.between(1, 2); times > 0; times--) {
            plan.addLong(Kind.HUNG_SERVICE, plan.someReplicas(random), 0, random);
        }
    }
}
