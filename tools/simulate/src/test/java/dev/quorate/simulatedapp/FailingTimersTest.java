package dev.quorate.simulatedapp;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class FailingTimersTest {
    private final FailingTimers failing = new FailingTimers();

    @Test
    void withoutAFailureNoBatchIsExplained() {
        assertThat(failing.retryAt(Instant.MAX)).isFalse();
    }

    @Test
    void aTimerExplainsOneBatchForEachDelay() {
        failing.onFirstFailure(Instant.EPOCH);

        assertThat(LongStream.range(0, 2_300)
                        .filter(second -> failing.retryAt(Instant.ofEpochSecond(second)))
                        .toArray())
                .containsExactly(1, 3, 7, 15, 31, 63, 127, 255, 511, 1_023, 1_623, 2_223);
    }
}
