package dev.quorate.core.smr.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.map.MapRoot;
import dev.quorate.core.map.SealedMap;
import dev.quorate.core.proof.Prover;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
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
    void aMapIsSeparatedFromWhateverFollowsIt() {
        Optional<MapRoot> map = Optional.of(new SealedMap(Prover.numbered(3)).root());

        for (Bytes rest : List.of(manifestOf(3), Bytes.EMPTY)) {
            assertThat(Manifest.mapOf(Manifest.withMap(map, rest))).isEqualTo(map);
            assertThat(Manifest.withoutMap(Manifest.withMap(map, rest))).isEqualTo(rest);
            assertThat(Manifest.mapOf(rest)).isEmpty();
        }
    }

    @Test
    void aFetchExpectsChunksOfTheMeanLengthAndFullPages() {
        List<Digest> three = Collections.nCopies(3, Digest.sha256(Bytes.EMPTY));

        assertThat(Manifest.meanPartBytes(Manifest.of(3_000, three))).isEqualTo(1_000);
        assertThat(Manifest.meanPartBytes(Manifest.of(-3, three))).isEqualTo(StateImage.CHUNK_BYTES);
    }

    @Test
    void aManifestThatFillsItsLastPageHasNoEmptyOne() {
        int pages = Manifest.MAX_DIGESTS * Digest.LENGTH / StateImage.CHUNK_BYTES + 1;

        assertThat(Manifest.pages(Bytes.wrap(new byte[pages * StateImage.CHUNK_BYTES])))
                .isEqualTo(pages);
    }
}
