package dev.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.GenerationMode;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.RandomDistribution;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;
import net.jqwik.api.statistics.Statistics;

/**
 * Every invariant holds in every run. A failure prints the run, its seed, and the command that repeats it; a smaller
 * seed is not a smaller run, so jqwik need not look for one: {@code simulate --shrink} does.
 */
final class SimulationPropertiesTest {
    @Provide
    Arbitrary<Long> firstSeeds() {
        return Arbitraries.longs().between(0, 11);
    }

    @Provide
    Arbitrary<Long> smallSeeds() {
        return Arbitraries.longs().between(3, 29);
    }

    /** Far from the seeds of the campaign. Each property draws the same ones every time, so it cannot fail by chance. */
    @Provide
    Arbitrary<Long> largeSeeds() {
        return Arbitraries.longs().between(1L << 32, 1L << 52).withDistribution(RandomDistribution.uniform());
    }

    @Property(generation = GenerationMode.EXHAUSTIVE, shrinking = ShrinkingMode.OFF)
    void everyInvariantHolds(@ForAll("firstSeeds") long seed) {
        holdsAndIsDecided(Simulation.ofRegisters().mild(), seed);
    }

    private static void holdsAndIsDecided(Simulation simulation, long seed) {
        SimulationResult result = simulation.run(seed).requireHolds();

        assertThat(result.coverage().of("invocation completes: OK")).isPositive();
        assertThat(result.undecided()).isEmpty();
    }

    @Property(generation = GenerationMode.EXHAUSTIVE, shrinking = ShrinkingMode.OFF)
    @Tag("long")
    void everyInvariantHoldsForSmallSeeds(@ForAll("smallSeeds") long seed) {
        holdsAndIsDecided(Simulation.ofRegisters(), seed);
    }

    /** Once in some thousand runs a history is too tangled to decide within the budget: that breaks no invariant. */
    @Property(tries = 40, edgeCases = EdgeCasesMode.NONE, shrinking = ShrinkingMode.OFF, seed = "1")
    @Tag("long")
    void everyInvariantHoldsForLargeSeeds(@ForAll("largeSeeds") long seed) {
        SimulationResult result = Simulation.ofRegisters().run(seed).requireHolds();

        Statistics.collect(result.undecided().isEmpty());
        Statistics.coverage(decided -> decided.check(true).percentage(share -> share > 75));
    }

    @Property(tries = 5, edgeCases = EdgeCasesMode.NONE, shrinking = ShrinkingMode.OFF, seed = "1")
    @Tag("long")
    void largeSeedsGiveTheSameRunEachTime(@ForAll("largeSeeds") long seed) {
        aSeedGivesTheSameRunEachTime(seed);
    }

    @Property(tries = 2, edgeCases = EdgeCasesMode.NONE, shrinking = ShrinkingMode.OFF, seed = "2")
    void aSeedGivesTheSameRunEachTime(@ForAll("smallSeeds") long seed) {
        SimulationResult first = Simulation.ofRegisters().run(seed);
        SimulationResult second = Simulation.ofRegisters().run(seed);

        assertThat(second.digest()).isEqualTo(first.digest());
        assertThat(second.events()).isEqualTo(first.events());
        assertThat(second.coverage().counts()).isEqualTo(first.coverage().counts());
    }
}
