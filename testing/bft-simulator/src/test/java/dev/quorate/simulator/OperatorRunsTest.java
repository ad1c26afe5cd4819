package dev.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.fault.Fault;
import dev.quorate.simulator.fault.Feature;
import dev.quorate.simulator.network.LinkConditions;
import dev.quorate.simulator.observation.Situation;
import dev.quorate.testing.FirstCasesInGate;
import java.util.EnumSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs in which a call halts or splits the replicas. */
final class OperatorRunsTest {
    private static final long SECOND = 1_000_000_000;

    @ParameterizedTest
    @CsvSource({"MINBFT, KEYED_CALL_REFUSED", "PBFT, RESULTS_GIVEN_UP"})
    @FirstCasesInGate
    void aClusterRecovers(Protocol protocol, Situation situation) {
        Seeds.of(Seeds.only(protocol, Feature.MAP, Feature.OPERATORS)).reach(situation);
    }

    /** In MinBFT, one correct replica and a liar that signs its root are a quorum. */
    @Test
    @Tag("long")
    void theRemedyHoldsAfterALiarHasEndedTheSplit() {
        Seeds.of(Seeds.only(Protocol.MINBFT, Feature.MAP, Feature.OPERATORS))
                .withLiar(0, ByzantineKind.KEEPS_ALL_STARTS)
                .firstReaching(Situation.SPLIT_ENDED);
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @Tag("long")
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void allRemediesHoldAndRepeatExactly(Protocol protocol) {
        Simulation simulation =
                Simulation.ofRegisters().protocol(protocol).withOperators().without(Feature.PREVIOUS_LEVEL);
        Seeds.of(simulation)
                .maxRuns(100)
                .reach(EnumSet.range(Situation.CALL_HALTS, Situation.CLUSTER_RESTORED)
                        .toArray(Situation[]::new));
        for (long seed = 0; seed < 5; seed++) {
            assertThat(simulation.run(seed).digest())
                    .as("seed %s", seed)
                    .isEqualTo(simulation.run(seed).digest());
        }
    }

    /** The partition ends when the operators step in, so its replica fetches a state over links that still duplicate frames. */
    @Test
    @Tag("long")
    void theNetworksDuplicatesDoNotCountAsRepeats() {
        Seeds.of(Seeds.only(Protocol.MINBFT, Feature.MAP, Feature.OPERATORS))
                .where(plan -> plan.limits().get(Limit.HISTORY_BYTES) == 0
                        && plan.limits().get(Limit.CHECKPOINT_INTERVAL) <= 2)
                .timely(SECOND)
                .edited(draft -> draft.conditions = new LinkConditions(100_000, 400_000, 0, 1, 0, 1, 0))
                .withFaults(new Fault(0, Fault.Kind.PARTITION, SECOND / 10, 10 * SECOND, Seeds.replicas(2), 0))
                .maxRuns(8)
                .runs()
                .forEach(SimulationResult::requireHolds);
    }
}
