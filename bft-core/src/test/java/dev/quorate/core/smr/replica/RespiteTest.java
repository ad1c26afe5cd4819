package dev.quorate.core.smr.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limits;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RespiteTest {
    private final Respite respite = new Respite(Limits.defaults());

    @Test
    void thePauseBeginsWhenNoProposalIsOpen() {
        respite.beginIfDue();
        IntStream.range(0, 7).forEach(tick -> respite.onTick(tick < 5));
        assertThat(respite.isRunning()).isTrue();

        respite.onTick(false);
        assertThat(respite.isRunning()).isFalse();
    }

    @Test
    void aBackupThatAlwaysClaimsToLagTakesAThirdOfTheTime() {
        int paused = 0;
        for (int tick = 0; tick < 90; tick++) {
            respite.beginIfDue();
            paused += respite.isRunning() ? 1 : 0;
            respite.onTick(false);
        }

        assertThat(paused).isEqualTo(30);
    }

    @Test
    void anOutageDuringAPauseDoesNotPutOffTheNextForLong() {
        respite.beginIfDue();
        IntStream.range(0, 10_110).forEach(tick -> respite.onTick(tick < 10_000));
        assertThat(respite.isRunning()).isFalse();

        respite.beginIfDue();
        assertThat(respite.isRunning()).isTrue();
    }
}
