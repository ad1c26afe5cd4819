package dev.quorate.simulator.fault;

import dev.quorate.core.ClientId;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.node.client.ClientPlan;
import java.util.ArrayList;
import java.util.List;

/**
 * Draws the faults that need time to do harm, and the runs that give them that time. Each kind has a stream of its own, so
 * that the runs without any of them stay as they are.
 */
final class LastingFaults {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;
    private static final int HOURS_OF_A_CENTURY = 100 * 365 * 24;

    private final Seed seed;
    private final int f;
    private final List<Peer> replicas = new ArrayList<>();
    private final List<Peer> clients = new ArrayList<>();
    private final boolean flappingLinks;
    private final boolean oneWayLink;
    private final boolean largeState;
    private final boolean wrongClocks;
    private final boolean longPauses;

    LastingFaults(Seed seed, int replicas, int f, int clients) {
        this.seed = seed;
        this.f = f;
        for (int i = 0; i < replicas; i++) {
            this.replicas.add(new Peer.OfReplica(new ReplicaId(i)));
        }
        for (int i = 0; i < clients; i++) {
            this.clients.add(new Peer.OfClient(new ClientId(i)));
        }
        this.flappingLinks = seed.stream("swarm: flapping links").chance(0.12);
        this.oneWayLink = seed.stream("swarm: one-way link").chance(0.06);
        this.largeState = seed.stream("swarm: large state").chance(0.04);
        this.wrongClocks = seed.stream("swarm: wrong clocks").chance(0.12);
        this.longPauses = seed.stream("swarm: long pauses").chance(0.06);
    }

    /** How long the faults last: {@code drawn}, unless that is too short for these. */
    long faultPhase(long drawn) {
        boolean isLong = oneWayLink || largeState || longPauses;
        return isLong ? Math.max(drawn, seed.stream("swarm: long fault phase").between(3 * SECOND, 8 * SECOND)) : drawn;
    }

    /** What a client does: requests all the time, where others are to fall behind meanwhile. */
    ClientPlan client(int id, ClientPlan drawn, long faultPhase) {
        if (!largeState && !longPauses) {
            return drawn;
        }
        int operations = seed.stream("swarm: busy client", id).between(50, 200);
        long atATime = (long) drawn.concurrentSessions() * drawn.pipeline();
        return new ClientPlan(
                operations,
                Math.max(drawn.operationsPerSession(), 10),
                drawn.concurrentSessions(),
                drawn.pipeline(),
                2 * atATime * faultPhase / operations,
                drawn.abandonment());
    }

    /** Of how many parts the service's state consists besides its own; 0 in most runs. */
    int stateParts() {
        return largeState ? (int) seed.stream("swarm: parts of the state").skewed(50, 400) : 0;
    }

    /** How many bytes of batches replicas keep for others that are behind: few, where these are to fetch states. */
    int history(int drawn) {
        return largeState ? Math.min(drawn, 4_000) : drawn;
    }

    /** Those of a run; {@code faulty} are the replicas that stay faulty. */
    List<Fault> faults(int firstIndex, long phase, List<FaultyReplica> faulty) {
        Plan plan = new Plan(firstIndex, new ArrayList<>());
        if (flappingLinks && replicas.size() > 1) {
            flappingLinks(plan, phase);
        }
        if (oneWayLink && replicas.size() > 1) {
            oneWayLink(plan, phase);
        }
        if (largeState && replicas.size() > 1) {
            longTransfers(plan, phase);
        }
        if (wrongClocks) {
            wrongClocks(plan, phase, faulty);
        }
        if (longPauses) {
            longPauses(plan, phase);
        }
        return plan.faults;
    }

    private record Plan(int firstIndex, List<Fault> faults) {
        void add(Fault.Kind kind, long at, long duration, List<Peer> group, int strength) {
            faults.add(new Fault(firstIndex + faults.size(), kind, at, duration, group, strength));
        }
    }

    /** Often until the end, after the clients have become quiet. */
    private void flappingLinks(Plan plan, long phase) {
        Randomness random = seed.stream("swarm: which links flap");
        for (int times = random.between(1, 3); times > 0; times--) {
            List<Peer> ends = new ArrayList<>(random.shuffled(replicas).subList(0, random.between(2, replicas.size())));
            if (random.chance(0.2)) {
                ends.add(random.pick(clients));
            }
            long at = random.between(0, phase / 2);
            long duration = random.chance(0.5) ? phase : random.skewed(100 * MILLI, phase);
            plan.add(Fault.Kind.FLAPPING_LINKS, at, duration, ends, random.pick(List.of(5, 20, 100, 500, 2_000)));
        }
    }

    /** While another replica is down. */
    private void oneWayLink(Plan plan, long phase) {
        Randomness random = seed.stream("swarm: which link is one-way");
        List<Peer> chosen = random.shuffled(replicas);
        plan.add(Fault.Kind.ONE_WAY_LINK, random.between(0, phase / 4), phase, chosen.subList(0, 2), 0);
        plan.add(
                Fault.Kind.CRASH,
                random.between(0, phase / 2),
                random.between(phase / 4, phase),
                chosen.subList(2, 3),
                0);
    }

    /** A replica is away until it has to fetch the state, over links that let little through; others crash meanwhile. */
    private void longTransfers(Plan plan, long phase) {
        Randomness random = seed.stream("swarm: long state transfers");
        List<Peer> chosen = random.shuffled(replicas);
        List<Peer> fetcher = chosen.subList(0, 1);
        List<Peer> narrow = random.chance(0.6) ? fetcher : chosen.subList(1, random.between(2, chosen.size()));
        Fault.Kind away = random.pick(List.of(Fault.Kind.PARTITION, Fault.Kind.CRASH, Fault.Kind.PAUSE));
        long back = random.between(phase / 8, phase / 2);
        plan.add(away, 0, back, fetcher, 0);
        plan.add(Fault.Kind.NARROW_LINKS, 0, phase, narrow, random.pick(List.of(20, 50, 100, 300)));
        for (int times = random.between(0, 2); times > 0; times--) {
            long at = back + random.between(0, phase / 4);
            plan.add(Fault.Kind.CRASH, at, random.skewed(5 * MILLI, phase), List.of(random.pick(chosen)), 0);
        }
    }

    /**
     * Of replicas, or of clients; those of replicas that stay faulty may stay wrong, too. Together with the faulty ones they are
     * up to f: more could agree on a time for which all others would have to wait.
     */
    private void wrongClocks(Plan plan, long phase, List<FaultyReplica> faulty) {
        Randomness random = seed.stream("swarm: whose clocks are wrong");
        List<Peer> correct = new ArrayList<>(random.shuffled(replicas));
        faulty.forEach(replica -> correct.remove(new Peer.OfReplica(replica.id())));
        List<Peer> some = correct.subList(0, random.between(0, f - faulty.size()));
        List<Peer> whose = new ArrayList<>(some.isEmpty() ? clients : some);
        if (random.chance(0.5)) {
            whose.add(random.pick(clients));
        }
        for (int jumps = random.between(1, 5); jumps > 0; jumps--) {
            long duration = random.skewed(50 * MILLI, 2 * phase);
            plan.add(Fault.Kind.WRONG_CLOCK, random.between(0, phase), duration, whose, hours(random));
        }
        for (FaultyReplica replica : faulty) {
            if (replica.nature().forgets() && random.chance(0.5)) {
                List<Peer> one = List.of(new Peer.OfReplica(replica.id()));
                plan.add(Fault.Kind.WRONG_CLOCK, random.between(0, phase), Fault.FOR_EVER, one, hours(random));
            }
        }
    }

    private static int hours(Randomness random) {
        int hours = (int) random.skewed(1, HOURS_OF_A_CENTURY);
        return random.chance(0.4) ? -Math.min(hours, HOURS_OF_A_CENTURY / 2) : hours;
    }

    /** Of one replica, or of up to f; each takes its time for all that has piled up. */
    private void longPauses(Plan plan, long phase) {
        Randomness random = seed.stream("swarm: who pauses for long");
        List<Peer> group = random.shuffled(replicas).subList(0, random.between(1, Math.max(1, f)));
        for (int times = random.between(1, 2); times > 0; times--) {
            long at = random.between(0, phase / 4);
            plan.add(Fault.Kind.PAUSE, at, random.between(phase / 3, phase), group, (int) random.skewed(5, 200));
        }
    }
}
