package dev.quorate.core.map;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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

    /** What is used if each minute has its own load, in quotas a day. */
    private static IntToDoubleFunction under(IntToDoubleFunction load) {
        double[] added = new double[33 * DAY];
        for (int minute = 1; minute < added.length; minute++) {
            added[minute] = added[minute - 1] + load.applyAsDouble(minute) / DAY;
        }
        return minute -> added[minute] - added[Math.max(0, minute - DAY)];
    }

    @ParameterizedTest
    @CsvSource({"0.45, 1.35, 72, 0", "0.7, 1.05, 72, 0", "0.7, 1.4, 24, 0", "0.5, 1.2, 12, 0", "0.7, 1.05, 30, 29"})
    void aGrownLoadIsForetoldUntilTheQuotaIsFull(double before, double after, int grownAtHour, int startedAtHour) {
        IntToDoubleFunction used = under(minute -> minute <= 60 * grownAtHour ? before : after);
        int start = 60 * startedAtHour;
        int full = IntStream.iterate(0, minute -> minute + 1)
                .filter(minute -> used.applyAsDouble(minute) >= 1)
                .findFirst()
                .orElseThrow();

        List<Optional<Duration>> all = forecasts(minute -> used.applyAsDouble(start + minute), KEPT_FOR_A_DAY);

        assertThat(all.subList(0, 60 * grownAtHour - start)).allMatch(Optional::isEmpty);
        assertThat(all.subList(60 * grownAtHour + 30 - start, full - start)).allMatch(Optional::isPresent);
    }

    @ParameterizedTest
    @ValueSource(ints = {725, DAY, 3 * DAY + 5})
    void aLoadThatGrowsOrPausesWithinTheQuotaIsNeverForetold(int at) {
        assertThat(forecasts(under(minute -> minute <= at ? 0.5 : 0.95), KEPT_FOR_A_DAY))
                .allMatch(Optional::isEmpty);
        assertThat(forecasts(under(minute -> minute > at && minute < at + 600 ? 0 : 0.95), KEPT_FOR_A_DAY))
                .allMatch(Optional::isEmpty);
    }

    @Test
    void aLoadThatCreepsUpIsForetoldOnceItWouldFillTheQuota() {
        List<Optional<Duration>> all = forecasts(under(minute -> 0.5 + 0.05 * minute / DAY), KEPT_FOR_A_DAY);

        assertThat(all.subList(0, 10 * DAY)).allMatch(Optional::isEmpty);
        assertThat(all.subList(10 * DAY + 40, 11 * DAY)).allMatch(Optional::isPresent);
    }

    @ParameterizedTest
    @CsvSource({"1.8, false", "2.2, true"})
    void theLoadIsMeasuredAgainstARaisedLimit(double grown, boolean isForetold) {
        IntToDoubleFunction used = under(minute -> minute <= 5 * DAY ? 0.8 : grown);

        assertThat(forecasts(minute -> used.applyAsDouble(minute) / (minute < 3 * DAY ? 1 : 2), KEPT_FOR_A_DAY).stream()
                        .anyMatch(Optional::isPresent))
                .isEqualTo(isForetold);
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
