package dev.quorate.simulator.fault;

import static dev.quorate.simulator.fault.PlanBuilder.MILLI;
import static dev.quorate.simulator.fault.PlanBuilder.SECOND;

import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.driver.Host;
import dev.quorate.core.message.Request;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.network.LinkConditions;
import dev.quorate.simulator.node.client.ClientPlan;
import dev.quorate.simulator.observation.NodeTiming;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Draws the plan of a run from its seed: a cluster, a workload, and a random subset of the {@linkplain Feature features}
 * (Groce et al., "Swarm Testing", ISSTA 2012). A run with all of them at once would hardly get anywhere, and some faults hide others.
 */
public final class Swarm {
    /** With fewer replicas, each stripe would be a whole copy. */
    static final int MIN_REPLICAS_WITH_STRIPES = 4;

    private static final int CALLS_OF_CULPRIT = 50;

    private Swarm() {}

    public static RunPlan plan(Seed seed, FeatureDraw draw, String signatureScheme) {
        Set<Feature> features = draw.features(seed);
        int replicas = draw.replicas().orElse(size(draw.protocol(), features, seed.stream("swarm: size")));
        PlanBuilder plan = new PlanBuilder(features, draw.firstVersions(seed, features), draw.protocol(), replicas);
        LimitDraws.usual(plan, seed.stream("swarm: limits"));
        if (draw.service() == Feature.Service.USERS) {
            LimitDraws.callRulesOfNewCluster(plan);
        }
        timing(plan, seed.stream("swarm: timing"));
        if (!plan.has(Feature.UNDISTURBED)) {
            faultPhase(plan, seed.stream("swarm: fault phase"));
        }
        clients(plan, seed.stream("swarm: correct clients"));
        for (Feature feature : List.copyOf(features)) {
            partOf(feature).accept(plan, seed.stream("swarm: " + feature));
        }
        return plan.build(signatureScheme, ServiceDraws.service(plan, draw, seed.stream("swarm: service")));
    }

    /** What a feature adds to the plan. */
    private static BiConsumer<PlanBuilder, Randomness> partOf(Feature feature) {
        return switch (feature) {
            case FAULTY_CLIENTS -> (plan, random) -> plan.faultyClients = random.between(1, 2);
            case LARGE_REQUESTS -> (plan, random) -> LimitDraws.forLargeRequests(plan);
            case SLOWDOWNS -> Attackers::slowdowns;
            case STRATEGIES -> Attackers::strategies;
            case OPERATORS -> (plan, random) -> operators(plan);
            case CHANGES -> ChangeDraws::changes;
            case UPGRADES -> ChangeDraws::upgrades;
            case ABSENCE -> ChangeDraws::absence;
            case FAULTY_REPLICAS -> RandomFaults::faultyReplicas;
            case RANDOM_FAULTS -> RandomFaults::faults;
            case FULL_RESTARTS -> RandomFaults::fullRestarts;
            case ROLLING_RESTART -> RandomFaults::rollingRestart;
            case TRIGGERED_FAULTS -> TriggeredFaults::draw;
            case DRIFTING_CLOCKS -> (plan, random) -> plan.clockRates.replaceAll(rate -> 0.5 + 1.5 * random.fraction());
            case WRONG_CLOCKS -> LastingFaults::wrongClocks;
            case FLAPPING_LINKS -> LastingFaults::flappingLinks;
            case ONE_WAY_LINK -> LastingFaults::oneWayLink;
            case LONG_PAUSES -> LastingFaults::longPauses;
            case LARGE_STATE -> LastingFaults::longTransfers;
            case BROKEN_LINKS -> LastingFaults::brokenLinks;
            case SLOW_NETWORK -> LastingFaults::slowNetwork;
            case SLOW_USIGS -> LastingFaults::slowUsigs;
            case USIG_BUDGETS -> LastingFaults::shortBudgets;
            case BULK_CALLS -> Swarm::bulkCalls;
            case STRIPES -> Swarm::stripes;
            case THIN_LINKS -> LastingFaults::thinLinks;
            case SLOW_MACHINES -> LastingFaults::slowMachines;
            case SLOW_SERVICE -> LastingFaults::slowService;
            case SLOW_SIGNERS -> LastingFaults::slowSigners;
            case NEW_LIMITS -> Swarm::newLimits;
            case MAP_TRANSFERS -> MapFaults::transfers;
            case CHECKPOINT_CRASHES -> MapFaults::checkpointCrashes;
            case MAP_DAMAGE -> MapFaults::damage;
            case WRAPPED_MAP -> ServiceDraws::wrappedMap;
            case TIMERS_AND_RECEIPTS -> ServiceDraws::timersAndReceipts;
            case PREDICTIONS -> ServiceDraws::predictions;
            case LARGE_RESULTS -> ServiceDraws::largeResults;
            case DIVERGENCE -> ServiceDraws::divergence;
            case MISMATCHES -> ServiceDraws::mismatches;
            case HUNG_SERVICES -> ServiceDraws::hungServices;
            case CALL_BUDGETS -> LimitDraws::callBudgets;
            case RARE_LIMITS -> LimitDraws::rare;
            case LATE_REQUESTS -> Swarm::lateRequests;
            // Other parts, or the run itself, ask whether the plan has these.
            case PREVIOUS_LEVEL,
                    AWAITED_RAISE,
                    MAP,
                    FAST_READS,
                    LOCAL_READS,
                    ATTACKERS,
                    UNDISTURBED,
                    PLAYING_FOR_TIME,
                    CHECKPOINT_REQUESTS,
                    WATCHES,
                    BACKUPS,
                    ARBITRARY_HEURISTICS -> (plan, random) -> {};
        };
    }

    private static int size(Protocol protocol, Set<Feature> features, Randomness random) {
        List<Integer> sizes = protocol == Protocol.PBFT
                ? List.of(4, 4, 4, 4, 4, 4, 4, 4, 5, 5, 6, 6, 7, 7, 7, 10)
                : List.of(3, 3, 3, 3, 3, 3, 4, 4, 5, 5, 5, 5, 7);
        return random.pick(sizes.stream()
                .filter(n -> n <= Attackers.maxReplicas(features))
                .filter(n -> n >= MIN_REPLICAS_WITH_STRIPES || !features.contains(Feature.STRIPES))
                .toList());
    }

    private static void timing(PlanBuilder plan, Randomness random) {
        long sync = random.chance(0.2) ? 0 : random.skewed(10_000, 20 * MILLI);
        long execution = random.skewed(1_000, 5 * MILLI);
        long snapshot = random.skewed(1_000, 50 * MILLI);
        long drain = random.chance(0.3) ? 0 : random.skewed(1_000, 2 * MILLI);
        // Short rounds that each take long would be a replica that cannot keep up with any load.
        int round = sync + drain < MILLI / 2 ? random.pick(List.of(1, 4, Host.LONGEST_ROUND)) : Host.LONGEST_ROUND;
        plan.timing = new NodeTiming(sync, execution, snapshot, drain, round, 0, 0);
    }

    private static void faultPhase(PlanBuilder plan, Randomness random) {
        plan.phaseNanos = leavesReplicasFarBehind(plan) || plan.has(Feature.ONE_WAY_LINK)
                ? random.between(3 * SECOND, 8 * SECOND)
                : random.skewed(SECOND / 3, 4 * SECOND);
        plan.maxStartNanos = random.chance(0.5) ? 0 : random.skewed(MILLI, 2 * SECOND);
        plan.conditions = new LinkConditions(
                random.skewed(10_000, 10 * MILLI),
                random.skewed(10_000, 20 * MILLI),
                random.chance(0.4) ? 0.01 + random.fraction() / 10 : 0,
                random.between(2, 50),
                random.chance(0.5) ? random.fraction() * random.fraction() / 2 : 0,
                random.chance(0.4) ? random.fraction() / 3 : 0,
                random.chance(0.5) ? random.fraction() : 0);
    }

    private static boolean leavesReplicasFarBehind(PlanBuilder plan) {
        return plan.has(Feature.LARGE_STATE) || plan.has(Feature.LONG_PAUSES);
    }

    private static void clients(PlanBuilder plan, Randomness random) {
        boolean callsThroughout = leavesReplicasFarBehind(plan);
        long longestThink = (plan.has(Feature.ATTACKERS) ? 20 : 200) * MILLI;
        for (int count = random.between(1, 4); count > 0; count--) {
            int operations = callsThroughout ? random.between(50, 200) : (int) random.skewed(5, 80);
            int sessions = random.chance(0.7) ? 1 : random.between(2, 3);
            int pipeline = random.pick(List.of(1, 1, 2, 4, 12));
            plan.clients.add(ClientPlan.of(operations)
                    .withOperationsPerSession((int) random.skewed(callsThroughout ? 10 : 1, 50))
                    .withConcurrentSessions(sessions)
                    .withPipeline(pipeline)
                    .withMaxThinkNanos(
                            callsThroughout
                                    ? 2 * plan.phaseNanos * sessions * pipeline / operations
                                    : random.skewed(MILLI / 10, longestThink))
                    .withAbandonment(random.chance(0.3) ? random.fraction() / 2 : 0)
                    .withCallsAtEpochEnds(random.chance(0.5))
                    .withAttentive(random.chance(0.5)));
        }
    }

    private static void bulkCalls(PlanBuilder plan, Randomness random) {
        plan.addLie(ByzantineKind.DELAYS_ANSWERS, random);
        LimitDraws.patientClients(plan);
    }

    private static void newLimits(PlanBuilder plan, Randomness random) {
        LimitDraws.ofNewCluster(plan);
        int depth = random.pick(List.of(32, 128, 512));
        int operations = depth + random.between(0, 100);
        plan.clients.add(ClientPlan.of(operations).withPipeline(depth).withAttentive(true));
    }

    private static void lateRequests(PlanBuilder plan, Randomness random) {
        // With operators, the calls have keys, whose outcomes must last.
        if (!plan.has(Feature.OPERATORS) && random.chance(0.5)) {
            plan.limit(Limit.KEYED_CALL_SECONDS, 1);
            plan.limit(Limit.MAX_CLOCK_SKEW, 2_000);
        }
        int lifetimeSeconds = (int) (Request.lifetimeMillis(plan.limits) / 1_000);
        for (int jumps = random.between(1, 3); jumps > 0; jumps--) {
            int seconds = random.between(lifetimeSeconds / 2, 3 * lifetimeSeconds);
            plan.add(Fault.Kind.TIME_JUMP, random.between(0, plan.phaseNanos), MILLI, plan.replicas, seconds);
        }
        plan.addLie(ByzantineKind.HOLDS_REQUESTS, random);
    }

    /** The higher thresholds lie among the sizes of ordinary batches, so striped and whole proposals alternate. */
    private static void stripes(PlanBuilder plan, Randomness random) {
        plan.limit(Limit.STRIPE_BYTES, random.chance(0.4) ? 1 : random.between(200, 500));
        plan.changes.replaceAll(change -> !change.has(PlannedChange.Kind.LIMITS) && random.chance(0.4)
                ? change.with(PlannedChange.Kind.LIMITS)
                : change);
        plan.addLie(ByzantineKind.RELAYS_BADLY, random);
        plan.addLie(ByzantineKind.CODES_BADLY, random);
        plan.addLie(ByzantineKind.FLOODS_STRIPES, random);
    }

    /** The first client makes the poison request, and keeps one session open beyond the fault phase. */
    private static void operators(PlanBuilder plan) {
        plan.limit(Limit.KEYED_CALL_MIB, 1);
        plan.maxStartNanos = Math.min(plan.maxStartNanos, plan.phaseNanos / 2);
        plan.clients.set(
                0,
                ClientPlan.of(CALLS_OF_CULPRIT)
                        .withPipeline(2)
                        .withMaxThinkNanos(6 * plan.phaseNanos / CALLS_OF_CULPRIT)
                        .withAttentive(true));
    }
}
