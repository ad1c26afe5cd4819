package dev.quorate.core.smr.policy.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.crypto.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who counts as a bulk client. A section has four positions and 512 KiB, of which a bulk client has had at least 32. */
class RecentCallsTest {
    private static final ClientId ONE = new ClientId(0);
    private static final ClientId OTHER = new ClientId(1);

    private final RecentCalls calls = new RecentCalls(Limits.defaults()
            .with(Limit.CHECKPOINT_INTERVAL, 4)
            .with(Limit.WINDOW, 8)
            .with(Limit.WINDOW_BYTES, 1 << 20));

    private void call(long at, ClientId client, int weightKib) {
        RequestId id = new RequestId(client, 1, 1);
        int overhead = (int) new Request(id, Bytes.EMPTY).weight();
        calls.onScheduled(
                new SequenceNumber(at), List.of(new Request(id, Bytes.wrap(new byte[weightKib * 1024 - overhead]))));
    }

    @Test
    void aBulkClientHasHadASixteenthOfASectionInThisOneAndTheLast() {
        call(4, ONE, 31);
        assertThat(calls.isBulk(ONE)).isFalse();
        call(5, ONE, 1);
        assertThat(calls.isBulk(ONE)).isTrue();
    }

    @Test
    void bytesCountUntilTheEndOfTheNextSection() {
        call(4, ONE, 32);
        for (long at = 5; at <= 8; at++) {
            call(at, OTHER, 1);
        }
        assertThat(calls.isBulk(ONE)).isTrue();
        call(9, OTHER, 1);
        assertThat(calls.isBulk(ONE)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"4, 4", "4, 5", "5, 5"})
    void aBulkClientHasHadAQuarterOfWhatTheLargestHasHad(long firstAt, long secondAt) {
        call(firstAt, OTHER, 100);
        call(secondAt, OTHER, 100);
        call(6, ONE, 49);
        assertThat(calls.isBulk(ONE)).isFalse();
        call(7, ONE, 1);
        assertThat(calls.isBulk(ONE)).isTrue();
    }

    @Test
    void aCallerCountsForTwoFifthsOfTheClientsTimeout() {
        call(1, ONE, 1);
        for (int tick = 0; tick < 40; tick++) {
            assertThat(calls.hasCallers()).isTrue();
            calls.onIdleTick();
        }
        assertThat(calls.hasCallers()).isFalse();
    }
}
