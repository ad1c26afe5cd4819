package dev.quorate.simulator.fault;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.Versions;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.Simulation;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.workload.SimService;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What every plan has to be like, so that a run may demand what it demands. */
final class SwarmTest {
    private static final int SEEDS = 500;

    /** The limits that no protocol reads, each with the reason. */
    private static final Map<Limit, String> CONSTANT = Map.of(
            Limit.MAX_FRAME_BYTES,
            "only the transport cuts messages into pieces, and it is not simulated",
            Limit.MAX_PAGE_ENTRIES,
            "only a service reads it",
            Limit.QUOTA_MIB,
            "only a service reads it");

    private static RunPlan plan(long seed) {
        return plan(Protocol.PBFT, seed);
    }

    private static RunPlan plan(Protocol protocol, long seed) {
        return Simulation.ofRegisters().protocol(protocol).plan(seed);
    }

    private static List<Peer> thatMayForget(RunPlan plan) {
        return plan.faulty().stream()
                .filter(replica -> replica.nature().forgets() || replica.kinds().contains(ByzantineKind.USES_OLD_USIG))
                .map(replica -> (Peer) new Peer.OfReplica(replica.id()))
                .toList();
    }

    @Property(seed = "1")
    void onlyReplicasThatCountAmongTheFaultyForget(@ForAll Protocol protocol, @ForAll long seed) {
        RunPlan plan = plan(protocol, seed);

        assertThat(plan.faulty()).hasSizeLessThanOrEqualTo(protocol.maxFaulty(plan.replicas()));
        for (Fault fault : plan.faults()) {
            if (fault.kind().loses()) {
                assertThat(thatMayForget(plan)).containsAll(fault.group());
            }
        }
    }

    @Property(seed = "1")
    void clocksOfUpToFReplicasAreWrongAndStayWrongOnlyWhereAReplicaStaysFaulty(
            @ForAll Protocol protocol, @ForAll long seed) {
        RunPlan plan = plan(protocol, seed);

        Set<Peer> healing = new HashSet<>();
        for (Fault fault : plan.faults()) {
            if (fault.kind() == Fault.Kind.WRONG_CLOCK && fault.durationNanos() == Fault.FOR_EVER) {
                assertThat(thatMayForget(plan)).containsAll(fault.group());
            } else if (fault.kind() == Fault.Kind.WRONG_CLOCK) {
                healing.addAll(fault.group());
            }
        }
        healing.removeIf(peer -> peer instanceof Peer.OfClient);
        plan.faulty().forEach(replica -> healing.add(new Peer.OfReplica(replica.id())));
        assertThat(healing).hasSizeLessThanOrEqualTo(protocol.maxFaulty(plan.replicas()));
    }

    @Property(seed = "1")
    void faultsAreNumbered(@ForAll long seed) {
        assertThat(plan(seed).faults().stream().map(Fault::index))
                .containsExactlyElementsOf(
                        IntStream.range(0, plan(seed).faults().size()).boxed().toList());
    }

    @Property(seed = "1")
    void behavioursAreThoseOfTheProtocol(@ForAll Protocol protocol, @ForAll long seed) {
        for (FaultyReplica replica : plan(protocol, seed).faulty()) {
            assertThat(replica.kinds()).doesNotHaveDuplicates().allMatch(kind -> kind.appliesTo(protocol));
        }
    }

    @Property(seed = "1")
    void whoseCounterIsVolatileStops(@ForAll long seed) {
        RunPlan plan = plan(Protocol.MINBFT, seed);

        for (FaultyReplica replica : plan.faulty()) {
            if (replica.nature() == FaultyReplica.Nature.VOLATILE) {
                assertThat(plan.faults())
                        .anyMatch(fault -> fault.kind() == Fault.Kind.CRASH
                                && fault.group().equals(List.of(new Peer.OfReplica(replica.id()))));
            }
        }
    }

    @Test
    void inSomeRunsAllReplicasCrashAtOnceAndInSomeOneAfterTheOther() {
        long atOnce = 0;
        long inTurn = 0;
        for (long seed = 0; seed < 100; seed++) {
            RunPlan plan = plan(seed);
            List<Fault> crashes = plan.faults().stream()
                    .filter(fault -> fault.kind() == Fault.Kind.CRASH)
                    .toList();
            atOnce += crashes.stream()
                    .filter(fault -> fault.group().size() == plan.replicas())
                    .count();
            Set<Peer> alone = crashes.stream()
                    .filter(fault -> fault.group().size() == 1)
                    .map(fault -> fault.group().get(0))
                    .collect(Collectors.toSet());
            inTurn += alone.size() == plan.replicas() ? 1 : 0;
        }
        assertThat(atOnce).isPositive();
        assertThat(inTurn).isPositive();
    }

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
    void aForcedFeatureBringsWhatItNeedsAndDisplacesWhatExcludesIt() {
        assertThat(plans(Simulation.ofRegisters().with(Feature.WRAPPED_MAP).without(Feature.CHANGES)))
                .allSatisfy(plan -> {
                    assertThat(plan.features())
                            .contains(Feature.MAP, Feature.CALL_BUDGETS, Feature.WRAPPED_MAP)
                            .doesNotContain(Feature.OPERATORS, Feature.CHANGES, Feature.UPGRADES);
                    assertThat(plan.versions().has(Versions.Feature.WRAPPED_MAP_BUDGET))
                            .isTrue();
                });
    }

    @Test
    void mildRunsHaveNoAttackers() {
        assertThat(plans(Simulation.ofRegisters().mild())).noneMatch(RunPlan::hasStrategies);
    }

    @ParameterizedTest
    @EnumSource
    void theSmallestClustersHavePlans(Protocol protocol) {
        for (int n = 1; n <= 2; n++) {
            assertThat(plans(Simulation.ofRegisters().protocol(protocol).replicas(n)))
                    .allMatch(plan -> plan.faulty().isEmpty());
        }
    }

    @Test
    void aUsersServiceRunsUnchangedAtTheNewestLevel() {
        for (RunPlan plan : plans(Simulation.of(SimService::new, SimService::randomOperation))) {
            assertThat(plan.versions()).isEqualTo(Versions.newest(0));
            assertThat(plan.service()).isEqualTo(ServicePlan.PLAIN);
            assertThat(plan.limits().changed())
                    .doesNotContainKeys(Limit.MAX_RESULT_BYTES, Limit.KEPT_RESULT_BYTES, Limit.MAX_PREDICTION_BYTES);
        }
    }
}
