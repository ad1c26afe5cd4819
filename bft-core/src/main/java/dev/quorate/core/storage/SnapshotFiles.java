package dev.quorate.core.storage;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.storage.disk.Disk;
import dev.quorate.core.storage.disk.DiskFile;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;

/**
 * The snapshots of a store. A chunk is a file that is named by its digest, so that consecutive snapshots share what is equal in
 * them. Every method of an instance must be called with its lock held by the caller.
 */
final class SnapshotFiles {
    private final Disk disk;
    private final NavigableMap<SequenceNumber, SnapshotFile> kept = new TreeMap<>();
    /** How often each chunk occurs in these. */
    private final Map<Digest, Integer> uses = new TreeMap<>();
    /** The chunks that this instance has written or read. The replica holds the same bytes, so they cost no memory. Thread-safe. */
    private final Map<Digest, Bytes> held = new ConcurrentSkipListMap<>();

    private SequenceNumber floor = SequenceNumber.ZERO;

    SnapshotFiles(Disk disk, List<SnapshotFile> found) {
        this.disk = disk;
        for (SnapshotFile file : found) {
            kept.put(file.sequenceNumber(), file);
            count(file, 1);
        }
    }

    /** The oldest first. */
    List<SnapshotFile> kept() {
        return List.copyOf(kept.values());
    }

    /** The sequence number of the newest one, or {@link Mark#NO_SNAPSHOT}. */
    long newest() {
        return kept.isEmpty() ? Mark.NO_SNAPSHOT : kept.lastKey().value();
    }

    /** Resets the position below which snapshots are discarded. */
    void startOver() {
        floor = SequenceNumber.ZERO;
    }

    /** Deletes what interrupted writes and deletions left over, and snapshots that cannot be read. */
    void tidyUp() throws IOException {
        Set<String> needed = new TreeSet<>();
        uses.keySet().forEach(digest -> needed.add(Layout.chunk(digest)));
        for (String name : disk.list()) {
            OptionalLong at = Layout.snapshotNumber(name);
            boolean unreadable = at.isPresent() && !kept.containsKey(new SequenceNumber(at.getAsLong()));
            if (name.endsWith(Layout.ASIDE) || unreadable || (Layout.isChunk(name) && !needed.contains(name))) {
                disk.delete(name);
            }
        }
    }

    private void count(SnapshotFile file, int by) {
        for (SnapshotFile.Part part : file.chunks()) {
            uses.merge(part.digest(), by, (before, more) -> before + more == 0 ? null : before + more);
        }
    }

    void keep(Snapshot snapshot) throws IOException {
        boolean written = false;
        for (Snapshot.Chunk chunk : snapshot.chunks()) {
            SnapshotFile.Part part = SnapshotFile.of(chunk);
            if (held.containsKey(chunk.digest())
                    ? !isThere(disk, part)
                    : read(disk, part).isEmpty()) {
                write(chunk.digest(), chunk.content());
                written = true;
            }
            held.put(chunk.digest(), chunk.content());
        }
        if (written) {
            disk.syncNames();
        }
        SnapshotFile file = SnapshotFile.of(snapshot);
        file.write(disk);
        disk.syncNames();
        SnapshotFile before = kept.put(file.sequenceNumber(), file);
        count(file, 1);
        if (before != null) {
            deleteUnneeded(List.of(before));
        }
        deleteOld();
    }

    private void write(Digest digest, Bytes content) throws IOException {
        Layout.writeAside(disk, Layout.chunk(digest), content.unsafeBuffer().asReadOnlyBuffer());
    }

    /** Writes again whatever files of the snapshots are not present, and returns their names, which are not synced yet. */
    List<String> rewriteMissing(Set<String> present) throws IOException {
        List<String> written = new ArrayList<>();
        for (Map.Entry<Digest, Bytes> chunk : held.entrySet()) {
            if (uses.containsKey(chunk.getKey()) && !present.contains(Layout.chunk(chunk.getKey()))) {
                write(chunk.getKey(), chunk.getValue());
                written.add(Layout.chunk(chunk.getKey()));
            }
        }
        for (SnapshotFile file : kept.values()) {
            if (!present.contains(Layout.snapshot(file.sequenceNumber()))) {
                file.write(disk);
                written.add(Layout.snapshot(file.sequenceNumber()));
            }
        }
        return written;
    }

    /** The opener of the store has read this chunk. */
    void onRead(Digest digest, Bytes content) {
        held.putIfAbsent(digest, content);
    }

    /** Deletes the snapshots below a sequence number, except the newest of all; from now on. */
    void discardBelow(SequenceNumber stable) throws IOException {
        floor = stable.isAfter(floor) ? stable : floor;
        deleteOld();
    }

    private void deleteOld() throws IOException {
        if (kept.isEmpty()) {
            return;
        }
        SequenceNumber newest = kept.lastKey();
        SequenceNumber keepFrom = floor.isAfter(newest) ? newest : floor;
        List<SnapshotFile> gone = new ArrayList<>(kept.headMap(keepFrom, false).values());
        if (gone.isEmpty()) {
            return;
        }
        for (SnapshotFile file : gone) {
            disk.delete(Layout.snapshot(file.sequenceNumber()));
            kept.remove(file.sequenceNumber());
        }
        // First the snapshots and then the chunks, or one would be there without its chunks.
        disk.syncNames();
        deleteUnneeded(gone);
    }

    private void deleteUnneeded(List<SnapshotFile> gone) throws IOException {
        gone.forEach(file -> count(file, -1));
        for (SnapshotFile file : gone) {
            for (SnapshotFile.Part part : file.chunks()) {
                if (!uses.containsKey(part.digest())) {
                    disk.delete(Layout.chunk(part.digest()));
                    held.remove(part.digest());
                }
            }
        }
    }

    /** Reads a chunk; empty if it is missing, unreadable or damaged. */
    static Optional<Bytes> read(Disk disk, SnapshotFile.Part part) {
        try (DiskFile file = disk.openToRead(Layout.chunk(part.digest()))) {
            if (file.size() != part.length() || part.length() > Snapshot.MAX_CHUNK_BYTES) {
                return Optional.empty();
            }
            Bytes content = Bytes.wrap(Layout.readExactly(file, 0, part.length()));
            return Digest.sha256(content).equals(part.digest()) ? Optional.of(content) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty(); // What cannot be read has to come from others, whatever the reason.
        }
    }

    /** Whether a chunk is there, with its length. */
    static boolean isThere(Disk disk, SnapshotFile.Part part) throws IOException {
        try (DiskFile file = disk.openToRead(Layout.chunk(part.digest()))) {
            return file.size() == part.length();
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /** A snapshot that is there, for whoever opened the store. */
    record Stored(Disk disk, SnapshotFile file, boolean isComplete, BiConsumer<Digest, Bytes> onRead)
            implements StoredSnapshot {
        @Override
        public SequenceNumber sequenceNumber() {
            return file.sequenceNumber();
        }

        @Override
        public Bytes certificate() {
            return file.certificate();
        }

        @Override
        public Bytes manifest() {
            return file.manifest();
        }

        @Override
        public List<Digest> chunkDigests() {
            return file.chunks().stream().map(SnapshotFile.Part::digest).toList();
        }

        @Override
        public Optional<Bytes> chunk(int index) {
            SnapshotFile.Part part = file.chunks().get(index);
            Optional<Bytes> content = read(disk, part);
            content.ifPresent(bytes -> onRead.accept(part.digest(), bytes));
            return content;
        }
    }
}
