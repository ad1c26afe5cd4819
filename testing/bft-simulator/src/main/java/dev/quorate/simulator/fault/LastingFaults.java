package dev.quorate.simulator.fault;

import static dev.quorate.simulator.fault.PlanBuilder.MILLI;

import dev.quorate.core.Limit;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.fault.Fault.Kind;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.network.LinkConditions;
import dev.quorate.simulator.observation.NodeTiming;
import java.util.ArrayList;
import java.util.List;

/** Draws the faults that need time to do harm, and those that never heal. */
final class LastingFaults {
    private static final int HOURS_OF_A_CENTURY = 100 * 365 * 24;
    private static final int BYTES_PER_MILLI_OF_A_MBIT = 125;

    private LastingFaults() {}

    /** Often until the end, after the clients have become quiet. */
    static void flappingLinks(PlanBuilder plan, Randomness random) {
        long phase = plan.phaseNanos;
        for (int times = random.between(1, 3); times > 0; times--) {
            List<Peer> ends =
                    new ArrayList<>(random.shuffled(plan.replicas).subList(0, random.between(2, plan.replicas.size())));
            if (random.chance(0.2)) {
                ends.add(random.pick(PlanBuilder.firstClients(plan.clients.size())));
            }
            long at = random.between(0, phase / 2);
            long duration = random.chance(0.5) ? phase : random.skewed(100 * MILLI, phase);
            plan.add(Kind.FLAPPING_LINKS, at, duration, ends, random.pick(List.of(5, 20, 100, 500, 2_000)));
        }
    }

    /** While another replica is down. */
    static void oneWayLink(PlanBuilder plan, Randomness random) {
        long phase = plan.phaseNanos;
        List<Peer> chosen = random.shuffled(plan.replicas);
        plan.add(Kind.ONE_WAY_LINK, random.between(0, phase / 4), phase, chosen.subList(0, 2), 0);
        plan.add(Kind.CRASH, random.between(0, phase / 2), random.between(phase / 4, phase), chosen.subList(2, 3), 0);
    }

    /** A replica is away until it has to fetch a large state, over links that let little through; others crash meanwhile. */
    static void longTransfers(PlanBuilder plan, Randomness random) {
        long phase = plan.phaseNanos;
        plan.stateParts = (int) random.skewed(50, 400);
        plan.limit(Limit.HISTORY_BYTES, Math.min(plan.limits.get(Limit.HISTORY_BYTES), 4_000));
        List<Peer> chosen = random.shuffled(plan.replicas);
        List<Peer> fetcher = chosen.subList(0, 1);
        List<Peer> narrow = random.chance(0.6) ? fetcher : chosen.subList(1, random.between(2, chosen.size()));
        long back = random.between(phase / 8, phase / 2);
        plan.add(random.pick(List.of(Kind.PARTITION, Kind.CRASH, Kind.PAUSE)), 0, back, fetcher, 0);
        plan.add(Kind.NARROW_LINKS, 0, phase, narrow, random.pick(List.of(60, 150, 300, 900)));
        for (int times = random.between(0, 2); times > 0; times--) {
            long at = back + random.between(0, phase / 4);
            plan.add(Kind.CRASH, at, random.skewed(5 * MILLI, phase), List.of(random.pick(chosen)), 0);
        }
    }

    /**
     * Of replicas, or of clients; those of replicas that stay faulty may stay wrong, too. Together with the faulty ones they are
     * up to f: more could agree on a time for which all others would have to wait.
     */
    static void wrongClocks(PlanBuilder plan, Randomness random) {
        long phase = plan.phaseNanos;
        List<Peer> clients = PlanBuilder.firstClients(plan.clients.size());
        List<Peer> some =
                random.shuffled(plan.correctReplicas()).subList(0, random.between(0, plan.f - plan.faulty.size()));
        List<Peer> whose = new ArrayList<>(some.isEmpty() ? clients : some);
        if (random.chance(0.5)) {
            whose.add(random.pick(clients));
        }
        for (int jumps = random.between(1, 5); jumps > 0; jumps--) {
            long duration = random.skewed(50 * MILLI, 2 * phase);
            plan.add(Kind.WRONG_CLOCK, random.between(0, phase), duration, whose, hours(random));
        }
        for (Peer one : random.some(plan.faultyThat(FaultyReplica.Nature::forgets), 0.5)) {
            plan.add(Kind.WRONG_CLOCK, random.between(0, phase), Fault.FOR_EVER, List.of(one), hours(random));
        }
    }

    private static int hours(Randomness random) {
        int hours = (int) random.skewed(1, HOURS_OF_A_CENTURY);
        return random.chance(0.4) ? -Math.min(hours, HOURS_OF_A_CENTURY / 2) : hours;
    }

    /** Of one replica, or of up to f; each takes its time for all that has piled up. */
    static void longPauses(PlanBuilder plan, Randomness random) {
        long phase = plan.phaseNanos;
        List<Peer> group = random.shuffled(plan.replicas).subList(0, random.between(1, Math.max(1, plan.f)));
        for (int times = random.between(1, 2); times > 0; times--) {
            long at = random.between(0, phase / 4);
            plan.add(Kind.PAUSE, at, random.between(phase / 3, phase), group, (int) random.skewed(5, 200));
        }
        if (random.chance(0.5)) { // Much piles up only if the others order many batches meanwhile.
            plan.timing = NodeTiming.usual();
            plan.conditions = LinkConditions.timely();
            plan.limit(Limit.MAX_BATCH_REQUESTS, 1);
        }
    }

    /** Links of one replica that never heal: each fails in one direction, in both, or again and again. */
    static void brokenLinks(PlanBuilder plan, Randomness random) {
        plan.victimOf(Feature.BROKEN_LINKS, random).ifPresent(victim -> {
            List<Peer> others = new ArrayList<>(plan.replicas);
            others.remove(victim);
            others.addAll(PlanBuilder.firstClients(1));
            for (Peer other : random.shuffled(others).subList(0, random.between(1, others.size()))) {
                long at = random.between(0, random.chance(0.5) ? plan.phaseNanos / 4 : plan.phaseNanos);
                List<List<Peer>> links = random.shuffled(List.of(List.of(victim, other), List.of(other, victim)));
                if (random.chance(0.15)) {
                    plan.add(Kind.FLAPPING_LINKS, at, Fault.FOR_EVER, links.get(0), random.pick(List.of(100, 2_000)));
                } else {
                    links.subList(0, random.between(1, 2))
                            .forEach(link -> plan.add(Kind.ONE_WAY_LINK, at, Fault.FOR_EVER, link, 0));
                }
            }
        });
    }

    /** Up to as slow as a network between continents, and so slower than short timeouts. */
    static void slowNetwork(PlanBuilder plan, Randomness random) {
        long delay = random.skewed(2 * MILLI, 120 * MILLI);
        plan.healed = new LinkConditions(delay, random.between(0, delay), 0, 1, 0, 0, random.chance(0.3) ? 0.3 : 0);
        LimitDraws.patientClients(plan);
    }

    /** Devices as slow as a chip while the faults last, or a little slow for ever. */
    static void slowUsigs(PlanBuilder plan, Randomness random) {
        if (random.chance(0.5)) {
            plan.add(Kind.SLOW_USIG, 0, Fault.FOR_EVER, plan.allOrSomeReplicas(random), random.between(1, 20));
        } else {
            plan.addLong(Kind.SLOW_USIG, plan.allOrSomeReplicas(random), (int) random.skewed(5, 600), random);
        }
    }

    /** The signers are back when the faults heal, because a replica cannot stop waiting for one. */
    static void slowSigners(PlanBuilder plan, Randomness random) {
        plan.addLong(Kind.SLOW_SIGNER, plan.machines(), (int) random.skewed(2, 250), random);
        for (int outages = random.between(0, 2); outages > 0; outages--) {
            long at = random.between(0, plan.phaseNanos / 2);
            plan.add(Kind.FAILING_SIGNER, at, random.between(1, plan.phaseNanos - at), plan.someReplicas(random), 0);
        }
    }

    static void slowService(PlanBuilder plan, Randomness random) {
        plan.timing = plan.timing.withCalls(random.skewed(MILLI, 30 * MILLI));
        LimitDraws.patientClients(plan);
    }

    static void shortBudgets(PlanBuilder plan, Randomness random) {
        long phase = plan.phaseNanos;
        List<Peer> group = random.chance(0.6) ? plan.machines() : plan.someReplicas(random);
        int uis = (int) random.skewed(1, 30);
        plan.add(Kind.SHORT_BUDGET, random.between(0, phase / 4), random.between(phase / 4, phase), group, uis);
    }

    static void thinLinks(PlanBuilder plan, Randomness random) {
        int width = BYTES_PER_MILLI_OF_A_MBIT * (int) random.skewed(1, 100);
        plan.add(Kind.THIN_LINKS, 0, Fault.FOR_EVER, plan.allOrSomeReplicas(random), width);
        LimitDraws.patientClients(plan);
    }

    static void slowMachines(PlanBuilder plan, Randomness random) {
        plan.add(Kind.SLOW_MACHINE, 0, Fault.FOR_EVER, plan.allOrSomeReplicas(random), (int) random.skewed(50, 2_000));
        LimitDraws.patientClients(plan);
    }
}
