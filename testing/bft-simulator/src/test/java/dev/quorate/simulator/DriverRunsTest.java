package dev.quorate.simulator;

import static dev.quorate.core.Protocol.MINBFT;
import static dev.quorate.core.Protocol.PBFT;
import static dev.quorate.simulator.Seeds.only;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.fault.Fault;
import dev.quorate.simulator.fault.Feature;
import dev.quorate.simulator.fault.PlannedChange;
import dev.quorate.simulator.node.client.ClientPlan;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Situation;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs that reach cross-checks, budgets, cut links, timers, receipts, and a removal while away. */
final class DriverRunsTest {
    private static final long SECOND = 1_000_000_000;

    @Test
    void otherDeclarationsAreNamed() {
        Seeds.of(only(MINBFT, Feature.MISMATCHES))
                .timely(4 * SECOND)
                .withFaults(new Fault(0, Fault.Kind.OTHER_DECLARATIONS, SECOND / 10, 3 * SECOND, Seeds.replicas(2), 1))
                .reach(Situation.DECLARATIONS_NAMED, Situation.MISMATCHED_PEER_IGNORED);
    }

    @Test
    void aSplitIsNamed() {
        Seeds.of(only(MINBFT, Feature.DIVERGENCE))
                .where(plan -> plan.limits().get(Limit.CHECKPOINT_INTERVAL) == 32)
                .timely(4 * SECOND)
                .reach(Situation.SPLIT_NAMED);
    }

    @Test
    void falseChecksumsDoNoHarm() {
        Seeds.of(only(PBFT, Feature.MISMATCHES))
                .timely(3 * SECOND)
                .withLiar(1, ByzantineKind.LIES_IN_CROSS_CHECKS)
                .reach(Situation.FALSE_CHECKSUMS);
    }

    @Test
    @Tag("long")
    void callsWaitForTheBudgetsOfUsigs() {
        Seeds.of(only(MINBFT, Feature.USIG_BUDGETS)).reach(Situation.USIG_BUDGET_SPENT);
    }

    @Test
    void aWrappedMapKeepsItsCallBudget() {
        Seeds.of(only(PBFT, Feature.MAP, Feature.CALL_BUDGETS, Feature.WRAPPED_MAP))
                .where(plan -> plan.limits().get(Limit.CHECKPOINT_INTERVAL) <= 4
                        && plan.limits().get(Limit.MAX_CALL_READS) == 4)
                .firstReaching(Situation.CALL_OVER_BUDGET, Situation.WRAPPED_MAP_RESTORED);
    }

    @Test
    @Tag("long")
    void theOnlyReplicaThatHearsAllMayNotStop() {
        Seeds.of(only(PBFT).reduced(Reduction.NONE.withClients(1).withOperations(0)))
                .timely(0)
                .maxRuns(200)
                .reach(Situation.ONLY_ONE_HEARS_ALL);
    }

    @Test
    void aReplicaLearnsThatItWasRemovedWhileAway() {
        Seeds.of(only(PBFT, Feature.CHANGES, Feature.ABSENCE))
                .where(plan -> plan.has(Feature.ABSENCE) && plan.changes().size() == 2)
                .reach(Situation.REMOVED_WHILE_AWAY);
    }

    @ParameterizedTest
    @EnumSource
    void timersFireAndReceiptsFollowNewKeys(Protocol protocol) {
        Seeds.of(only(protocol, Feature.TIMERS_AND_RECEIPTS))
                .timely(SECOND)
                .withChanges(new PlannedChange(0, List.of(PlannedChange.Kind.REPLICA_KEYS), 15))
                .reach(
                        Situation.TIMER_BEFORE_CALL,
                        Situation.TIMER_IN_PULSE,
                        Situation.RECEIPT,
                        Situation.RECEIPT_FOLLOWS_KEYS);
    }

    @Test
    @Tag("long")
    void aBatchRunsWithATurnForTimersThatNoCorrectPrimaryChooses() {
        Set<Integer> turns = new HashSet<>();
        Seeds.of(only(PBFT, Feature.TIMERS_AND_RECEIPTS)
                        .watchedBy(world -> world.observe(one -> {
                            if (one instanceof Observation.Executed batch) {
                                batch.timers().ifPresent(turn -> turns.add(turn.proposed()));
                            }
                        })))
                .timely(SECOND)
                .withLiar(0, ByzantineKind.REPROPOSES)
                .first(_ -> turns.contains(Integer.MAX_VALUE));
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void anIgnoredTimerFiresWithoutSimulatingAnHourOfSkew(Protocol protocol) {
        SimulationResult run = Seeds.of(only(protocol, Feature.TIMERS_AND_RECEIPTS))
                .timely(1) // A pulse that is dropped before the last call would end the view, for that call's sake.
                .withLiar(0, ByzantineKind.IGNORES_TIMERS)
                .edited(draft -> draft.limits = draft.limits.with(Limit.MAX_CLOCK_SKEW, 3_600_000))
                .firstReaching(Situation.CLOCK_WAIT_SKIPPED);

        assertThat(run.virtualSeconds()).isLessThan(3_600);
    }

    @ParameterizedTest
    @EnumSource(names = {"ONE_WAY_LINK", "LONG_PAUSES", "FLAPPING_LINKS"})
    @Tag("long")
    void aSingleReplicaRuns(Feature feature) {
        Simulation.ofRegisters().replicas(1).with(feature).requireHolds(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"THIN_LINKS", "SLOW_MACHINES"})
    @Tag("long")
    void finiteResourcesDelayALightLoad(Feature feature) {
        Seeds seeds = Seeds.of(only(PBFT, feature).mild())
                .where(plan -> plan.faults().get(0).group().size() == 4)
                .timely(0)
                .edited(draft -> draft.clients = List.of(ClientPlan.of(0)));
        double limited = seeds.firstCounting("invocation completes: OK").virtualSeconds();

        assertThat(seeds.withFaults().firstCounting("invocation completes: OK").virtualSeconds())
                .isLessThan(limited);
    }

    @Test
    @Tag("long")
    void aLiarMayBothImproviseAndForge() {
        assertThat(Seeds.of(only(PBFT))
                        .withLiar(1, ByzantineKind.IMPROVISES, ByzantineKind.FORGES)
                        .maxRuns(5)
                        .runs())
                .allMatch(SimulationResult::holds);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void bulkOnThinLinksMeetsFlowControl(Protocol protocol) {
        Seeds.of(only(protocol, Feature.BULK_CALLS, Feature.THIN_LINKS, Feature.FAULTY_CLIENTS)
                        .reduced(Reduction.NONE))
                .reach(Situation.RESERVATION_HELD, Situation.REPEAT_AFTER_PROBE, Situation.PROPOSALS_FILL_WINDOW);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void largeResultsOnThinLinksAreFetchedInParts(Protocol protocol) {
        Seeds.of(only(protocol, Feature.LARGE_RESULTS, Feature.THIN_LINKS, Feature.ARBITRARY_HEURISTICS)
                        .reduced(Reduction.NONE))
                .reach(Situation.ANSWER_IN_PARTS, Situation.SLOT_AWAITED);
    }
}
