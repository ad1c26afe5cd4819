package dev.quorate.simulatedapp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Protocol;
import dev.quorate.simulator.Reduction;
import dev.quorate.simulator.Simulation;
import dev.quorate.simulator.SimulationResult;
import dev.quorate.simulator.fault.Feature;
import dev.quorate.simulator.observation.Situation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Execution(ExecutionMode.SAME_THREAD)
class ShopTest {
    private static Simulation simulation(Protocol protocol) {
        return Simulation.ofApplication(new Shop()).protocol(protocol);
    }

    /** Its processes have threads of their own. */
    @Test
    void aSeedRepeatsExactly() {
        Simulation simulation = simulation(Protocol.MINBFT)
                .replicas(3)
                .mild()
                .reduced(Reduction.NONE.withClients(1).withByzantineClients(0).withOperations(1));
        // On fast links, the processes make so many calls that the run takes long.
        long seed = LongStream.range(0, 50)
                .boxed()
                .max(Comparator.comparingLong(
                        each -> simulation.plan(each).conditions().minDelayNanos()))
                .orElseThrow();

        SimulationResult first = simulation.run(seed);

        first.requireHolds();
        assertThat(first.coverage().of("invocation completes: OK")).isGreaterThan(20);
        assertThat(simulation.run(seed).digest()).isEqualTo(first.digest());
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void seedsHold(Protocol protocol) {
        simulation(protocol).requireHolds(10);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void entriesAndTimersOutlastANewServiceVersion(Protocol protocol) {
        reach(
                protocol,
                List.of(Feature.MAP, Feature.CHANGES, Feature.UPGRADES),
                Situation.RELEASES_MIXED,
                Situation.OLD_VALUE_READ,
                Situation.INDEX_FILLED,
                Situation.TIMER_OUTLASTS_VERSION);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void entriesAndTimersOutlastARecovery(Protocol protocol) {
        reach(
                protocol,
                List.of(Feature.MAP, Feature.OPERATORS),
                Situation.CALL_HALTS,
                Situation.TIMER_OUTLASTS_RECOVERY);
    }

    private static void reach(Protocol protocol, List<Feature> features, Situation... situations) {
        Simulation simulation =
                simulation(protocol).replicas(4).without(Feature.values()).with(features.toArray(Feature[]::new));
        List<Situation> missed = new ArrayList<>(List.of(situations));
        for (int seed = 0; seed < 20 && !missed.isEmpty(); seed++) {
            SimulationResult run = simulation.run(seed).requireHolds();
            missed.removeIf(situation -> run.coverage().ofMark(situation) > 0);
        }
        assertThat(missed).isEmpty();
    }
}
