package dev.quorate.simulator.fault;

import static dev.quorate.simulator.fault.PlanBuilder.MILLI;

import dev.quorate.core.Limit;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.fault.Fault.Kind;
import dev.quorate.simulator.fault.Trigger.Moment;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.node.MapDamage;
import java.util.List;

/** Draws the faults of maps: interrupted transfers, crashes between the engine and the store, and damage. */
final class MapFaults {
    private static final List<Kind> STOPS =
            List.of(Kind.CRASH, Kind.POWER_FAILURE, Kind.POWER_FAILURE, Kind.TORN_WRITE);

    private MapFaults() {}

    /** A replica is away for a while, and is then disturbed and lied to while it fetches nodes. */
    static void transfers(PlanBuilder plan, Randomness random) {
        long phase = plan.phaseNanos;
        List<Peer> fetcher = List.of(random.pick(plan.replicas));
        plan.addLie(ByzantineKind.LIES_ABOUT_NODES, random);
        fallBehind(plan, fetcher, random);
        if (random.chance(0.4)) {
            plan.add(Kind.NARROW_LINKS, 0, phase, fetcher, random.pick(List.of(150, 300, 900)));
        }
        for (int times = random.between(0, 2); times > 0; times--) {
            Kind kind = random.chance(0.6) ? random.pick(STOPS) : Kind.PARTITION;
            plan.addAt(Moment.IMPORTS_NODES, random.between(1, 5), kind, fetcher, 0, random);
        }
    }

    private static void fallBehind(PlanBuilder plan, List<Peer> replica, Randomness random) {
        long phase = plan.phaseNanos;
        plan.limit(Limit.HISTORY_BYTES, 0);
        Kind away = random.pick(List.of(Kind.PARTITION, Kind.CRASH));
        plan.add(away, random.between(0, phase / 8), random.between(phase / 8, phase / 2), replica, 0);
    }

    static void checkpointCrashes(PlanBuilder plan, Randomness random) {
        for (int times = random.between(1, 3); times > 0; times--) {
            plan.addAt(Moment.STORES_MAP, (int) random.skewed(1, 40), random.pick(STOPS), plan.machines(), 0, random);
        }
    }

    static void damage(PlanBuilder plan, Randomness random) {
        plan.victimOf(Feature.MAP_DAMAGE, random).ifPresent(victim -> {
            plan.addLie(ByzantineKind.LIES_ABOUT_NODES, random);
            for (int times = random.between(1, 3); times > 0; times--) {
                damageOnce(plan, List.of(victim), random);
            }
            if (plan.has(Feature.MAP_TRANSFERS) && random.chance(0.5)) {
                fallBehind(plan, List.of(victim), random);
                // Lesser damage seldom shows while the state is being installed.
                MapDamage how = random.pick(List.of(MapDamage.LOST_ENGINE, MapDamage.CORRUPT_FILES));
                plan.addAt(Moment.COMPLETES_IMPORT, 1, Kind.DAMAGED_MAP, List.of(victim), how.strength(), random);
            }
        });
    }

    /** While it runs, while it is down, or at a protocol event. Often it also stops during the repair. */
    private static void damageOnce(PlanBuilder plan, List<Peer> victim, Randomness random) {
        int how = random.pick(List.of(MapDamage.values())).strength();
        long at = random.between(0, plan.phaseNanos);
        List<Moment> rare = plan.changes.isEmpty()
                ? List.of(Moment.IMPORTS_NODES, Moment.FINISHES_TRANSFER)
                : List.of(Moment.IMPORTS_NODES, Moment.SENDS_HANDOVER, Moment.ENTERS_EPOCH);
        switch (random.below(4)) {
            case 0 -> plan.add(Kind.DAMAGED_MAP, at, 0, victim, how);
            case 1 -> {
                plan.add(Kind.CRASH, at, random.skewed(2 * MILLI, 500 * MILLI), victim, 0);
                plan.add(Kind.DAMAGED_MAP, at + MILLI, 0, victim, how);
            }
            case 2 -> plan.addAt(Moment.STORES_MAP, (int) random.skewed(1, 20), Kind.DAMAGED_MAP, victim, how, random);
            default -> plan.addAt(random.pick(rare), random.between(1, 3), Kind.DAMAGED_MAP, victim, how, random);
        }
        if (random.chance(0.3)) {
            Moment moment = random.pick(List.of(Moment.NOTICES_DAMAGE, Moment.IMPORTS_NODES));
            plan.addAt(moment, random.between(1, 2), random.pick(STOPS), victim, 0, random);
        }
    }
}
