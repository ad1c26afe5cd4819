package dev.quorate.simulator.fault;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.Versions;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.node.service.ServiceOnMap;
import java.util.List;
import java.util.Optional;

/** Draws budgets that a short run exceeds: those of USIGs, and those of calls. */
public final class Budgets {
    private static final long MILLI = 1_000_000;

    private Budgets() {}

    /** In some runs of MinBFT, the budgets of all or some USIGs are short for a while. */
    public static RunPlan addForUsigs(Seed seed, RunPlan plan) {
        Randomness random = seed.stream("swarm: budgets of USIGs");
        if (plan.protocol() != Protocol.MINBFT || !plan.hasRoomForFaults() || !random.chance(0.15)) {
            return plan;
        }
        List<Peer> group = random.chance(0.6) ? plan.machines() : plan.someReplicas(random);
        long phase = plan.faultPhaseNanos();
        return plan.withFault(
                Fault.Kind.SHORT_BUDGET, random.between(0, phase / 4), random.between(phase / 4, phase), group, (int)
                        random.skewed(1, 30));
    }

    /** Some runs of the simulator's own service get tight budgets of calls. One that has no map yet gets a wrapped one. */
    public static RunPlan addForCalls(Seed seed, RunPlan plan, Versions first) {
        Randomness random = seed.stream("swarm: budgets of calls");
        if (!first.has(Versions.Feature.CONTAINED_CALLS) || !plan.hasRoomForFaults()) {
            return plan;
        }
        if (plan.service().map().isPresent()) {
            return random.chance(0.25) ? tighten(plan, random) : plan;
        }
        // Below that level a wrapped map may split, as docs/guides/earlier-versions.md says.
        boolean mayWrap = first.has(Versions.Feature.WRAPPED_MAP_BUDGET)
                && !plan.service().predicts();
        return mayWrap && random.chance(0.15) ? tighten(wrap(plan, random), random) : plan;
    }

    private static RunPlan tighten(RunPlan plan, Randomness random) {
        Limits limits = plan.limits()
                .with(Limit.MAX_CALL_READS, random.pick(List.of(4, 10, 30)))
                .with(Limit.MAX_CALL_READ_BYTES, random.pick(List.of(5_000, 20_000, 2 << 20)))
                .with(Limit.MAX_CALL_NODE_BYTES, random.between(5_000, 10_000));
        return plan.with(draft -> draft.limits = limits);
    }

    private static RunPlan wrap(RunPlan plan, Randomness random) {
        ServiceOnMap.Shape shape = new ServiceOnMap.Shape(random.chance(0.7), random.between(12, 40), 3_000);
        MapPlan map = new MapPlan(Optional.of(shape), List.of(), false, false, true);
        return plan.with(draft -> draft.service = plan.service().on(map))
                .withFault(
                        Fault.Kind.CRASH,
                        random.between(0, plan.faultPhaseNanos()),
                        random.skewed(2 * MILLI, 500 * MILLI),
                        plan.someReplicas(random),
                        0);
    }
}
