package dev.quorate.core.client.order;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.client.ClientSteps;
import dev.quorate.core.message.Complaint;
import org.junit.jupiter.api.Test;

/** Which calls make a primary's figure, and how long that counts. */
class PrimaryTimesTest {
    private final ClusterConfig config = ClientSteps.ofFourReplicas().cluster().config();
    private final PrimaryTimes times = new PrimaryTimes();

    PrimaryTimesTest() {
        times.configure(config);
        for (int review = 0; review < 4; review++) {
            times.onCall(new ReplicaId(0), 7, 0);
            times.onReview();
        }
    }

    @Test
    void aReviewWithoutCallsDoesNotCount() {
        times.onReview();

        assertThat(times.latest()).isEqualTo(7);
    }

    @Test
    void aMeasurementExpiresOneTrialPeriodAfterItsPrimaryWasReplaced() {
        times.onCall(new ReplicaId(1), 9, 100);
        long end = 100 + Complaint.trialPeriod(config).toNanos();

        assertThat(times.best(end)).isEqualTo(7);
        assertThat(times.best(end + 1)).isZero();
    }
}
