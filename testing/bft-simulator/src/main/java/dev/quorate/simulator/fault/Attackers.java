package dev.quorate.simulator.fault;

import static dev.quorate.simulator.fault.PlanBuilder.MILLI;

import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.byzantine.ByzantineKind.Repertoire;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.network.LinkConditions;
import dev.quorate.simulator.node.client.ClientPlan;
import dev.quorate.simulator.observation.NodeTiming;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Draws f liars that go on after the network has healed. They need many windows and timeouts to do harm, so their runs have short ones,
 * and fast machines. Clients never give up, so each call that ends is progress.
 */
final class Attackers {
    /** Larger clusters cost too much. In MinBFT, three liars with strategies could also exceed the limits of memory. */
    static final int MAX_REPLICAS = 5;

    private static final int MAX_REPLICAS_WITH_SLOWDOWNS = 7;

    /** The fewest status intervals in a timeout with which {@code keeps-tenure} judges. Outlasting more takes more padding. */
    private static final int TICKS_FOR_TIME = 5;

    /** A fault phase with a stalled USIG lasts for so many view timeouts, which is several tenures. */
    private static final int TIMEOUTS_WITH_STALL = 30;

    private static final int OPERATIONS_DURING_STALL = 60;

    /** With so long a retry interval, replicas expect 64 KiB to take four to six timeouts, so a primary has to wind its tenure down. */
    private static final int TIMEOUTS_IN_SLOW_RETRY = 16;

    private Attackers() {}

    static int maxReplicas(Set<Feature> features) {
        if (features.contains(Feature.STRATEGIES) || features.contains(Feature.PLAYING_FOR_TIME)) {
            return MAX_REPLICAS;
        }
        return features.contains(Feature.SLOWDOWNS) ? MAX_REPLICAS_WITH_SLOWDOWNS : Integer.MAX_VALUE;
    }

    static void strategies(PlanBuilder plan, Randomness random) {
        limits(plan, random.pick(List.of(1, 2, 2, 4)), random.between(2, 3), 20, random.pick(List.of(100, 200, 500)));
        boolean mayFillQuota = plan.protocol == Protocol.MINBFT
                && plan.replicas.size() == 3
                && plan.has(Feature.UNDISTURBED)
                && plan.faultyClients == 0;
        if (mayFillQuota && random.chance(ByzantineKind.FILLS_QUOTA.weight())) {
            fillQuota(plan, random);
        } else {
            liars(plan, random, () -> Repertoire.STRATEGIES.draw(plan.protocol, random));
        }
    }

    /** Padding stays only while the start of its stream does, and only a primary can keep that. */
    private static void fillQuota(PlanBuilder plan, Randomness random) {
        plan.faulty.add(new FaultyReplica(
                new ReplicaId(0),
                FaultyReplica.Nature.BYZANTINE,
                List.of(ByzantineKind.HELPS_NOBODY, ByzantineKind.FILLS_QUOTA, ByzantineKind.KEEPS_OWN_START)));
        plan.limit(Limit.VIEW_TIMEOUT, 1_000); // Crossing the quota must take less than a timeout.
        // With a full quota each batch costs much.
        plan.clients.subList(1, plan.clients.size()).clear();
        plan.clients.replaceAll(client -> oneSession(client, client.operations(), 1, random.skewed(MILLI, 20 * MILLI)));
    }

    static void slowdowns(PlanBuilder plan, Randomness random) {
        int timeoutMillis = random.pick(List.of(100, 200));
        plan.limit(Limit.IDLE_STATUS_INTERVAL, timeoutMillis);
        plan.limit(Limit.CLIENT_RETRY, timeoutMillis / 2);
        // Any other session would give the replicas another request to time, and so could end a wait by chance.
        if (random.chance(0.6)) {
            plan.clients.subList(1, plan.clients.size()).clear();
        }
        plan.clients.replaceAll(client -> oneSession(
                client,
                client.operations(),
                random.chance(0.6) ? 1 : client.pipeline(),
                random.skewed(MILLI, 20 * MILLI)));
        plan.faultyClients = Math.min(plan.faultyClients, 1);
        if (plan.has(Feature.PLAYING_FOR_TIME)) {
            playForTime(plan, timeoutMillis, random);
            return;
        }
        int interval = random.pick(List.of(1, 1, 2, 4));
        limits(plan, interval, random.between(2, interval == 4 ? 2 : 4), random.pick(List.of(20, 50)), timeoutMillis);
        if (plan.protocol == Protocol.MINBFT && !plan.has(Feature.UNDISTURBED) && random.chance(0.5)) {
            stallUsig(plan, timeoutMillis, random);
        } else {
            liars(plan, random, () -> Repertoire.SLOWDOWNS.draw(plan.protocol, random));
        }
    }

    private static void playForTime(PlanBuilder plan, int timeoutMillis, Randomness random) {
        // Few other runs end an epoch with a slow snapshot.
        boolean hasSlowSnapshots = random.chance(plan.has(Feature.CHANGES) ? 0.8 : 0.5);
        limits(
                plan,
                random.pick(hasSlowSnapshots ? List.of(16, 32) : List.of(4, 8)),
                2,
                timeoutMillis / TICKS_FOR_TIME,
                timeoutMillis);
        if (hasSlowSnapshots) {
            plan.timing =
                    plan.timing.withSlowSnapshots(random.between(MILLI * timeoutMillis, 4 * MILLI * timeoutMillis));
        }
        liars(plan, random, () -> Repertoire.PLAYING_FOR_TIME.draw(plan.protocol, random));
        if ((plan.has(Feature.LARGE_REQUESTS) || plan.has(Feature.BULK_CALLS)) && random.chance(0.5)) {
            plan.limit(Limit.CLIENT_RETRY, TIMEOUTS_IN_SLOW_RETRY * timeoutMillis);
        }
        accomplice(plan);
    }

    /** The USIG of a correct replica stalls while views change. That does harm only once the others need this replica again. */
    private static void stallUsig(PlanBuilder plan, int timeoutMillis, Randomness random) {
        long phase = MILLI * timeoutMillis * TIMEOUTS_WITH_STALL;
        plan.phaseNanos = phase;
        plan.maxStartNanos = 0;
        plan.conditions = LinkConditions.timely();
        plan.clients.replaceAll(client ->
                oneSession(client, OPERATIONS_DURING_STALL, client.pipeline(), 2 * phase / OPERATIONS_DURING_STALL));
        liars(
                plan,
                random,
                () -> random.chance(0.6)
                        ? List.of(ByzantineKind.FALLS_SILENT)
                        : Repertoire.SLOWDOWNS.draw(plan.protocol, random));
        accomplice(plan);
        plan.add(
                Fault.Kind.STALLED_USIG,
                random.between(0, phase / 2),
                random.between(phase / 4, phase),
                List.of(random.pick(plan.correctReplicas())),
                0);
    }

    /** A faulty client that has one primary after the other replaced. */
    private static void accomplice(PlanBuilder plan) {
        plan.features.add(Feature.FAULTY_CLIENTS);
        plan.faultyClients = 1;
    }

    private static void limits(
            PlanBuilder plan, int interval, int intervalsInWindow, int statusMillis, int timeoutMillis) {
        plan.timing = NodeTiming.usual();
        plan.limit(Limit.CHECKPOINT_INTERVAL, interval);
        plan.limit(Limit.WINDOW, interval * intervalsInWindow);
        plan.limit(Limit.STATUS_INTERVAL, statusMillis);
        plan.limit(Limit.VIEW_TIMEOUT, timeoutMillis);
        plan.limit(Limit.CLIENT_TIMEOUT, Limit.CLIENT_TIMEOUT.max());
    }

    private static void liars(PlanBuilder plan, Randomness random, Supplier<List<ByzantineKind>> kinds) {
        for (ReplicaId id : RandomFaults.choose(plan, plan.f, 0.6, random)) {
            plan.faulty.add(new FaultyReplica(id, FaultyReplica.Nature.BYZANTINE, kinds.get()));
        }
    }

    private static ClientPlan oneSession(ClientPlan drawn, int operations, int pipeline, long maxThinkNanos) {
        return ClientPlan.of(operations)
                .withOperationsPerSession(drawn.operationsPerSession())
                .withPipeline(pipeline)
                .withMaxThinkNanos(maxThinkNanos)
                .withAttentive(drawn.attentive());
    }
}
