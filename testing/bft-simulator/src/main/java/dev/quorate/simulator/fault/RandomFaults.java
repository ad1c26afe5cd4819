package dev.quorate.simulator.fault;

import static dev.quorate.simulator.fault.PlanBuilder.MILLI;
import static dev.quorate.simulator.fault.PlanBuilder.SECOND;

import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.byzantine.ByzantineKind.Repertoire;
import dev.quorate.simulator.fault.Fault.Kind;
import dev.quorate.simulator.fault.FaultyReplica.Nature;
import dev.quorate.simulator.kernel.Randomness;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Draws faulty replicas, and the faults of networks, machines and disks that may strike at any time of the fault phase. */
final class RandomFaults {
    private static final List<Kind> OF_ANYBODY = List.of(
            Kind.PARTITION,
            Kind.HOLD,
            Kind.MUTE,
            Kind.DEAFEN,
            Kind.SLOW_LINKS,
            Kind.LOSSY_LINKS,
            Kind.PAUSE,
            Kind.CRASH,
            Kind.SLOW_DISK,
            Kind.FAILING_DISK,
            Kind.FULL_DISK,
            Kind.TORN_WRITE);

    private RandomFaults() {}

    static void faultyReplicas(PlanBuilder plan, Randomness random) {
        boolean hasLargeRequests = plan.has(Feature.LARGE_REQUESTS) && plan.has(Feature.FAULTY_CLIENTS);
        if (hasLargeRequests && plan.protocol == Protocol.PBFT && random.chance(0.4)) {
            overfillingPrimary(plan);
            return;
        }
        for (ReplicaId id : choose(plan, random.chance(0.7) ? plan.f : random.between(1, plan.f), 0.25, random)) {
            Nature nature = nature(plan, random);
            List<ByzantineKind> kinds = nature == Nature.BYZANTINE ? lies(plan.protocol, random) : List.of();
            plan.faulty.add(new FaultyReplica(id, nature, kinds));
            if (nature == Nature.VOLATILE
                    || kinds.contains(ByzantineKind.USES_OLD_USIG)) { // These matter only after a stop.
                for (int times = random.between(1, 3); times > 0; times--) {
                    add(
                            plan,
                            nature == Nature.VOLATILE ? Kind.CRASH : Kind.CRASH_WITHOUT_DISK,
                            List.of(new Peer.OfReplica(id)),
                            random);
                }
            }
        }
    }

    /** Every liar proposes the large requests that it sees. To overfill a window, it needs time, and no other lie that costs it its view. */
    private static void overfillingPrimary(PlanBuilder plan) {
        plan.faulty.add(new FaultyReplica(new ReplicaId(0), Nature.BYZANTINE, List.of()));
        plan.maxStartNanos = 0;
        plan.limit(Limit.MAX_BATCH_REQUESTS, 32);
        plan.limit(Limit.PIPELINE_DEPTH, 64);
        plan.limit(Limit.CHECKPOINT_INTERVAL, 32);
        plan.limit(Limit.WINDOW, 128);
    }

    /** Chooses faulty replicas, with an extra chance for the first primary, which can do the most harm. */
    static List<ReplicaId> choose(PlanBuilder plan, int count, double chanceOfPrimary, Randomness random) {
        List<ReplicaId> ids = random.shuffled(IntStream.range(0, plan.replicas.size())
                .mapToObj(ReplicaId::new)
                .toList());
        if (random.chance(chanceOfPrimary)) {
            Collections.swap(ids, 0, ids.indexOf(new ReplicaId(0)));
        }
        return ids.subList(0, count);
    }

    private static Nature nature(PlanBuilder plan, Randomness random) {
        if (random.chance(0.5)) {
            return Nature.BYZANTINE;
        } else if (plan.has(Feature.OPERATORS)) {
            return Nature.AMNESIC; // Nobody can stop twins, and a recovery needs counters that last.
        }
        return random.pick(List.of(
                Nature.TWINS, Nature.AMNESIC, plan.protocol == Protocol.MINBFT ? Nature.VOLATILE : Nature.AMNESIC));
    }

    private static List<ByzantineKind> lies(Protocol protocol, Randomness random) {
        if (random.chance(0.15)) {
            // The attack on agreement itself: says different things, and helps everybody to believe them.
            return protocol == Protocol.PBFT
                    ? List.of(ByzantineKind.EQUIVOCATES, ByzantineKind.VOTES_FOR_ALL)
                    : List.of(ByzantineKind.BREAKS_ORDER, ByzantineKind.VOTES_OUT_OF_TURN);
        }
        List<ByzantineKind> kinds = random.shuffled(Repertoire.LIES.draw(protocol, random));
        return random.chance(0.5)
                ? kinds
                : kinds.stream().limit(random.between(1, 2)).toList(); // One lie may hide another.
    }

    static void faults(PlanBuilder plan, Randomness random) {
        List<Peer> forgetful = plan.faultyThat(Nature::forgets);
        List<Kind> kinds = new ArrayList<>(random.shuffled(OF_ANYBODY).subList(0, random.between(1, 5)));
        if (!forgetful.isEmpty()) {
            kinds.addAll(
                    random.some(Stream.of(Kind.values()).filter(Kind::loses).toList(), 0.5));
        }
        for (long count = random.skewed(1, 12); count > 0; count--) {
            Kind kind = random.pick(kinds);
            add(plan, kind, kind.loses() ? List.of(random.pick(forgetful)) : group(plan, kind, random), random);
        }
        if (forgetful.size() > 1 && random.chance(0.5)) { // Their REJOINs then meet.
            add(plan, Kind.CRASH_WITHOUT_DISK, forgetful, random);
        }
    }

    static void fullRestarts(PlanBuilder plan, Randomness random) {
        for (int times = random.between(1, 3); times > 0; times--) {
            add(plan, Kind.CRASH, random.shuffled(plan.replicas), random);
        }
    }

    static void rollingRestart(PlanBuilder plan, Randomness random) {
        long at = random.between(0, plan.phaseNanos);
        long down = random.skewed(5 * MILLI, SECOND);
        for (Peer one : random.shuffled(plan.replicas)) {
            plan.add(Kind.CRASH, at, down, List.of(one), 0);
            at += (long) (down * (0.5 + random.fraction()));
        }
    }

    private static void add(PlanBuilder plan, Kind kind, List<Peer> group, Randomness random) {
        int strength = switch (kind) {
            case SLOW_LINKS, SLOW_DISK -> random.between(2, 50);
            case LOSSY_LINKS -> random.between(5, 95);
            case CRASH -> random.chance(0.5) ? 0 : (int) random.skewed(1, 500);
            case TORN_WRITE -> random.chance(0.5) ? random.below(8) : (int) random.skewed(1, 300);
            case FAILING_DISK -> random.chance(0.5) ? 0 : random.below(30);
            case FULL_DISK -> random.chance(0.5) ? 0 : random.below(100_000);
            default -> 0;
        };
        plan.add(
                kind,
                random.between(0, plan.phaseNanos),
                random.skewed(5 * MILLI, 2 * plan.phaseNanos),
                group,
                strength);
    }

    /** Any replicas, and in faults of the network clients too; often one alone, and often the first primary. */
    private static List<Peer> group(PlanBuilder plan, Kind kind, Randomness random) {
        List<Peer> all = new ArrayList<>(plan.replicas);
        Peer one = random.chance(0.3) ? all.get(0) : random.pick(all);
        if (kind.isOfNetwork()) {
            all.addAll(PlanBuilder.firstClients(plan.clients.size() + plan.faultyClients));
        }
        List<Peer> some = random.some(all, 0.4);
        return some.isEmpty() || random.chance(0.5) ? List.of(one) : some;
    }
}
