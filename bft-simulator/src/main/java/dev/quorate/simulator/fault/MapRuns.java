package dev.quorate.simulator.fault;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.StateMap;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.node.MapDamage;
import dev.quorate.simulator.node.service.ServiceOnMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Draws what happens in a run on a map: its shape, transfers that are interrupted, damage, and lies about nodes. */
public final class MapRuns {
    private static final long MILLI = 1_000_000;
    private static final double SHARE_OF_RUNS = 0.25;

    private static final List<Fault.Kind> STOPS =
            List.of(Fault.Kind.CRASH, Fault.Kind.POWER_FAILURE, Fault.Kind.POWER_FAILURE, Fault.Kind.TORN_WRITE);

    private final Seed seed;
    private final RunPlan plan;
    private final List<Peer> replicas;
    private final List<FaultyReplica> faulty;
    private final List<Fault> faults;

    private MapRuns(Seed seed, RunPlan plan) {
        this.seed = seed;
        this.plan = plan;
        this.replicas = plan.machines().subList(0, plan.replicas());
        this.faulty = new ArrayList<>(plan.faulty());
        this.faults = new ArrayList<>(plan.faults());
    }

    /** Whether this seed runs the simulator's own service on a map, unless the run is mild. Runs with strategies are costly already. */
    public static boolean isDrawn(Seed seed, RunPlan plan) {
        return seed.stream("swarm: runs with a map").chance(SHARE_OF_RUNS) && !plan.hasStrategies();
    }

    /**
     * A copy of a plan that runs on a map.
     *
     * @param builtInService whether the run has the simulator's own service, and not a user's that has a map
     * @param mild whether to add no faults
     * @param watches whether clients watch the map
     */
    public static RunPlan add(Seed seed, RunPlan plan, boolean builtInService, boolean mild, boolean watches) {
        Optional<ServiceOnMap.Shape> shape = builtInService ? Optional.of(shape(seed, plan)) : Optional.empty();
        return mild || plan.faultPhaseNanos() == 0
                ? plan.with(draft ->
                        draft.service = plan.service().on(new MapPlan(shape, List.of(), false, watches, false)))
                : new MapRuns(seed, plan).draw(shape, watches);
    }

    /** From 150 keys on, the tree has three levels. Runs with strategies are long, so their maps are small. */
    private static ServiceOnMap.Shape shape(Seed seed, RunPlan plan) {
        Randomness random = seed.stream("swarm: shape of the map");
        boolean holdsRegisters = random.chance(0.7);
        if (plan.hasStrategies()) {
            return new ServiceOnMap.Shape(holdsRegisters, 8, 2_000);
        }
        int keys = random.pick(List.of(2, 12, 12, 40, 40, 40, 200, 200));
        int largest = random.chance(0.9) ? 3_000 : random.pick(List.of(100_000, 100_000, StateMap.MAX_VALUE_BYTES));
        return new ServiceOnMap.Shape(holdsRegisters, keys, largest);
    }

    private RunPlan draw(Optional<ServiceOnMap.Shape> shape, boolean watches) {
        faulty.replaceAll(this::lyingAboutNodes);
        Limits limits = laggard() ? plan.limits().with(Limit.HISTORY_BYTES, 0) : plan.limits();
        crashesAtCheckpoints();
        damage();
        boolean proofs = shape.isPresent() && seed.stream("swarm: proofs").chance(0.5);
        return plan.with(draft -> {
            draft.limits = limits;
            draft.service = plan.service().on(new MapPlan(shape, inMemory(), proofs, watches, false));
            draft.faulty = faulty;
            draft.faults = faults;
        });
    }

    private FaultyReplica lyingAboutNodes(FaultyReplica replica) {
        Randomness random = seed.stream("swarm: lies about nodes", replica.id().value());
        if (replica.nature() != FaultyReplica.Nature.BYZANTINE || random.chance(0.4)) {
            return replica;
        }
        List<ByzantineKind> kinds =
                new ArrayList<>(random.chance(0.5) && !plan.hasStrategies() ? List.of() : replica.kinds());
        kinds.add(0, ByzantineKind.LIES_ABOUT_NODES);
        return new FaultyReplica(replica.id(), replica.nature(), kinds);
    }

    private List<ReplicaId> inMemory() {
        Randomness random = seed.stream("swarm: replicas in memory");
        return faulty.stream()
                .filter(replica -> replica.nature().forgets() && random.chance(0.25))
                .map(FaultyReplica::id)
                .toList();
    }

    /** A replica is away for a while, and is then disturbed while it fetches nodes. Returns whether there is one. */
    private boolean laggard() {
        Randomness random = seed.stream("swarm: replica that fetches a map");
        if (random.chance(0.4)) {
            return false;
        }
        List<Peer> fetcher = List.of(random.pick(replicas));
        long phase = plan.faultPhaseNanos();
        Fault.Kind away = random.pick(List.of(Fault.Kind.PARTITION, Fault.Kind.CRASH));
        add(away, random.between(0, phase / 8), random.between(phase / 8, phase / 2), fetcher, 0);
        if (random.chance(0.4)) {
            add(Fault.Kind.NARROW_LINKS, 0, phase, fetcher, random.pick(List.of(50, 100, 300)));
        }
        for (int times = random.between(0, 2); times > 0; times--) {
            Fault.Kind kind = random.chance(0.6) ? random.pick(STOPS) : Fault.Kind.PARTITION;
            add(kind, fetcher, 0, Trigger.Moment.IMPORTS_NODES, random.between(1, 5), random);
        }
        return true;
    }

    private void crashesAtCheckpoints() {
        Randomness random = seed.stream("swarm: crashes between engine and store");
        for (int times = random.chance(0.4) ? random.between(1, 3) : 0; times > 0; times--) {
            add(random.pick(STOPS), plan.machines(), 0, Trigger.Moment.STORES_MAP, (int) random.skewed(1, 40), random);
        }
    }

    private void damage() {
        Randomness random = seed.stream("swarm: damaged maps");
        Optional<Peer> victim = random.chance(0.6) ? Victims.choose(plan, faulty, random) : Optional.empty();
        for (int times = victim.isPresent() ? random.between(1, 3) : 0; times > 0; times--) {
            damage(List.of(victim.get()), random);
        }
    }

    /** While it runs, while it is down, or at a protocol event. Often it also stops during the repair. */
    private void damage(List<Peer> victim, Randomness random) {
        int how = 1 + random.below(MapDamage.values().length);
        long at = random.between(0, plan.faultPhaseNanos());
        List<Trigger.Moment> rare = plan.changes().isEmpty()
                ? List.of(Trigger.Moment.IMPORTS_NODES, Trigger.Moment.FINISHES_TRANSFER)
                : List.of(Trigger.Moment.IMPORTS_NODES, Trigger.Moment.SENDS_HANDOVER, Trigger.Moment.ENTERS_EPOCH);
        switch (random.below(4)) {
            case 0 -> add(Fault.Kind.DAMAGED_MAP, at, 0, victim, how);
            case 1 -> {
                add(Fault.Kind.CRASH, at, random.skewed(2 * MILLI, 500 * MILLI), victim, 0);
                add(Fault.Kind.DAMAGED_MAP, at + MILLI, 0, victim, how);
            }
            case 2 ->
                add(Fault.Kind.DAMAGED_MAP, victim, how, Trigger.Moment.STORES_MAP, (int) random.skewed(1, 20), random);
            default -> add(Fault.Kind.DAMAGED_MAP, victim, how, random.pick(rare), random.between(1, 3), random);
        }
        if (random.chance(0.3)) {
            Trigger.Moment moment = random.pick(List.of(Trigger.Moment.NOTICES_DAMAGE, Trigger.Moment.IMPORTS_NODES));
            add(random.pick(STOPS), victim, 0, moment, random.between(1, 2), random);
        }
    }

    private void add(Fault.Kind kind, long at, long duration, List<Peer> group, int strength) {
        faults.add(new Fault(faults.size(), kind, at, duration, group, strength));
    }

    private void add(
            Fault.Kind kind, List<Peer> group, int strength, Trigger.Moment moment, int occurrence, Randomness random) {
        long delay = random.chance(0.6) ? 0 : random.skewed(MILLI / 100, 10 * MILLI);
        Optional<Trigger> trigger = Optional.of(new Trigger(moment, occurrence, delay, true));
        faults.add(
                new Fault(faults.size(), kind, 0, random.skewed(2 * MILLI, 1_000 * MILLI), group, strength, trigger));
    }
}
