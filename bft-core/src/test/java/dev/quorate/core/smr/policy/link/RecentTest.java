package dev.quorate.core.smr.policy.link;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecentTest {
    @ParameterizedTest
    @ValueSource(longs = {0, 9, -1_000, Long.MAX_VALUE - 5})
    void aSampleCountsForAtLeastOnePeriodAndLessThanTwo(long start) {
        Recent lowest = Recent.lowest(10);
        lowest.add(1, start);
        for (int time = 1; time <= 10; time++) {
            lowest.add(7, start + time);
        }
        assertThat(lowest.value(start + 10)).hasValue(1);

        lowest.add(7, start + 19);

        assertThat(lowest.value(start + 20)).hasValue(7);
        assertThat(lowest.value(start + 40)).isEmpty();
    }

    @Test
    void aClockThatIsSetBackKeepsNoSampleForLong() {
        Recent highest = Recent.highest(10);
        highest.add(3, 1_000);
        highest.add(9, 1_001);
        assertThat(highest.value(1_001)).hasValue(9);

        assertThat(highest.value(0)).isEmpty();
    }

    @Test
    void aLateReadingDoesNotProlongAPeriod() {
        Recent lowest = Recent.lowest(10);
        lowest.add(1, -100);

        assertThat(lowest.value(-81)).hasValue(1);
        assertThat(lowest.value(-80)).isEmpty();
    }
}
