package dev.quorate.core.smr.execution;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limits;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.smr.Window;
import org.junit.jupiter.api.Test;

/** K = 64. The cases that a running cluster reaches only rarely. */
class CheckpointRequestsTest {

    private static CheckpointRequests beginningAt(long begin) {
        SequenceNumber at = new SequenceNumber(begin);
        return new CheckpointRequests(new Window(Limits.defaults(), at), at);
    }

    private static long result(CheckpointRequests requests, long at) {
        return requests.execute(new SequenceNumber(at)).value().unsafeBuffer().getLong();
    }

    @Test
    void theFirstStateOfAnEpochCountsEvenIfTheIntervalHasChanged() {
        assertThat(result(beginningAt(100), 101)).isEqualTo(100);
        assertThat(result(beginningAt(100), 129)).isEqualTo(128);
    }

    @Test
    void aReplicaThatGoesBackToAnEarlierStateForgetsItsLaterOperations() {
        CheckpointRequests requests = beginningAt(0);
        requests.onOperation(new SequenceNumber(70));

        requests.onInstalled();

        assertThat(result(requests, 65)).isEqualTo(64);
    }
}
