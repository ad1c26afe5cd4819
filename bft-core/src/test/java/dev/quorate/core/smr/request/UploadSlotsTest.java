package dev.quorate.core.smr.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limits;
import dev.quorate.core.message.FetchAnswer;
import dev.quorate.core.message.HeldAnswer;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.RequestId;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which slow transfer goes next. The floor is 100 KB a tick, so the slots have room for 1.25 MB, and each lasts 50 ticks. */
class UploadSlotsTest {
    private static final int MB = 1_000_000;
    private static final int AMPLE_MILLIS = 10_000;
    private static final int HOPELESS_MILLIS = 500;

    private final List<Integer> served = new ArrayList<>();
    private final UploadSlots slots = new UploadSlots(
            Limits.defaults(), (upload, fetch) -> served.add(upload.client().value()));
    private long number;

    private Upload ask(int client, int bytes, int millisLeft) {
        RequestId call = new RequestId(new ClientId(client), 7, ++number);
        HeldAnswer name = new HeldAnswer(MessageType.REPLY, call, Digest.sha256(), bytes);
        Upload upload = new Upload(name, Bytes.wrap(new byte[bytes]), number);
        slots.onFetch(upload, new FetchAnswer(name, 0, 1, millisLeft));
        return upload;
    }

    private List<Integer> clientsServedIn(int ticks) {
        served.clear();
        IntStream.range(0, ticks).forEach(tick -> slots.onTick());
        return List.copyOf(served);
    }

    @Test
    void aTransferThatHasASlotGetsFurtherPartsAtOnce() {
        Upload upload = ask(0, MB, AMPLE_MILLIS);
        assertThat(clientsServedIn(1)).containsExactly(0);

        slots.onFetch(upload, new FetchAnswer(upload.name, 1, 1, AMPLE_MILLIS));
        assertThat(served).containsExactly(0, 0);
    }

    @Test
    void aStalledTransferLosesItsSlotAfterHalfTheTimeout() {
        ask(0, MB, AMPLE_MILLIS);
        clientsServedIn(1);
        ask(1, MB, HOPELESS_MILLIS);

        assertThat(clientsServedIn(49)).isEmpty();
        assertThat(clientsServedIn(1)).containsExactly(1);
    }

    @ParameterizedTest
    @CsvSource({"1, 8", "20, 6"})
    void aLinkThatWasFastLatelyHasMoreSlots(int ticksAgo, int granted) {
        Upload fast = ask(8, 4 * MB, AMPLE_MILLIS);
        clientsServedIn(1);
        IntStream.range(0, 32)
                .forEach(part -> slots.onFetch(fast, new FetchAnswer(fast.name, 0, MB / 4, AMPLE_MILLIS)));
        slots.remove(fast);
        clientsServedIn(ticksAgo);

        IntStream.range(0, 8).forEach(client -> ask(client, MB / 2, AMPLE_MILLIS));
        assertThat(clientsServedIn(1)).hasSize(granted);
    }

    @Test
    void onAFullLinkAClientGetsFurtherSlotsOnlyUpToSixInAll() {
        IntStream.range(0, 3).forEach(client -> ask(client, MB / 2, AMPLE_MILLIS));
        IntStream.range(0, 6).forEach(i -> ask(3, 3_000, AMPLE_MILLIS));

        assertThat(clientsServedIn(1)).containsExactly(0, 1, 2, 3, 3, 3);
    }

    @ParameterizedTest
    @CsvSource({"2100, 0", "2000, 1"})
    void aClientGetsNoFurtherSlotWhileAnotherWaitsThatCouldFinishInTime(int millisLeft, int granted) {
        ask(0, MB / 4, AMPLE_MILLIS);
        clientsServedIn(1);
        ask(0, MB / 4, AMPLE_MILLIS);
        ask(1, MB, millisLeft);

        assertThat(clientsServedIn(1)).hasSize(granted).doesNotContain(1);
    }

    @Test
    void theTimeLeftDoesNotGrowWithTheReplicasUptime() {
        clientsServedIn(100);
        ask(0, MB / 2, HOPELESS_MILLIS);
        ask(1, MB / 2, AMPLE_MILLIS);

        assertThat(clientsServedIn(1)).containsExactly(1);
    }

    @Test
    void aTransferNeedsTimeOnlyForWhatIsMissing() {
        ask(0, MB, HOPELESS_MILLIS).read(0, 900_000);
        ask(1, MB / 2, AMPLE_MILLIS);

        assertThat(clientsServedIn(1)).containsExactly(0, 1);
    }

    @Test
    void theSlotsOfOneClientCountForAtMostHalfOfTheLink() {
        ask(0, MB / 2, AMPLE_MILLIS);
        ask(0, MB / 2, AMPLE_MILLIS);
        assertThat(clientsServedIn(1)).containsExactly(0, 0);

        ask(1, MB, 4_600);
        assertThat(clientsServedIn(1)).containsExactly(1);
    }

    @Test
    void twoClientsCanFillTheLink() {
        ask(0, MB, AMPLE_MILLIS);
        ask(1, MB, AMPLE_MILLIS);
        ask(2, 2 * MB, AMPLE_MILLIS);

        assertThat(clientsServedIn(1)).containsExactly(0, 1);
    }
}
