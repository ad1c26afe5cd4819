package dev.quorate.core.smr.state;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.MapRoot;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The digests of a state's chunks, as bytes: the length of the state (8), and the digests.
 *
 * <p>One that is too long for a message is sent in <em>pages</em>, and its <em>top</em> has the digests of these: the number of
 * pages, negated (8), and the digests. The top of a shorter one is the manifest itself. The root of a state is a digest of the
 * top, so that whoever fetches the state can check the top, then the pages, then the chunks.
 *
 * <p>If the state has a map, a marker (8) and the {@link MapRoot} precede the top in a message, and the manifest in a store. The
 * root then covers the map directly, so that a proof of an entry needs only the digest of the top.
 */
public final class Manifest {
    /** How many digests go into one message. */
    static final int MAX_DIGESTS = 1 << 16;

    private static final int PAGE_BYTES = StateImage.CHUNK_BYTES;
    private static final byte[] DOMAIN = "quorate-checkpoint\0".getBytes(StandardCharsets.US_ASCII);

    private static final byte[] MAP_DOMAIN = "quorate-checkpoint-map\0".getBytes(StandardCharsets.US_ASCII);

    /** Neither a length nor a negated number of pages. */
    private static final long MAP_MARKER = Long.MIN_VALUE;

    private static final int MAP_BYTES = Long.BYTES + MapRoot.BYTES;

    private Manifest() {}

    /** @param length of the whole state, in bytes */
    static Bytes of(long length, List<Digest> digests) {
        ByteBuffer manifest = ByteBuffer.allocate(Long.BYTES + digests.size() * Digest.LENGTH);
        manifest.putLong(length);
        digests.forEach(digest -> manifest.put(digest.toArray()));
        return Bytes.wrap(manifest.array());
    }

    /** The root digest of a state at one sequence number, from its top, which may be {@linkplain #withMap preceded by a map}. */
    public static Digest root(SequenceNumber at, Bytes top) {
        return root(at, Digest.sha256(withoutMap(top)), mapOf(top));
    }

    /** The root digest of a state at one sequence number, from the digest of its top alone. */
    public static Digest root(SequenceNumber at, Digest top, Optional<MapRoot> map) {
        byte[] number = ByteBuffer.allocate(Long.BYTES).putLong(at.value()).array();
        return map.isEmpty()
                ? Digest.sha256(DOMAIN, number, top.toArray())
                : Digest.sha256(
                        MAP_DOMAIN, number, top.toArray(), map.get().encode().unsafeArray());
    }

    /** Puts the root of a map, if there is one, before a manifest or a top. */
    public static Bytes withMap(Optional<MapRoot> map, Bytes manifest) {
        if (map.isEmpty()) {
            return manifest;
        }
        return Bytes.wrap(ByteBuffer.allocate(MAP_BYTES + manifest.length())
                .putLong(MAP_MARKER)
                .put(map.get().encode().unsafeBuffer())
                .put(manifest.unsafeBuffer())
                .array());
    }

    /** The first argument of {@link #withMap}. */
    public static Optional<MapRoot> mapOf(Bytes joined) {
        ByteBuffer in = joined.unsafeBuffer();
        return in.remaining() >= MAP_BYTES && in.getLong() == MAP_MARKER
                ? Optional.of(MapRoot.read(in))
                : Optional.empty();
    }

    /** The second argument of {@link #withMap}. */
    public static Bytes withoutMap(Bytes joined) {
        return mapOf(joined).isEmpty()
                ? joined
                : joined.last(joined.length() - MAP_BYTES).compact();
    }

    /** The digests of the chunks that a manifest names; empty if it contradicts itself. */
    public static Optional<List<Digest>> chunkDigests(Bytes manifest) {
        return digests(manifest).filter(all -> {
            long length = ByteBuffer.wrap(manifest.unsafeArray()).getLong();
            return length >= all.size() && length <= (long) all.size() * StateImage.CHUNK_BYTES;
        });
    }

    /** The mean length of the chunks or pages that a valid manifest or top names. */
    public static int meanPartBytes(Bytes manifest) {
        long length = manifest.unsafeBuffer().getLong();
        return length < 0 ? PAGE_BYTES : (int) (length / (manifest.length() / Digest.LENGTH));
    }

    /** How many pages a manifest is sent in; 0 if it is not paged. */
    static int pages(Bytes manifest) {
        boolean isShort = manifest.length() <= Long.BYTES + MAX_DIGESTS * Digest.LENGTH;
        return isShort ? 0 : Math.ceilDiv(manifest.length(), PAGE_BYTES);
    }

    static Bytes page(Bytes manifest, int index) {
        int from = index * PAGE_BYTES;
        int to = Math.min(manifest.length(), from + PAGE_BYTES);
        return Bytes.wrap(Arrays.copyOfRange(manifest.unsafeArray(), from, to));
    }

    static Bytes top(Bytes manifest) {
        int pages = pages(manifest);
        if (pages == 0) {
            return manifest;
        }
        List<Digest> digests = new ArrayList<>(pages);
        for (int i = 0; i < pages; i++) {
            digests.add(Digest.sha256(page(manifest, i)));
        }
        return of(-pages, digests);
    }

    /** The digests of the pages, if {@code top} names pages and not chunks. */
    public static Optional<List<Digest>> pageDigests(Bytes top) {
        return digests(top).filter(all -> ByteBuffer.wrap(top.unsafeArray()).getLong() == -all.size());
    }

    private static Optional<List<Digest>> digests(Bytes encoded) {
        int bytes = encoded.length() - Long.BYTES;
        if (bytes < Digest.LENGTH || bytes % Digest.LENGTH != 0) {
            return Optional.empty();
        }
        ByteBuffer in = ByteBuffer.wrap(encoded.unsafeArray()).position(Long.BYTES);
        List<Digest> all = new ArrayList<>(bytes / Digest.LENGTH);
        byte[] digest = new byte[Digest.LENGTH];
        while (in.hasRemaining()) {
            in.get(digest);
            all.add(Digest.of(digest));
        }
        return Optional.of(all);
    }
}
