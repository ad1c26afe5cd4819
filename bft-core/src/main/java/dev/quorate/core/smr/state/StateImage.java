package dev.quorate.core.smr.state;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotPart;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.map.MapRoot;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A replica's whole state at a checkpoint, cut into chunks under a hash tree: the <em>manifest</em> holds the digests
 * of the chunks, and the root is the digest of the manifest. So every part can be checked when it arrives, whoever sent
 * it. The manifest of a large state is sent in pages: see {@link Manifest}. Immutable. Only a chunk has to fit into an
 * array, so a state may be larger.
 *
 * <p>The map of a {@link dev.quorate.core.MapService} stays in its engine: the image holds only its root.
 *
 * <p>The replica's bookkeeping has chunks of its own, so that its length does not decide where the service's are cut;
 * so has each {@link SnapshotPart}. Everything else is cut into chunks of {@value #CHUNK_BYTES} bytes.
 *
 * <p>The bytes: the length of the table of the bookkeeping (4), the table, what the service wrote. If there are large
 * results (see {@link KeptResult}), that length is negated, and followed by their total length (8); the results follow
 * the table.
 */
public final class StateImage {
    /** The largest chunk, in bytes. */
    public static final int CHUNK_BYTES = SnapshotPart.MAX_PIECE_BYTES;

    /** No state has this part. A request for it gets an empty answer, and makes the replica keep the state. */
    public static final int NO_PART = Integer.MAX_VALUE;

    /** Up to this many chunks, each part starts a new chunk. After that, part boundaries are ignored. */
    static final int MAX_APART = 1 << 20;

    private static final int FIRST_BUFFER_BYTES = 1 << 10;

    private final Bytes manifest;
    private final List<Bytes> chunks;

    private final Optional<MapRoot> map;

    private StateImage(Bytes manifest, List<Bytes> chunks, Optional<MapRoot> map) {
        this.map = map;
        this.manifest = manifest;
        this.chunks = List.copyOf(chunks);
    }

    /** Puts an image together from verified parts. */
    public static StateImage of(Bytes manifest, List<Bytes> chunks) {
        return new StateImage(manifest, chunks, Optional.empty());
    }

    /** A copy of this state with the given map. */
    public StateImage with(Optional<MapRoot> root) {
        return new StateImage(manifest, chunks, root);
    }

    /** The root of the service's map; empty if it has none, or an empty one. */
    public Optional<MapRoot> map() {
        return map;
    }

    /** The root digest of this state at one sequence number, as sent in CHECKPOINTs. */
    public Digest root(SequenceNumber at) {
        return Manifest.root(at, Digest.sha256(Manifest.top(manifest)), map);
    }

    public Bytes manifest() {
        return manifest;
    }

    public List<Bytes> chunks() {
        return chunks;
    }

    /** The digests of the chunks, in their order. */
    public List<Digest> digests() {
        return Manifest.chunkDigests(manifest).orElseThrow();
    }

    /** Part 0 is the manifest or its top, then come its pages, if it has any, and the chunks; empty if there is none. */
    public Bytes part(int number) {
        if (number == 0) {
            return Manifest.withMap(map, Manifest.top(manifest));
        }
        int pages = Manifest.pages(manifest);
        int chunk = number - 1 - pages;
        if (chunk < 0) {
            return Manifest.page(manifest, number - 1);
        }
        return chunk < chunks.size() ? chunks.get(chunk) : Bytes.EMPTY;
    }

    /** What the replica itself keeps as replicated state, except for large results. */
    public Bytes bookkeeping() {
        try (DataInputStream in = new DataInputStream(from(0))) {
            int length = in.readInt();
            if (length < 0) {
                in.readLong();
            }
            return Bytes.wrap(in.readNBytes(Math.abs(length)));
        } catch (IOException e) {
            throw new UncheckedIOException("memory cannot fail", e);
        }
    }

    /** The values of the large results, and whatever follows them. */
    public InputStream largeResults() {
        return from(header()[0]);
    }

    /** What the service wrote. */
    public InputStream service() {
        return from(header()[1]);
    }

    /** The offsets of the large results and of the service's data. */
    private long[] header() {
        try (DataInputStream in = new DataInputStream(from(0))) {
            int table = in.readInt();
            long results = table < 0 ? in.readLong() : 0;
            long end = table < 0 ? Integer.BYTES + Long.BYTES - (long) table : Integer.BYTES + (long) table;
            return new long[] {end, end + results};
        } catch (IOException e) {
            throw new UncheckedIOException("memory cannot fail", e);
        }
    }

    /** Everything from a position on. */
    private InputStream from(long position) {
        int first = 0;
        long left = position;
        while (first < chunks.size() && left >= chunks.get(first).length()) {
            left -= chunks.get(first).length();
            first++;
        }
        int skipped = (int) left;
        List<InputStream> streams = new ArrayList<>();
        for (Bytes chunk : chunks.subList(first, chunks.size())) {
            int offset = streams.isEmpty() ? skipped : 0;
            streams.add(new ByteArrayInputStream(chunk.unsafeArray(), offset, chunk.length() - offset));
        }
        return new SequenceInputStream(Collections.enumeration(streams));
    }

    @Override
    public String toString() {
        return "state of " + chunks.size() + " chunks, manifest "
                + HexFormat.of().formatHex(Digest.sha256(manifest).toArray(), 0, 4);
    }

    /** Cuts what a service writes into chunks. Not thread-safe. */
    public static final class Builder {
        private final List<Digest> digests = new ArrayList<>();
        private final List<Bytes> chunks = new ArrayList<>();
        /** The chunks of the image before. */
        private final Map<Digest, Bytes> previous = new LinkedHashMap<>();
        /** Their digests, in order. */
        private List<Digest> previousDigests = List.of();

        private final SnapshotWriter writer;
        /** Grows on demand: a small state needs no large buffer. */
        private byte[] chunk = new byte[FIRST_BUFFER_BYTES];

        private int filled;
        private long length;

        /** For a service in version 0. */
        public Builder(Bookkeeping bookkeeping, Optional<StateImage> previous) {
            this(bookkeeping, previous, 0);
        }

        /** @param previous an image whose chunks are used again where they are equal, to save memory and hashing */
        public Builder(Bookkeeping bookkeeping, Optional<StateImage> previous, int serviceVersion) {
            writer = new ImageWriter(new Cutter(), serviceVersion);
            previous.ifPresent(this::remember);
            try {
                write(bookkeeping);
            } catch (IOException e) {
                throw new UncheckedIOException("memory cannot fail", e);
            }
        }

        private void write(Bookkeeping bookkeeping) throws IOException {
            List<SnapshotPart> results = bookkeeping.largeResults();
            if (results.isEmpty()) {
                writer.writeInt(bookkeeping.tableLength());
            } else {
                writer.writeInt(-bookkeeping.tableLength());
                writer.writeLong(results.stream()
                        .flatMap(part -> part.pieces().stream())
                        .mapToLong(Bytes::length)
                        .sum());
            }
            bookkeeping.writeTable(writer);
            endChunk();
            for (SnapshotPart result : results) {
                writer.writePart(result);
            }
        }

        private void remember(StateImage image) {
            previousDigests = image.digests();
            for (int i = 0; i < previousDigests.size(); i++) {
                previous.put(previousDigests.get(i), image.chunks.get(i));
            }
        }

        /** Where the service writes its state. */
        public SnapshotWriter writer() {
            return writer;
        }

        /** The image of all that was written. To be called once. */
        public StateImage build() {
            endChunk();
            return of(Manifest.of(length, digests), chunks);
        }

        private void endChunk() {
            if (filled > 0) {
                add(Arrays.copyOf(chunk, filled));
                filled = 0;
            }
        }

        private void add(byte[] full) {
            Bytes content = Bytes.wrap(full);
            Digest digest = digestOfNext(content);
            add(digest, previous.getOrDefault(digest, content));
        }

        /** A comparison is far cheaper than a hash, and the results of idle clients often stay where they were. */
        private Digest digestOfNext(Bytes content) {
            int index = chunks.size();
            boolean isUnchanged =
                    index < previousDigests.size() && content.equals(previous.get(previousDigests.get(index)));
            return isUnchanged ? previousDigests.get(index) : Digest.sha256(content);
        }

        private void add(Digest digest, Bytes content) {
            digests.add(digest);
            chunks.add(content);
            length += content.length();
        }

        /** Takes parts as they are. */
        private final class ImageWriter extends SnapshotWriter {
            private ImageWriter(OutputStream out, int serviceVersion) {
                super(out, serviceVersion);
            }

            @Override
            public void writePart(SnapshotPart part) throws IOException {
                if (chunks.size() >= MAX_APART) {
                    super.writePart(part);
                    return;
                }
                endChunk();
                part.share(previous::get);
                for (int i = 0; i < part.pieces().size(); i++) {
                    add(part.digests().get(i), part.pieces().get(i));
                }
            }
        }

        private final class Cutter extends OutputStream {
            @Override
            public void write(int b) {
                freeCapacity(1);
                chunk[filled++] = (byte) b;
                cutIfFull();
            }

            @Override
            public void write(byte[] bytes, int offset, int count) {
                int from = offset;
                int left = count;
                while (left > 0) {
                    int part = Math.min(left, CHUNK_BYTES - filled);
                    freeCapacity(part);
                    System.arraycopy(bytes, from, chunk, filled, part);
                    filled += part;
                    from += part;
                    left -= part;
                    cutIfFull();
                }
            }

            private void freeCapacity(int bytes) {
                if (filled + bytes > chunk.length) {
                    int larger = Math.max(filled + bytes, 2 * chunk.length);
                    chunk = Arrays.copyOf(chunk, Math.min(larger, CHUNK_BYTES));
                }
            }

            private void cutIfFull() {
                if (filled == CHUNK_BYTES) {
                    add(chunk);
                    chunk = new byte[CHUNK_BYTES];
                    filled = 0;
                }
            }
        }
    }
}
