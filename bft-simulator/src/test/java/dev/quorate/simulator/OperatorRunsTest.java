package dev.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Protocol;
import dev.quorate.simulator.situation.Situation;
import java.util.EnumSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs in which a call halts or splits the replicas. */
final class OperatorRunsTest {
    @ParameterizedTest
    @CsvSource({"MINBFT, 83, KEYED_CALL_REFUSED", "PBFT, 1267, RESULTS_GIVEN_UP"})
    void anOrdinarySeedRecovers(Protocol protocol, long seed, Situation situation) {
        SimulationResult run =
                Simulation.ofRegisters().protocol(protocol).run(seed).requireHolds();

        assertThat(run.coverage().of(situation, protocol)).isPositive();
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @Tag("long")
    void allRemediesHoldAndRepeatExactly(Protocol protocol) {
        Simulation simulation =
                Simulation.ofRegisters().protocol(protocol).withOperators().atNewestLevel();
        Coverage all = new Coverage();

        for (long seed = 0; seed < 25; seed++) {
            SimulationResult run = simulation.run(seed).requireHolds();
            all.add(run.coverage());
            if (seed < 5) {
                assertThat(simulation.run(seed).digest()).as("seed %s", seed).isEqualTo(run.digest());
            }
        }

        assertThat(EnumSet.range(Situation.CALL_HALTS, Situation.CLUSTER_RESTORED))
                .allMatch(situation -> all.of(situation, protocol) > 0);
    }
}
