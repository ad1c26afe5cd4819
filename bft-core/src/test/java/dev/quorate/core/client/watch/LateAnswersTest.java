package dev.quorate.core.client.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.KeyRange;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.message.Watch;
import dev.quorate.crypto.Bytes;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LateAnswersTest {
    private static final SequenceNumber AT = new SequenceNumber(10);
    private static final int POLLERS = Watch.MAX_PER_SESSION;
    /** How many rounds the answers take. */
    private static final int LAG = 3;

    private final LateAnswers late = new LateAnswers();

    @Test
    void theMaximumNumberOfPollersMakeProgressOnASlowLink() {
        int patient = 0;
        for (int round = 0; round < 10 && patient == 0; round++) {
            if (round >= LAG) {
                answerAll(round - LAG);
            }
            patient = continueAll(round);
        }

        assertThat(patient).isEqualTo(POLLERS);
    }

    private void answerAll(int round) {
        for (int poller = 0; poller < POLLERS; poller++) {
            for (int replica = 0; replica < 4; replica++) {
                late.add(wish(round, poller).ticket(), new ReplicaId(replica));
            }
        }
    }

    /** Ends each poller's call without an answer, and begins its next. Returns how many of those wait for their answers. */
    private int continueAll(int round) {
        int patient = 0;
        for (int poller = 0; poller < POLLERS; poller++) {
            late.expect(wish(round, poller), AT, Set.of());
            patient += late.take(wish(round + 1, poller), 3) ? 1 : 0;
        }
        return patient;
    }

    private static ClientEvent.Watch wish(int round, int poller) {
        KeyRange range = KeyRange.key(Bytes.wrap(new byte[] {(byte) (poller >> 8), (byte) poller}));
        return new ClientEvent.Watch(1 + round * 1000L + poller, range, Optional.of(AT), Duration.ZERO);
    }
}
