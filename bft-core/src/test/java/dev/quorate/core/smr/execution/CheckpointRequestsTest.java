package dev.quorate.core.smr.execution;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limits;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.Window;
import dev.quorate.crypto.Bytes;
import org.junit.jupiter.api.Test;

/** K = 64. The cases that a running cluster reaches only rarely. */
class CheckpointRequestsTest {

    private static CheckpointRequests beginningAt(long begin) {
        SequenceNumber at = new SequenceNumber(begin);
        ConfigAndKeys cluster =
                begin == 0 ? ConfigAndKeys.pbft(4) : ConfigAndKeys.pbft(4).renewedAt(at);
        return new CheckpointRequests(new Window(Limits.defaults(), at), cluster.config());
    }

    private static long result(CheckpointRequests requests, long at) {
        Request request = new Request(new RequestId(new ClientId(0), 1, 1), Bytes.EMPTY, Request.Kind.CHECKPOINT);
        return requests.execute(request, new SequenceNumber(at))
                .value()
                .unsafeBuffer()
                .getLong();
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
