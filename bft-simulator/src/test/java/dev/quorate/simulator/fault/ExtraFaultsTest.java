package dev.quorate.simulator.fault;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.SimService;
import dev.quorate.simulator.Simulation;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the plans with extra faults are like. No run is needed for that. */
final class ExtraFaultsTest {
    private static final int SEEDS = 500;

    /** The limits that no protocol reads, each with the reason. */
    private static final Map<Limit, String> CONSTANT = Map.of(
            Limit.MAX_FRAME_BYTES,
            "only the transport cuts messages into pieces, and it is not simulated",
            Limit.MAX_PAGE_ENTRIES,
            "only a service reads it",
            Limit.QUOTA_MIB,
            "only a service reads it",
            Limit.KEYED_CALL_SECONDS,
            "only a service reads it");

    private static List<RunPlan> plans(Simulation simulation) {
        return LongStream.range(0, SEEDS).mapToObj(simulation::plan).toList();
    }

    private static List<RunPlan> plans(Protocol protocol) {
        return plans(Simulation.ofRegisters().protocol(protocol));
    }

    @ParameterizedTest
    @EnumSource
    void everyLimitVariesOrIsListed(Protocol protocol) {
        List<RunPlan> plans = plans(protocol);

        assertThat(Stream.of(Limit.values())
                        .filter(limit -> plans.stream()
                                        .map(plan -> plan.limits().get(limit))
                                        .distinct()
                                        .count()
                                == 1))
                .containsExactlyInAnyOrderElementsOf(CONSTANT.keySet());
    }

    @ParameterizedTest
    @EnumSource
    void whatNeverHealsOrDivergesCountsAmongTheF(Protocol protocol) {
        for (RunPlan plan : plans(protocol)) {
            Set<Peer> counted = new HashSet<>();
            plan.faulty().forEach(replica -> counted.add(new Peer.OfReplica(replica.id())));
            for (Fault fault : plan.faults()) {
                if (fault.kind().loses()
                        || fault.kind() == Fault.Kind.DIVERGENCE
                        || fault.kind() == Fault.Kind.DAMAGED_MAP) {
                    assertThat(counted).containsAll(fault.group());
                } else if (fault.impairsForEver()) {
                    assertThat(fault.group()).containsAnyElementsOf(counted);
                }
            }
            IntStream.range(0, plan.replicas())
                    .mapToObj(i -> new Peer.OfReplica(new ReplicaId(i)))
                    .filter(plan::hasWrongClock)
                    .forEach(counted::add);
            assertThat(counted).hasSizeLessThanOrEqualTo(protocol.maxFaulty(plan.replicas()));
        }
    }

    @Test
    void someUsigsAreSlowForAWhileAndSomeForEver() {
        assertThat(plans(Protocol.MINBFT).stream()
                        .flatMap(plan -> plan.faults().stream())
                        .filter(fault -> fault.kind() == Fault.Kind.SLOW_USIG)
                        .map(Fault::heals))
                .contains(true, false);
    }

    @Test
    void everyMomentTriggersAFaultInSomePlan() {
        assertThat(plans(Protocol.MINBFT).stream()
                        .flatMap(plan -> plan.faults().stream())
                        .flatMap(fault -> fault.trigger().stream())
                        .map(Trigger::moment))
                .contains(Trigger.Moment.values());
    }

    @Test
    void extraFaultsOnlyAddToTheFaultsOfASeed() {
        for (long seed = 0; seed < SEEDS; seed++) {
            List<Fault> mild = Simulation.ofRegisters().mild().plan(seed).faults();
            RunPlan plan = Simulation.ofRegisters().plan(seed);
            List<Fault> all = plan.faults();

            if (!plan.hasStrategies()) { // Those replace the faulty replicas, and their faults.
                assertThat(all.subList(0, mild.size())).isEqualTo(mild);
            }
            assertThat(all).allMatch(fault -> all.get(fault.index()).equals(fault));
        }
    }

    @Test
    void aUsersServiceKeepsItsBehaviorAndTheLimitsOfItsResults() {
        for (RunPlan plan : plans(Simulation.of(SimService::new, SimService::randomOperation))) {
            assertThat(plan.service()).isEqualTo(ServicePlan.PLAIN);
            assertThat(plan.limits().changed())
                    .doesNotContainKeys(Limit.MAX_RESULT_BYTES, Limit.KEPT_RESULT_BYTES, Limit.MAX_PREDICTION_BYTES);
        }
    }
}
