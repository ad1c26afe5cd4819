package dev.quorate.core.smr.policy.pacing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.smr.Readings;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CatchUpPauseTest {
    private static final SequenceNumber EXECUTED = new SequenceNumber(100);

    private final Pipeline pipeline = new Pipeline(8, Duration.ofSeconds(1), false);
    private final Readings readings = new Readings(Limits.defaults());
    private CatchUpPause catchUpPause = new CatchUpPause(Limits.defaults(), pipeline, readings);

    private void pass(int ticks) {
        IntStream.range(0, ticks).forEach(tick -> tickAt(EXECUTED));
    }

    private void tickAt(SequenceNumber executed) {
        readings.onTick();
        catchUpPause.onTick(executed);
    }

    private void reportLagOnFullWindow() {
        pipeline.onProposed(EXECUTED.plus(1), 0, 50_000, Long.MAX_VALUE);
        pipeline.onProposed(EXECUTED.plus(2), 0, 50_000, Long.MAX_VALUE);
        catchUpPause.onPeerExecuted(SequenceNumber.ZERO);
    }

    @Test
    void aReportFromJustBeforeAMarkerCausesNoPause() {
        tickAt(SequenceNumber.ZERO);
        pass(2);
        reportLagOnFullWindow();

        assertThat(catchUpPause.isRunning()).isFalse();
    }

    @Test
    void thePauseBeginsWhenNoProposalIsOpen() {
        pass(1);
        reportLagOnFullWindow();
        pass(5);
        pipeline.startOver();
        pass(2);
        assertThat(catchUpPause.isRunning()).isTrue();

        pass(1);
        assertThat(catchUpPause.isRunning()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {50, 1_000})
    void aBackupThatAlwaysClaimsToLagTakesAThirdOfTheTime(int viewTimeoutMillis) {
        catchUpPause =
                new CatchUpPause(Limits.defaults().with(Limit.VIEW_TIMEOUT, viewTimeoutMillis), pipeline, readings);
        int paused = 0;
        for (int tick = 0; tick < 90; tick++) {
            pass(1);
            reportLagOnFullWindow();
            pipeline.startOver();
            paused += catchUpPause.isRunning() ? 1 : 0;
        }

        assertThat(paused).isEqualTo(30);
    }

    @Test
    void anOutageDuringAPauseDoesNotPutOffTheNextForLong() {
        pass(1);
        reportLagOnFullWindow();
        pass(10_000);
        pipeline.startOver();
        pass(110);
        assertThat(catchUpPause.isRunning()).isFalse();

        reportLagOnFullWindow();
        assertThat(catchUpPause.isRunning()).isTrue();
    }
}
