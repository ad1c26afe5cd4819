package dev.quorate.core.map;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class QuotaForecastTest {
    private static final int DAY = 24 * 60;
    private static final Optional<Duration> KEPT_FOR_A_DAY = Optional.of(Duration.ofDays(1));

    /** The forecast after each minute of a month. */
    private static List<Optional<Duration>> forecasts(IntToDoubleFunction usedAtMinute, Optional<Duration> retention) {
        QuotaForecast forecast = new QuotaForecast(Instant.EPOCH, usedAtMinute.applyAsDouble(0));
        return IntStream.range(0, 31 * DAY)
                .mapToObj(minute -> {
                    forecast.add(Instant.ofEpochSecond(60L * minute), usedAtMinute.applyAsDouble(minute), retention);
                    return forecast.untilFull();
                })
                .toList();
    }

    /** A steady load that would use so many quotas once its entries expire as fast as they come. */
    private static IntToDoubleFunction levellingAt(double quotas) {
        return minute -> Math.min(1, quotas * Math.min(minute, DAY) / DAY);
    }

    @Test
    void aSteadyLoadThatWillBeRefusedIsForetoldAfterHalfAnHour() {
        assertThat(forecasts(levellingAt(6), KEPT_FOR_A_DAY).get(30).orElseThrow())
                .isCloseTo(Duration.ofMinutes(4 * 60 - 30), Duration.ofSeconds(1));
        assertThat(forecasts(levellingAt(1.05), KEPT_FOR_A_DAY).subList(30, 22 * 60))
                .allMatch(Optional::isPresent);
    }

    @Test
    void aLoadThatLevelsOffBelowTheQuotaIsNeverForetold() {
        assertThat(forecasts(levellingAt(0.95), KEPT_FOR_A_DAY)).allMatch(Optional::isEmpty);
        assertThat(forecasts(minute -> levellingAt(0.75).applyAsDouble(minute + DAY / 2), KEPT_FOR_A_DAY))
                .as("after a restart")
                .allMatch(Optional::isEmpty);
    }

    @Test
    void aBurstForetellsNothing() {
        assertThat(forecasts(minute -> minute * 1e-9 + Math.min(minute, 15) / 50.0, Optional.empty()))
                .allMatch(Optional::isEmpty);
    }

    @Test
    void withoutExpiryItLooksThreeMonthsAhead() {
        List<Optional<Duration>> all = forecasts(minute -> minute / (100.0 * DAY), Optional.empty());

        assertThat(all.get(9 * DAY)).isEmpty();
        assertThat(all.subList(11 * DAY, all.size())).allMatch(Optional::isPresent);
    }
}
