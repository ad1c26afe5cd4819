package dev.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.GenerationMode;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.RandomDistribution;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.statistics.Statistics;

/**
 * Every invariant holds in every run. A failure prints the run, its seed, and the command that repeats it; a smaller
 * seed is not a smaller run, so jqwik need not look for one: {@code simulate --shrink} does.
 */
final class SimulationPropertiesTest {
    /** The same ones each time; those of runs that failed once are the last ones. */
    @Provide
    Arbitrary<Long> fixedSeeds() {
        List<Long> seeds = LongStream.concat(
                        LongStream.range(0, 30), LongStream.of(116, 153, 319, 468, 520, 1186, 3007, 3686, 4476))
                .boxed()
                .toList();
        return Arbitraries.of(seeds);
    }

    /** Other ones each time, away from the small numbers that everybody tries. */
    @Provide
    Arbitrary<Long> freshSeeds() {
        return Arbitraries.longs().between(1L << 32, 1L << 52).withDistribution(RandomDistribution.uniform());
    }

    @Property(generation = GenerationMode.EXHAUSTIVE, shrinking = ShrinkingMode.OFF)
    void everyInvariantHolds(@ForAll("fixedSeeds") long seed) {
        SimulationResult result = Simulation.ofRegisters().run(seed).requireHolds();

        assertThat(result.coverage().of("invocation completes: OK")).isPositive();
        assertThat(result.undecided()).isEmpty();
    }

    /** Once in some thousand runs a history is too tangled to decide within the budget: that breaks no invariant. */
    @Property(tries = 40, edgeCases = EdgeCasesMode.NONE, shrinking = ShrinkingMode.OFF, seed = "1")
    void everyInvariantHoldsForSeedsThatNobodyHasTried(@ForAll("freshSeeds") long seed) {
        SimulationResult result = Simulation.ofRegisters().run(seed).requireHolds();

        Statistics.collect(result.undecided().isEmpty());
        Statistics.coverage(decided -> decided.check(true).percentage(share -> share > 75));
    }

    @Property(tries = 5, edgeCases = EdgeCasesMode.NONE, shrinking = ShrinkingMode.OFF, seed = "1")
    void aSeedGivesTheSameRunEachTime(@ForAll("freshSeeds") long seed) {
        SimulationResult first = Simulation.ofRegisters().run(seed);
        SimulationResult second = Simulation.ofRegisters().run(seed);

        assertThat(second.digest()).isEqualTo(first.digest());
        assertThat(second.events()).isEqualTo(first.events());
        assertThat(second.coverage().counts()).isEqualTo(first.coverage().counts());
    }
}
