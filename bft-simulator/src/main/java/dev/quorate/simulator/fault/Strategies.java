package dev.quorate.simulator.fault;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.node.NodeTiming;
import dev.quorate.simulator.node.client.ClientPlan;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Draws the runs in which faulty replicas follow {@linkplain ByzantineKind#isStrategy strategies}. These need many windows and
 * timeouts to do harm, so such a run has short ones, fast machines and busy clients.
 */
public final class Strategies {
    private static final long MILLI = 1_000_000;
    private static final double SHARE_OF_RUNS = 0.07;
    /** Larger clusters cost too much. In MinBFT, three faulty replicas could also exceed the limits of memory. */
    private static final int MAX_REPLICAS = 5;
    /** Filling the quota takes as long as a dozen other runs. */
    private static final double SHARE_THAT_FILLS_QUOTA = 0.15;

    /** In the order in which messages pass through them: a replica that rejoins has to see its own HANDOVER. */
    private static final List<Choice> OF_BOTH = List.of(
            new Choice(0.5, ByzantineKind.REJOINS, ByzantineKind.REJOINS, ByzantineKind.REJOINS_TO_LEAD),
            new Choice(0.3, ByzantineKind.CENSORS),
            new Choice(0.2, ByzantineKind.HELPS_NOBODY),
            new Choice(0.25, ByzantineKind.DAWDLES, ByzantineKind.SPAMS_VIEW_CHANGES, ByzantineKind.WITHHOLDS));

    private static final List<Choice> OF_MINBFT = List.of(
            new Choice(
                    0.6,
                    ByzantineKind.KEEPS_ALL_STARTS,
                    ByzantineKind.KEEPS_ANOTHER_START,
                    ByzantineKind.KEEPS_ANOTHER_START,
                    ByzantineKind.KEEPS_OWN_START),
            new Choice(0.35, ByzantineKind.PADS_STREAM, ByzantineKind.LEAVES_GAP));

    private final Seed seed;
    private final RunPlan plan;
    private final Protocol protocol;
    private final int replicas;
    private final boolean isDrawn;
    private final boolean fillsQuota;
    /** Whether the run has no other faults, which would soon replace a faulty primary. */
    private final boolean isCalm;

    private Strategies(Seed seed, RunPlan plan) {
        this.seed = seed;
        this.plan = plan;
        this.protocol = plan.protocol();
        this.replicas = plan.replicas();
        Randomness random = seed.stream("swarm: runs with strategies");
        this.isDrawn = random.chance(SHARE_OF_RUNS) && replicas <= MAX_REPLICAS && protocol.maxFaulty(replicas) > 0;
        this.fillsQuota =
                random.chance(SHARE_THAT_FILLS_QUOTA) && isDrawn && protocol == Protocol.MINBFT && replicas == 3;
        this.isCalm = isDrawn && (random.chance(0.5) || fillsQuota);
    }

    /** The plan with the strategies of this seed. In most runs only the clients and the operator become more demanding. */
    public static RunPlan add(Seed seed, RunPlan plan) {
        return new Strategies(seed, plan).draw();
    }

    private RunPlan draw() {
        return plan.with(draft -> {
            draft.limits = isDrawn ? limits() : plan.limits();
            draft.timing = isDrawn ? NodeTiming.usual() : plan.timing();
            draft.clients = IntStream.range(0, plan.clients().size())
                    .mapToObj(this::client)
                    .toList();
            draft.activeClients = fillsQuota ? 1 : plan.activeClients();
            draft.activeByzantineClients = fillsQuota ? 0 : plan.activeByzantineClients();
            draft.faulty = isDrawn ? faulty() : plan.faulty();
            draft.faults = isDrawn ? (isCalm ? List.of() : harmlessFaults(plan)) : plan.faults();
            draft.maxStartNanos = isCalm ? 0 : plan.maxStartNanos();
            draft.faultPhaseNanos = isCalm ? 0 : plan.faultPhaseNanos();
            draft.stateParts = isDrawn ? 0 : plan.stateParts();
            draft.changes = changes();
        });
    }

    private List<FaultyReplica> faulty() {
        if (fillsQuota) {
            // Padding stays only while the start of its stream does, and only a primary can keep that.
            return List.of(faulty(
                    0, List.of(ByzantineKind.HELPS_NOBODY, ByzantineKind.FILLS_QUOTA, ByzantineKind.KEEPS_OWN_START)));
        }
        Randomness random = seed.stream("swarm: strategies");
        return liars(plan, random, () -> kinds(random));
    }

    /** As many liars as the cluster tolerates, and mostly the first primary among them. */
    static List<FaultyReplica> liars(RunPlan plan, Randomness random, Supplier<List<ByzantineKind>> kinds) {
        List<Integer> ids = new ArrayList<>(
                random.shuffled(IntStream.range(0, plan.replicas()).boxed().toList()));
        if (random.chance(0.6)) {
            Collections.swap(ids, 0, ids.indexOf(0));
        }
        return ids.stream()
                .limit(plan.protocol().maxFaulty(plan.replicas()))
                .map(id -> faulty(id, kinds.get()))
                .toList();
    }

    private static FaultyReplica faulty(int id, List<ByzantineKind> kinds) {
        return new FaultyReplica(new ReplicaId(id), FaultyReplica.Nature.BYZANTINE, kinds);
    }

    private List<ByzantineKind> kinds(Randomness random) {
        List<Choice> choices = new ArrayList<>(OF_BOTH);
        if (protocol == Protocol.MINBFT) {
            choices.addAll(OF_MINBFT);
        }
        return Choice.draw(choices, random, ByzantineKind::isStrategy);
    }

    private List<PlannedChange> changes() {
        Randomness random = seed.stream("swarm: changes of rarer limits");
        return plan.changes().stream()
                .map(change -> new PlannedChange(change.atNanos(), change.kinds(), change.value(), random.chance(0.5)))
                .toList();
    }

    /** The plan's faults without those that would make more replicas faulty. */
    static List<Fault> harmlessFaults(RunPlan plan) {
        List<Fault> kept = new ArrayList<>();
        for (Fault fault : plan.faults()) {
            if (!fault.kind().loses() && fault.kind() != Fault.Kind.WRONG_CLOCK) {
                kept.add(new Fault(
                        kept.size(),
                        fault.kind(),
                        fault.atNanos(),
                        fault.durationNanos(),
                        fault.group(),
                        fault.strength()));
            }
        }
        return kept;
    }

    /** Clients never give up, so each call that ends is progress. Crossing the quota must take less than a view timeout. */
    private Limits limits() {
        Randomness random = seed.stream("swarm: limits of runs with strategies");
        int interval = random.pick(List.of(1, 2, 2, 4));
        return plan.limits()
                .with(Limit.CHECKPOINT_INTERVAL, interval)
                .with(Limit.WINDOW, interval * random.between(2, 3))
                .with(Limit.STATUS_INTERVAL, 20)
                .with(Limit.VIEW_TIMEOUT, fillsQuota ? 1_000 : random.pick(List.of(100, 200, 500)))
                .with(Limit.CLIENT_TIMEOUT, Limit.CLIENT_TIMEOUT.max());
    }

    /** With a full quota each batch costs much, so such a run has one call at a time. */
    private ClientPlan client(int id) {
        Randomness random = seed.stream("swarm: strategy of a client", id);
        ClientPlan drawn = plan.clients().get(id);
        return new ClientPlan(
                drawn.operations(),
                drawn.operationsPerSession(),
                fillsQuota ? 1 : drawn.concurrentSessions(),
                fillsQuota ? 1 : drawn.pipeline(),
                isDrawn ? random.skewed(MILLI, 20 * MILLI) : drawn.maxThinkNanos(),
                drawn.abandonment(),
                random.chance(0.5),
                drawn.attentive());
    }
}
