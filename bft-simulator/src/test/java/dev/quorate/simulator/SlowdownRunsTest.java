package dev.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.simulator.broken.BrokenCores;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.check.Violation;
import dev.quorate.simulator.fault.Fault;
import dev.quorate.simulator.fault.FaultyReplica;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.simulator.fault.SlowdownRuns;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.situation.Situation;
import dev.quorate.testing.FirstCasesInGate;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** That slowdowns are drawn and have their effect, and that {@code replaces-primary} can fail. */
final class SlowdownRunsTest {
    private static final int SEEDS = 2_000;

    private static Simulation on(Protocol protocol) {
        return Simulation.ofRegisters().protocol(protocol).withSlowdowns();
    }

    /** The seeds of the smallest clusters in which the first primary has just these kinds, and one client calls undisturbed. */
    private static LongStream seeds(Protocol protocol, ByzantineKind... kinds) {
        Simulation simulation = on(protocol);
        List<FaultyReplica> wanted =
                List.of(new FaultyReplica(new ReplicaId(0), FaultyReplica.Nature.BYZANTINE, List.of(kinds)));
        return LongStream.range(0, 50 * SEEDS).filter(seed -> {
            RunPlan plan = simulation.plan(seed);
            return plan.faulty().equals(wanted)
                    && plan.replicas() == (protocol == Protocol.PBFT ? 4 : 3)
                    && plan.faultPhaseNanos() == 0
                    && plan.changes().isEmpty()
                    && plan.activeClients() + plan.activeByzantineClients() == 1;
        });
    }

    private static Optional<String> broken(SimulationResult result) {
        return result.violation().map(Violation::invariant);
    }

    @Test
    void ordinarySeedsDrawEverySlowdown() {
        List<RunPlan> plans = LongStream.range(0, SEEDS)
                .mapToObj(Simulation.ofRegisters().protocol(Protocol.MINBFT)::plan)
                .filter(RunPlan::hasSlowdowns)
                .toList();

        assertThat(plans.stream().flatMap(plan -> plan.faulty().stream()).flatMap(replica -> replica.kinds().stream()))
                .containsAll(Stream.of(ByzantineKind.values())
                        .filter(ByzantineKind::isSlowdown)
                        .toList());
        assertThat(plans.stream().flatMap(plan -> plan.faults().stream()).map(Fault::kind))
                .contains(Fault.Kind.STALLED_USIG);
        assertThat(plans.stream().map(RunPlan::activeByzantineClients)).contains(0, 1);
        assertThat(LongStream.range(0, SEEDS).mapToObj(Simulation.ofRegisters().mild()::plan))
                .noneMatch(RunPlan::hasSlowdowns);
    }

    @Test
    @Tag("long")
    void replicasThatKeepAPrimaryWhichOrdersOnlyNullBatchesAreCaught() {
        long seed = seeds(Protocol.MINBFT, ByzantineKind.ORDERS_NULL_BATCHES)
                .findFirst()
                .orElseThrow();
        SimulationResult right = on(Protocol.MINBFT).run(seed).requireHolds();
        SimulationResult wrong = on(Protocol.MINBFT)
                .cores(BrokenCores.ignoringMessages(ReqViewChange.class))
                .run(seed);

        assertThat(right.coverage().of("notice: ClientComplains")).isPositive();
        assertThat(broken(wrong)).contains("replaces-primary");
        assertThat(wrong.replay()).contains("--slowdowns");
    }

    @ParameterizedTest
    @EnumSource(names = {"IGNORES_CLIENTS", "TRICKLES_REQUESTS", "ORDERS_NULL_BATCHES"})
    @Tag("long")
    void aPrimaryIsReplacedForIt(ByzantineKind kind) {
        for (Protocol protocol : Protocol.values()) {
            assertThat(seeds(protocol, kind)
                            .limit(3)
                            .mapToObj(on(protocol)::run)
                            .map(SimulationResult::requireHolds))
                    .anyMatch(result -> result.coverage().of("notice: ClientComplains") > 0
                            && result.coverage().of("notice: ViewEntered") > 0);
        }
    }

    /** Such replicas time only the requests that they could execute next, and a faulty primary decides which those are. */
    @Test
    @Tag("long")
    void replicasThatDoNotHearWaitingClientsAreCaught() {
        Simulation deaf = on(Protocol.PBFT).cores(BrokenCores.deafToWaitingClients());

        assertThat(seeds(Protocol.PBFT, ByzantineKind.FAVOURS_SOME)
                        .limit(100)
                        .mapToObj(deaf::run)
                        .flatMap(result -> broken(result).stream())
                        .findFirst())
                .contains("replaces-primary");
    }

    @Test
    @Tag("long")
    void replicasThatBelieveAnyCertificateInAHandoverAreCaught() {
        Simulation lenient = on(Protocol.MINBFT).cores(BrokenCores.lenientWithHandovers());
        List<ByzantineKind> kinds = List.of(ByzantineKind.REJOINS, ByzantineKind.SPOILS_CERTIFICATES);
        LongStream seeds = LongStream.range(0, 10 * SEEDS)
                .filter(seed -> lenient.plan(seed).faulty().stream()
                        .anyMatch(liar -> liar.kinds().containsAll(kinds)));

        assertThat(seeds.limit(30)
                        .mapToObj(lenient::run)
                        .flatMap(result -> broken(result).stream())
                        .findFirst())
                .contains("makes-valid");
    }

    /** Each of these fails if its rule is taken out: the last one by {@code bounded-store}, the others by {@code keeps-tenure}. */
    @ParameterizedTest(name = "{4}")
    @CsvSource({
        "MINBFT, 881, PADS_BEFORE_VIEW_CHANGE, TENURE_KEPT, a new primary does not name a padded stream",
        "PBFT, 393, REJOINS, TENURE_SPANS_SLOW_END, nobody is blamed for the time of the last state of an epoch",
        "MINBFT, 506, REPLAYS_BEGINS, TENURE_KEPT, an old BEGIN is taken only if a stream waits for it"
    })
    @FirstCasesInGate
    void liarsPlayForTimeInVain(Protocol protocol, long seed, ByzantineKind kind, Situation situation, String rule) {
        SimulationResult result = on(protocol).run(seed);

        assertThat(result.violation()).as(rule).isEmpty();
        assertThat(result.coverage().of("byzantine replica: " + kind)).isPositive();
        assertThat(result.coverage().of(situation.description())).isPositive();
    }

    /** No view but the first can begin. */
    @Test
    void aCorrectPrimaryThatNeverGetsToBeginItsViewIsNoticed() {
        assertThat(broken(on(Protocol.MINBFT)
                        .cores(BrokenCores.ignoringMessages(MinNewView.class))
                        .run(506)))
                .contains("keeps-tenure");
    }

    /** Each of these fails if its rule is taken out. */
    @ParameterizedTest(name = "{2}")
    @CsvSource({
        "MINBFT, 2508, a replica that is behind supports a waiting client",
        "PBFT, 1049, so does one that has executed the request or lacks an earlier one",
        "MINBFT, 1, replayed CHECKPOINTs displace no new ones",
        "MINBFT, 870, a spoiled certificate in a HANDOVER does not become the stable one",
        "MINBFT, 111, a late UI does not silence its replica"
    })
    @Tag("long")
    void regressionSeedsHold(Protocol protocol, long seed, String rule) {
        assertThat(SlowdownRuns.playsForTime(new Seed(seed))).isFalse();
        assertThat(on(protocol).run(seed).violation()).as(rule).isEmpty();
    }
}
