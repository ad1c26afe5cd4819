package dev.quorate.core.smr.policy.primary;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.SequenceNumber;
import org.junit.jupiter.api.Test;

/** How a replica measures its own service. A lag is remembered for five status intervals. */
class ServiceLagTest {
    private final ServiceLag lag = new ServiceLag(5);

    private void pass(int ticks, long given, long finished) {
        for (int tick = 0; tick < ticks; tick++) {
            lag.onTick(new SequenceNumber(given), new SequenceNumber(finished));
        }
    }

    @Test
    void aLagIsRoundedUpAndExpires() {
        lag.onGiven(100, true);
        lag.onFinished(120);
        pass(5, 1, 1);
        assertThat(lag.millis().getMax()).isEqualTo(21);
        pass(1, 1, 1);
        assertThat(lag.millis().getCount()).isZero();
    }

    @Test
    void aDroppedBatchAddsNothingToTheLagOfTheNext() {
        lag.onGiven(0, true);
        pass(1, 0, 0);
        lag.onGiven(100, true);
        lag.onFinished(120);
        assertThat(lag.millis().getMax()).isEqualTo(21);
    }

    @Test
    void aReplicaThatGoesBackToAnEarlierStateStopsTimingLaterBatches() {
        pass(3, 6, 5);
        assertThat(lag.ticks()).isEqualTo(2);
        pass(10, 4, 4);
        assertThat(lag.ticks()).isZero();
    }
}
