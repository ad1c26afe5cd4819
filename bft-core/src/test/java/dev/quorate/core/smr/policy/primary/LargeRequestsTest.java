package dev.quorate.core.smr.policy.primary;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A primary of four replicas orders at least 33,333 bytes in a status interval. The view timeout is ten intervals. */
class LargeRequestsTest {
    private final LargeRequests large = new LargeRequests(Limits.defaults(), 4);

    @ParameterizedTest
    @CsvSource({"199997, 0", "199998, 3", "900000, 66", "800000, 57", "2000000000, 66"})
    void theTimeForACallDependsOnlyOnItsOwnSizeAndEndsBeforeItsTimeout(long bytes, long ticks) {
        assertThat(large.ticksForCall(bytes)).isEqualTo(ticks);

        large.onOrdered(100_000_000);

        assertThat(large.ticksForCall(bytes)).isEqualTo(ticks);
    }

    @ParameterizedTest
    @CsvSource({"1, 25", "2, 15", "8, 0"})
    void aThroughputThatSeveralRequestsShowShortensTheSilence(int requests, long ticks) {
        IntStream.range(0, requests).forEach(request -> large.onOrdered(1_000_000));

        assertThat(large.silentTicks()).isEqualTo(ticks);
    }

    @Test
    void aLongClientTimeoutExcusesNoLongerSilence() {
        LargeRequests patient = new LargeRequests(Limits.defaults().with(Limit.CLIENT_TIMEOUT, 3_600_000), 31);
        patient.onAnnounced(1_000_000);
        assertThat(patient.silentTicks()).isEqualTo(50);

        IntStream.range(0, 120).forEach(tick -> patient.onTick());

        assertThat(patient.silentTicks()).isZero();
    }

    @Test
    void theViewTimeoutMayBeShorterThanAStatusInterval() {
        LargeRequests hasty = new LargeRequests(Limits.defaults().with(Limit.VIEW_TIMEOUT, 50), 4);
        hasty.onOrdered(100);

        assertThat(hasty.ticksForCall(100)).isZero();
        assertThat(hasty.silentTicks()).isZero();
    }
}
