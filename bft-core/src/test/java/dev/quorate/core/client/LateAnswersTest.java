package dev.quorate.core.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.KeyRange;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Watch;
import dev.quorate.crypto.Bytes;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LateAnswersTest {
    private static final SequenceNumber AT = new SequenceNumber(10);

    @Test
    void asManyPollersAsASessionMayHaveGetFurtherOnASlowLink() {
        assertThat(patient(Watch.MAX_PER_SESSION, 3)).isEqualTo(Watch.MAX_PER_SESSION);
    }

    /** How many calls wait for their answers. Each ends after a retry and is continued at once. Its answers come during the round {@code lag} later. */
    private static int patient(int pollers, int lag) {
        LateAnswers late = new LateAnswers();
        int patient = 0;
        for (int round = 0; round < 10 && patient == 0; round++) {
            for (int i = 0; round >= lag && i < pollers; i++) {
                for (int replica = 0; replica < 4; replica++) {
                    late.add(wish(round - lag, i).ticket(), new ReplicaId(replica));
                }
            }
            for (int i = 0; i < pollers; i++) {
                late.expect(wish(round, i), AT, Set.of());
                patient += late.take(wish(round + 1, i), 3) ? 1 : 0;
            }
        }
        return patient;
    }

    private static ClientEvent.Watch wish(int round, int poller) {
        KeyRange range = KeyRange.key(Bytes.wrap(new byte[] {(byte) (poller >> 8), (byte) poller}));
        return new ClientEvent.Watch(1 + round * 1000L + poller, range, Optional.of(AT), Duration.ZERO);
    }
}
