package dev.quorate.core.smr;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Unsigned;
import dev.quorate.core.message.ProposedValues;
import dev.quorate.crypto.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReadingsTest {
    private static ProposedValues at(long millis) {
        return new ProposedValues(millis, Unsigned.ROOT.toBytes(), Bytes.EMPTY);
    }

    @Test
    void p10ATimeMayDifferFromTheClockByTheSkewAndNoMore() {
        Readings readings = new Readings(Limits.defaults().with(Limit.MAX_CLOCK_SKEW, 10));

        readings.onClock(100);

        assertThat(readings.wallClockMillis()).isEqualTo(100);
        assertThat(List.of(readings.isInFuture(at(111)), readings.isLongPast(at(89))))
                .containsOnly(true);
        assertThat(List.of(readings.isInFuture(at(110)), readings.isLongPast(at(90))))
                .containsOnly(false);
    }
}
