package dev.quorate.simulator.fault;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.Versions;
import dev.quorate.core.service.ServiceRunner;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.network.LinkConditions;
import dev.quorate.simulator.node.client.ClientPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Makes a plan of the {@link Swarm} harsher: unusual limits, a network that stays slow, links that stay broken, services
 * that diverge, hang or predict, slow USIGs, and {@linkplain TriggeredFaults faults at protocol events}. Each has its own stream, and
 * is in some runs only.
 */
public final class ExtraFaults {
    private static final long MILLI = 1_000_000;

    private final Seed seed;
    private final RunPlan mild;
    private final boolean builtInService;
    private final List<Peer> replicas = new ArrayList<>();
    private final List<FaultyReplica> faulty;
    private final List<Fault> faults;

    private ExtraFaults(Seed seed, RunPlan mild, boolean builtInService) {
        this.seed = seed;
        this.mild = mild;
        this.builtInService = builtInService;
        this.faulty = new ArrayList<>(mild.faulty());
        this.faults = new ArrayList<>(mild.faults());
        for (int i = 0; i < mild.replicas(); i++) {
            replicas.add(new Peer.OfReplica(new ReplicaId(i)));
        }
    }

    /**
     * The plan with the extra faults of this seed. A run without a phase of faults gets none.
     *
     * @param builtInService whether the run has the simulator's own service. Any other one keeps its behavior, and the
     *     default limits for its results and predictions
     */
    public static RunPlan add(Seed seed, RunPlan mild, boolean builtInService) {
        return mild.faultPhaseNanos() == 0 ? mild : new ExtraFaults(seed, mild, builtInService).draw();
    }

    /** Some clusters that begin at level 4 or higher compare no primaries, and some may try another one every few seconds. */
    public static RunPlan varyTrials(Seed seed, RunPlan plan, Versions first) {
        return first.has(Versions.Feature.COMPARED_PRIMARIES)
                ? plan.with(draft -> draft.limits = new ExtraFaults(seed, plan, false)
                        .vary(plan.limits(), Limit.PRIMARY_TRIAL_SECONDS, 0.4, List.of(0, 1, 2, 5)))
                : plan;
    }

    private RunPlan draw() {
        ServicePlan service = builtInService ? service() : ServicePlan.PLAIN;
        faulty.replaceAll(this::improvising);
        hungServices();
        brokenLinks();
        faults.addAll(TriggeredFaults.draw(seed, mild, faults));
        slowUsigs();
        LinkConditions healed = healed();
        return mild.with(draft -> {
            draft.limits = limits(service, healed);
            draft.healed = healed;
            draft.clients = clients();
            draft.service = service;
            draft.faulty = faulty;
            draft.faults = faults;
        });
    }

    private List<ClientPlan> clients() {
        Randomness random = seed.stream("swarm: attentive clients");
        return mild.clients().stream()
                .map(client -> random.chance(0.5) ? client.withAttention() : client)
                .toList();
    }

    /** Two in five liars also improvise, and half of those do nothing else. */
    private FaultyReplica improvising(FaultyReplica replica) {
        Randomness random =
                seed.stream("swarm: liars that improvise", replica.id().value());
        if (replica.nature() != FaultyReplica.Nature.BYZANTINE || random.chance(0.6)) {
            return replica;
        }
        List<ByzantineKind> kinds = new ArrayList<>(random.chance(0.5) ? List.of() : replica.kinds());
        kinds.add(ByzantineKind.IMPROVISES);
        return new FaultyReplica(replica.id(), replica.nature(), kinds);
    }

    private Limits limits(ServicePlan service, LinkConditions healed) {
        Limits limits = mild.limits();
        limits = vary(limits, Limit.VIEW_TIMEOUT, 0.4, List.of(50, 100, 100, 300, 300, 2_000));
        limits = vary(limits, Limit.MAX_BATCH_BYTES, 0.2, List.of(1, 400, 2_000));
        limits = vary(limits, Limit.WHOLE_REPLY_BYTES, 0.3, List.of(0, 1, 1 << 20));
        limits = vary(limits, Limit.MAX_CLOCK_SKEW, 0.2, List.of(2_000, 60_000, 3_600_000));
        if (mild.hasLargeRequests() && mild.byzantineClients() > 0) {
            // A faulty primary can then fill a window with a few batches.
            limits = vary(limits, Limit.MAX_BATCH_REQUESTS, 0.4, List.of(32));
        }
        if (service.predicts()) {
            limits = vary(limits, Limit.MAX_PREDICTION_BYTES, 0.5, List.of(0, Long.BYTES, 64));
        }
        if (service.maxPaddingBytes() > Limit.MAX_RESULT_BYTES.defaultValue()) {
            limits = limits.with(Limit.MAX_RESULT_BYTES, 2 * service.maxPaddingBytes());
        } else if (service.maxPaddingBytes() > 0) {
            limits = vary(limits, Limit.MAX_RESULT_BYTES, 0.7, List.of(service.maxPaddingBytes() * 3 / 4));
            int least = limits.get(Limit.MAX_RESULT_BYTES) + Limits.RESULT_OVERHEAD;
            limits =
                    vary(limits, Limit.KEPT_RESULT_BYTES, 0.7, List.of(Math.max(least, Limit.KEPT_RESULT_BYTES.min())));
        }
        // Clients must wait for longer than a request takes, or none could ever complete.
        boolean isSlow = !healed.equals(LinkConditions.timely())
                || limits.get(Limit.VIEW_TIMEOUT) > Limit.VIEW_TIMEOUT.defaultValue();
        int timeout = Math.max(limits.get(Limit.CLIENT_TIMEOUT), isSlow ? Limit.CLIENT_TIMEOUT.defaultValue() : 0);
        return limits.with(Limit.CLIENT_TIMEOUT, timeout);
    }

    private Limits vary(Limits limits, Limit limit, double share, List<Integer> values) {
        Randomness random = seed.stream("swarm: limit " + limit);
        return random.chance(share) ? limits.with(limit, random.pick(values)) : limits;
    }

    /** In some runs as slow as a network between continents, and so slower than short timeouts. */
    private LinkConditions healed() {
        Randomness random = seed.stream("swarm: healed network");
        if (random.chance(0.8)) {
            return LinkConditions.timely();
        }
        long delay = random.skewed(2 * MILLI, 120 * MILLI);
        return new LinkConditions(delay, random.between(0, delay), 0, 1, 0, 0, random.chance(0.3) ? 0.3 : 0);
    }

    private ServicePlan service() {
        Randomness random = seed.stream("swarm: service");
        boolean predicts = random.chance(0.2);
        int padding = random.chance(0.1) ? random.pick(List.of(2_000, 12_000, 40_000)) : 0;
        boolean freezes = random.chance(0.1) && mild.stateParts() == 0;
        if (random.chance(0.01) && mild.replicas() <= 4) {
            padding = ServiceRunner.PORTION_BYTES;
        }
        boolean diverges = divergences();
        if (predicts) {
            wrongPredictions();
        }
        return new ServicePlan(predicts || diverges || freezes, predicts, freezes, padding, Optional.empty(), false);
    }

    /** Returns whether there are any. */
    private boolean divergences() {
        Randomness random = seed.stream("swarm: divergences");
        Optional<Peer> victim = random.chance(0.3) ? Victims.choose(mild, faulty, random) : Optional.empty();
        for (int times = victim.isPresent() ? random.between(1, 3) : 0; times > 0; times--) {
            diverge(List.of(victim.get()), random);
        }
        return victim.isPresent();
    }

    /** In the middle of its work. Often it also crashes, before it has noticed or during the repair. */
    private void diverge(List<Peer> victim, Randomness random) {
        int commits = (int) random.skewed(1, 60);
        add(Fault.Kind.DIVERGENCE, victim, random.between(1, 2), Trigger.Moment.COMMITS, commits, random);
        if (random.chance(0.25)) {
            add(Fault.Kind.CRASH, victim, 0, Trigger.Moment.COMMITS, commits + random.between(1, 8), random);
        } else if (random.chance(0.3)) {
            add(Fault.Kind.CRASH, victim, 0, Trigger.Moment.NOTICES_DIVERGENCE, 1, random);
        }
    }

    private void wrongPredictions() {
        Randomness random = seed.stream("swarm: wrong predictions");
        for (int times = random.between(0, 3); times > 0; times--) {
            add(Fault.Kind.WRONG_PREDICTIONS, some(random), duration(random), random.between(1, 3), random);
        }
    }

    private void hungServices() {
        Randomness random = seed.stream("swarm: hung services");
        for (int times = random.chance(0.1) ? random.between(1, 2) : 0; times > 0; times--) {
            add(Fault.Kind.HUNG_SERVICE, some(random), duration(random), 0, random);
        }
    }

    /** Devices as slow as a chip while the faults last. Some are also a little slow from the start, and for ever. */
    private void slowUsigs() {
        Randomness random = seed.stream("swarm: slow USIGs");
        if (mild.protocol() != Protocol.MINBFT || random.chance(0.7)) {
            return;
        }
        List<Peer> slow = random.chance(0.6) ? replicas : some(random);
        if (random.chance(0.5)) {
            faults.add(new Fault(faults.size(), Fault.Kind.SLOW_USIG, 0, Fault.FOR_EVER, slow, random.between(1, 20)));
        } else {
            add(Fault.Kind.SLOW_USIG, slow, duration(random), (int) random.skewed(5, 600), random);
        }
    }

    /** Links of one replica that never heal: each fails in one direction, in both, or again and again. */
    private void brokenLinks() {
        Randomness random = seed.stream("swarm: links that stay broken");
        Optional<Peer> victim = random.chance(0.2) ? Victims.choose(mild, faulty, random) : Optional.empty();
        if (victim.isEmpty()) {
            return;
        }
        List<Peer> others = new ArrayList<>(replicas);
        others.remove(victim.get());
        others.add(new Peer.OfClient(new ClientId(0)));
        for (Peer other : random.shuffled(others).subList(0, random.between(1, others.size()))) {
            List<Peer> outwards = List.of(victim.get(), other);
            if (random.chance(0.15)) {
                add(Fault.Kind.FLAPPING_LINKS, outwards, Fault.FOR_EVER, random.pick(List.of(100, 2_000)), random);
                continue;
            }
            List<List<Peer>> directions = random.shuffled(List.of(outwards, List.of(other, victim.get())));
            for (List<Peer> link : directions.subList(0, random.between(1, 2))) {
                add(Fault.Kind.ONE_WAY_LINK, link, Fault.FOR_EVER, 0, random);
            }
        }
    }

    /** One replica or more, and often the first primary. */
    private List<Peer> some(Randomness random) {
        return random.chance(0.3)
                ? replicas.subList(0, 1)
                : random.shuffled(replicas).subList(0, random.chance(0.5) ? 1 : random.between(1, replicas.size()));
    }

    private long duration(Randomness random) {
        return random.skewed(50 * MILLI, 2 * mild.faultPhaseNanos());
    }

    private void add(
            Fault.Kind kind, List<Peer> group, int strength, Trigger.Moment moment, int occurrence, Randomness random) {
        Trigger trigger = new Trigger(moment, occurrence, random.skewed(MILLI / 100, 10 * MILLI), true);
        faults.add(new Fault(
                faults.size(), kind, 0, random.skewed(2 * MILLI, 500 * MILLI), group, strength, Optional.of(trigger)));
    }

    private void add(Fault.Kind kind, List<Peer> group, long duration, int strength, Randomness random) {
        long at = random.between(0, random.chance(0.5) ? mild.faultPhaseNanos() / 4 : mild.faultPhaseNanos());
        faults.add(new Fault(faults.size(), kind, at, duration, group, strength));
    }
}
