package dev.quorate.simulator.steady;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class GoalTest {
    private static final Measurement HEALTHY = run(Map.of(), 10.0, 10.0);

    private static Measurement run(Map<Figure, Double> others, Double... rates) {
        Map<Figure, Double> figures = new EnumMap<>(Map.of(Figure.FAILED, 0.0, Figure.VIEWS, 0.0));
        figures.put(Figure.RATE, Stream.of(rates).mapToDouble(rate -> rate).sum());
        figures.putAll(others);
        return new Measurement("", figures, List.of(rates));
    }

    private static boolean meets(Goal goal, Measurement run, Measurement control) {
        return goal.isMet().test(run.against(control));
    }

    @Test
    void eachClientHasToKeepItsShareOfTheRate() {
        assertThat(meets(Goal.keeps(60), run(Map.of(), 6.0, 6.0), HEALTHY)).isTrue();
        assertThat(meets(Goal.keeps(60), run(Map.of(), 20.0, 5.95), HEALTHY)).isFalse();
    }

    @Test
    void moreClientsAreComparedByTheirSum() {
        assertThat(meets(Goal.keeps(75), run(Map.of(), 5.0, 5.0, 5.0), HEALTHY)).isTrue();
        assertThat(meets(Goal.keeps(75), run(Map.of(), 5.0, 5.0, 4.95), HEALTHY))
                .isFalse();
    }

    @Test
    void aFailedCallMissesEveryGoal() {
        assertThat(meets(Goal.NO_FAILURE, run(Map.of(Figure.FAILED, 1.0), 10.0, 10.0), HEALTHY))
                .isFalse();
    }

    @Test
    void runsWithoutResultsShowNothing() {
        assertThat(meets(Goal.NO_VIEW_CHANGE, run(Map.of(), 0.0, 0.0), HEALTHY)).isFalse();
        assertThat(meets(Goal.keeps(60), HEALTHY, run(Map.of(), 0.0, 0.0))).isFalse();
    }

    @Test
    void aFigureThatWasNotMeasuredMissesItsGoal() {
        assertThat(meets(Figure.ACTS.atLeast(1), HEALTHY, HEALTHY)).isFalse();
        assertThat(meets(Goal.waitsAtMost(1), HEALTHY, HEALTHY)).isFalse();
    }

    @Test
    void viewChangesAndWaitsCountWhereTheGoalNamesThem() {
        Measurement run = run(Map.of(Figure.VIEWS, 1.0, Figure.LONGEST_WAIT, 1_501.0), 10.0, 10.0);

        assertThat(meets(Goal.keeps(100), run, HEALTHY)).isTrue();
        assertThat(meets(Goal.NO_VIEW_CHANGE, run, HEALTHY)).isFalse();
        assertThat(meets(Goal.waitsAtMost(1_500), run, HEALTHY)).isFalse();
    }
}
