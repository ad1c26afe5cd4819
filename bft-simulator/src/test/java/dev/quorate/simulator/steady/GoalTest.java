package dev.quorate.simulator.steady;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class GoalTest {
    private static final Measurement HEALTHY = new Measurement(10, List.of(100L, 100L), 0, 10, 0);

    private static Measurement twiceAsLong(Long... calls) {
        return new Measurement(20, List.of(calls), 0, 10, 0);
    }

    @Test
    void eachClientHasToKeepItsShareOfTheRate() {
        assertThat(Goal.keeps(60).isMet(twiceAsLong(120L, 120L), HEALTHY)).isTrue();
        assertThat(Goal.keeps(60).isMet(twiceAsLong(400L, 119L), HEALTHY)).isFalse();
    }

    @Test
    void moreClientsAreComparedByTheirSum() {
        assertThat(Goal.keeps(75).isMet(twiceAsLong(100L, 100L, 100L), HEALTHY)).isTrue();
        assertThat(Goal.keeps(75).isMet(twiceAsLong(100L, 100L, 99L), HEALTHY)).isFalse();
    }

    @Test
    void aFailedCallMissesEveryGoal() {
        assertThat(Goal.NO_FAILURE.isMet(new Measurement(10, HEALTHY.calls(), 1, 10, 0), HEALTHY))
                .isFalse();
    }

    @Test
    void runsWithoutResultsShowNothing() {
        assertThat(Goal.NO_VIEW_CHANGE.isMet(twiceAsLong(0L, 0L), HEALTHY)).isFalse();
        assertThat(Goal.keeps(60).isMet(HEALTHY, twiceAsLong(0L, 0L))).isFalse();
    }

    @Test
    void viewChangesAndWaitsCountWhereTheGoalNamesThem() {
        Measurement run = new Measurement(10, HEALTHY.calls(), 0, 1_501, 1);

        assertThat(Goal.keeps(100).isMet(run, HEALTHY)).isTrue();
        assertThat(Goal.NO_VIEW_CHANGE.isMet(run, HEALTHY)).isFalse();
        assertThat(Goal.waitsAtMost(1_500).isMet(run, HEALTHY)).isFalse();
    }
}
