package dev.quorate.core.smr.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A state's bytes do not depend on how they are written or cut. */
class ChunkingTest {

    @Test
    void singleBytesAndArraysAreCutAtTheSamePlaces() throws IOException {
        byte[] all = new byte[2 * StateImage.CHUNK_BYTES + 1];
        Arrays.fill(all, (byte) 7);
        StateImage.Builder image = new StateImage.Builder(Bookkeeping.of(Bytes.EMPTY), Optional.empty());

        image.writer().write(all, 0, StateImage.CHUNK_BYTES - 1);
        image.writer().write(7);
        image.writer().write(7);
        image.writer().write(all, 0, StateImage.CHUNK_BYTES);

        assertThat(image.build().chunks())
                .isEqualTo(TestImages.of(Bytes.EMPTY, Bytes.wrap(all)).chunks());
    }

    @Test
    void theServicesStateMayBeginInsideAChunk() throws IOException {
        StateImage image = StateImage.of(
                Bytes.EMPTY, List.of(Bytes.wrap(new byte[] {0, 0, 0, 1, 9, 1}), Bytes.wrap(new byte[] {2})));

        assertThat(image.service().readAllBytes()).containsExactly(1, 2);
    }

    @Test
    void aStateWithoutBookkeepingIsReadBack() throws IOException {
        StateImage image = TestImages.of(Bytes.EMPTY, Bytes.wrap(new byte[] {1, 2}));

        assertThat(image.bookkeeping()).isEqualTo(Bytes.EMPTY);
        assertThat(image.service().readAllBytes()).containsExactly(1, 2);
    }
}
