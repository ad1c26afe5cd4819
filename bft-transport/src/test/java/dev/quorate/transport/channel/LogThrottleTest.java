package dev.quorate.transport.channel;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.transport.thread.LogThrottle;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LogThrottleTest {
    private long now = 7;
    private final LogThrottle throttle = new LogThrottle(() -> now);
    private final List<String> lines = new ArrayList<>();

    private void logEachSecond(long seconds) {
        for (long second = 0; second < seconds; second++) {
            throttle.log(lines::add);
            now += TimeUnit.SECONDS.toNanos(1);
        }
    }

    @Test
    void aLastingConditionIsLoggedEverMoreRarely() {
        logEachSecond(10);
        assertThat(lines).hasSize(5).containsOnly("");
        logEachSecond(60);
        assertThat(lines).hasSize(7).last().isEqualTo(" (19 similar lines were not logged)");
        lines.clear();
        logEachSecond(24 * 60 * 60);
        assertThat(lines).hasSizeBetween(140, 150);
    }

    @Test
    void afterAMinuteOfQuietLinesComeAtOnceAgain() {
        logEachSecond(10);
        now += TimeUnit.MINUTES.toNanos(1);
        lines.clear();
        logEachSecond(10);
        assertThat(lines).hasSize(5);
    }
}
