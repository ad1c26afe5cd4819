package dev.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Protocol;
import dev.quorate.simulator.situation.Situation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Ordinary seeds that reach cross-checks, budgets, cut links, and a removal while away. */
final class DriverRunsTest {
    @ParameterizedTest
    @CsvSource({
        "MINBFT, false, 45, DECLARATIONS_NAMED SPLIT_NAMED",
        "PBFT, false, 1698, MISMATCHED_PEER_IGNORED FALSE_CHECKSUMS",
        "MINBFT, false, 31, USIG_BUDGET_SPENT",
        "PBFT, false, 104, CALL_OVER_BUDGET WRAPPED_MAP_RESTORED",
        "PBFT, false, 156, ONLY_ONE_HEARS_ALL",
        "PBFT, true, 110, REMOVED_WHILE_AWAY",
        "PBFT, true, 53, TIMER_BEFORE_CALL TIMER_IN_PULSE RECEIPT RECEIPT_FOLLOWS_KEYS",
        "MINBFT, true, 100, TIMER_BEFORE_CALL TIMER_IN_PULSE RECEIPT RECEIPT_FOLLOWS_KEYS"
    })
    void aSeedHoldsAndReachesItsSituations(Protocol protocol, boolean changes, long seed, String situations) {
        Simulation simulation = Simulation.ofRegisters().protocol(protocol);

        SimulationResult result =
                (changes ? simulation.manyChanges() : simulation).run(seed).requireHolds();

        for (String name : situations.split(" ", -1)) {
            assertThat(result.coverage().of(Situation.valueOf(name).description()))
                    .as("%s. If the seed has lost it, take one that reaches it", name)
                    .isPositive();
        }
    }

    /** These seeds draw a one-way link, long pauses of up to <i>f</i> replicas, and flapping links. */
    @ParameterizedTest
    @ValueSource(longs = {2, 9, 24})
    @Tag("long")
    void aSingleReplicaRuns(long seed) {
        Simulation.ofRegisters().replicas(1).run(seed).requireHolds();
    }
}
