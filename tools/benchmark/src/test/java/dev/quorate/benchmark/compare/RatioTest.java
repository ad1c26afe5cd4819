package dev.quorate.benchmark.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RatioTest {
    private static Ratio ratio(List<Double> ours, List<Double> theirs) {
        return Ratio.of(ours, theirs, Double::doubleValue);
    }

    @Test
    void theErrorIsStudentsInterval() {
        // A standard deviation of 0.1, and t = 4.303 for two degrees of freedom.
        assertThat(ratio(List.of(10.0, 11.0, 12.0), List.of(10.0, 10.0, 10.0)).show(3))
                .isEqualTo("1.100 +- 0.248");
    }

    @Test
    void noiseThatScalesBothSidesCancelsOut() {
        assertThat(ratio(List.of(11.0, 55.0, 22.0), List.of(10.0, 50.0, 20.0)).show(3))
                .isEqualTo("1.100 +- 0.000");
    }

    @Test
    void twoRoundsHaveNoError() {
        assertThat(ratio(List.of(1.0, 1.0), List.of(1.0, 1.0)).show(2)).isEqualTo("1.00 +- ?");
    }

    @ParameterizedTest
    @CsvSource({"7, 1", "25, 1", "80, 8"})
    void theIntervalCoversTheTruthIn95Of100RunsEvenIfNoiseLastsSeveralRounds(int rounds, int noiseRounds) {
        Random random = new Random(1);
        int covered = 0;
        for (int run = 0; run < 500; run++) {
            List<Double> ours = new ArrayList<>();
            List<Double> theirs = new ArrayList<>();
            while (ours.size() < rounds) {
                double slowness = random.nextDouble(1, 2);
                ours.addAll(Collections.nCopies(noiseRounds, slowness * (1.1 + random.nextGaussian() / 10)));
                theirs.addAll(Collections.nCopies(noiseRounds, slowness * (1 + random.nextGaussian() / 10)));
            }
            Ratio ratio = ratio(ours, theirs);
            covered += Math.abs(ratio.value() - 1.1) <= ratio.error() ? 1 : 0;
        }
        assertThat(covered / 500.0).isBetween(0.92, 0.98);
    }

    @ParameterizedTest
    @CsvSource({
        "1.02, 0.02, PASS",
        "0.5, 0.3, PASS",
        "1.0, 0.06, UNDECIDED",
        "1.1, 0.06, UNDECIDED",
        "1.1, 0.04, COSTLIER",
        "1.0, NaN, UNDECIDED",
        "0, 0, UNDECIDED"
    })
    void aVerdictNeedsTheWholeIntervalOnOneSideOfTheLimit(double value, double error, Verdict expected) {
        assertThat(Verdict.of(new Ratio(value, error), 5)).isEqualTo(expected);
    }
}
