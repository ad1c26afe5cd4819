package dev.quorate.core.smr.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class ManifestTest {
    private static Bytes manifestOf(int chunks) {
        return Bytes.wrap(ByteBuffer.allocate(Long.BYTES + chunks * Digest.LENGTH)
                .putLong(chunks)
                .array());
    }

    @Test
    void aManifestThatFitsIntoOneMessageIsItsOwnTop() {
        Bytes longest = manifestOf(Manifest.MAX_DIGESTS);

        assertThat(Manifest.top(longest)).isSameAs(longest);
        assertThat(Manifest.pageDigests(manifestOf(1))).isEmpty();
    }

    @Test
    void aLongerOneIsSentInPagesThatPrecedeTheChunks() {
        Bytes manifest = manifestOf(Manifest.MAX_DIGESTS + 1);
        Bytes chunk = Bytes.wrap(new byte[] {1});
        StateImage state = StateImage.of(manifest, List.of(chunk));
        int pages = Manifest.MAX_DIGESTS * Digest.LENGTH / StateImage.CHUNK_BYTES + 1;

        List<Digest> named = Manifest.pageDigests(state.part(0)).orElseThrow();

        assertThat(named).hasSize(pages).startsWith(Digest.sha256(state.part(1)));
        assertThat(state.part(pages).length()).isEqualTo(Long.BYTES + Digest.LENGTH);
        assertThat(state.part(pages + 1)).isEqualTo(chunk);
        assertThat(state.part(pages + 2)).isEqualTo(Bytes.EMPTY);
    }

    @Test
    void aManifestNamesWholeDigestsAndALengthThatItsChunksCanHave() {
        assertThat(Manifest.chunkDigests(manifestOf(2))).isPresent();
        assertThat(Manifest.chunkDigests(Bytes.wrap(new byte[Long.BYTES + Digest.LENGTH + 1])))
                .isEmpty();

        List<Digest> one = List.of(Digest.sha256(Bytes.EMPTY));
        assertThat(Manifest.chunkDigests(Manifest.of(0, one))).isEmpty();
        assertThat(Manifest.chunkDigests(Manifest.of(StateImage.CHUNK_BYTES, one)))
                .contains(one);
        assertThat(Manifest.chunkDigests(Manifest.of(StateImage.CHUNK_BYTES + 1L, one)))
                .isEmpty();
    }

    @Test
    void aManifestThatFillsItsLastPageHasNoEmptyOne() {
        int pages = Manifest.MAX_DIGESTS * Digest.LENGTH / StateImage.CHUNK_BYTES + 1;

        assertThat(Manifest.pages(Bytes.wrap(new byte[pages * StateImage.CHUNK_BYTES])))
                .isEqualTo(pages);
    }
}
