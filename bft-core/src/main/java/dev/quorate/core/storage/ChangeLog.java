package dev.quorate.core.storage;

import dev.quorate.core.storage.StateEngine.Change;
import dev.quorate.core.storage.disk.Disk;
import dev.quorate.core.storage.disk.DiskFile;
import dev.quorate.crypto.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The file of a {@link ChangeLogEngine}, open for appending. The store's directory may hold:
 *
 * <ul>
 *   <li>{@code map-journal}: every write since the file was last rewritten.
 *   <li>{@code map-journal.next}: a rewrite in progress; deleted at the next start.
 *   <li>{@code map-journal.old}: a {@code map-journal} that was set aside; deleted after the repair.
 * </ul>
 *
 * <p>{@code map-journal} starts with two 4,096-byte blocks, written alternately after each sync. The higher length wins. Sizes
 * are in bytes:
 *
 * <pre>
 * "quorateJ" (8) | version 1 (4) | random id (4) | synced length of the file (8) | zeros | CRC32C (4)
 * </pre>
 *
 * <p>Each write follows as a block-aligned group of entries, valid only if complete. Entries use the log's record format, except
 * that:
 *
 * <ul>
 *   <li>The payload is the key and then the value. The sequence number is the key's length, or -1 for a deletion.
 *   <li>The field for the reported length holds the file's random id.
 *   <li>The header's checksum has no salt and the segment number 0, so entries can be salvaged without the first two blocks.
 * </ul>
 *
 * <p>The file is rewritten in key order when it exceeds twice its live records plus one log segment, and at startup if anything
 * follows the synced length.
 */
final class ChangeLog implements Closeable {
    /** Where the first group begins. */
    static final long START = 2L * Layout.BLOCK_BYTES;
    /** What a record takes besides its key and value, at most. */
    static final int OVERHEAD_BYTES = EntryFormat.HEADER_BYTES + EntryFormat.ALIGNMENT;
    /** Has no salt, so that entries can be salvaged without a head. Each entry carries the change log's id instead. */
    static final EntryFormat FORMAT = new EntryFormat(Bytes.EMPTY, 0);

    private static final long MAGIC = 0x71756f726174654aL; // "quorateJ"
    /** In the place of a key's length: the payload is a key to delete. */
    private static final long DELETE = -1;

    private static final int REWRITE_GROUP_BYTES = 1 << 20;

    /**
     * What tells a torn tail from damage.
     *
     * @param id random, so that blocks of an earlier change log do not pass for this one's; never negative
     * @param syncedEnd the file was synced at least this far
     */
    record Head(int id, long syncedEnd) {
        /** Reads the copy 0 or 1; empty if it is damaged. */
        static Optional<Head> read(Disk disk, DiskFile file, int copy) throws IOException {
            ByteBuffer in = Layout.readBlock(file, (long) copy * Layout.BLOCK_BYTES);
            if (!Layout.isSealed(in, MAGIC)) {
                return Optional.empty();
            }
            int version = in.position(Long.BYTES).getInt();
            if (version != Layout.VERSION) {
                throw new StoreException(
                        StoreException.Reason.UNKNOWN_VERSION,
                        Layout.CHANGE_LOG + " in " + disk + " has version " + version
                                + ", which a later release wrote: run the replica with that release");
            }
            return Optional.of(new Head(in.getInt(), in.getLong()));
        }

        ByteBuffer encode() {
            ByteBuffer out = ByteBuffer.allocate(Layout.BLOCK_BYTES);
            return Layout.seal(
                    out.putLong(MAGIC).putInt(Layout.VERSION).putInt(id).putLong(syncedEnd));
        }
    }

    private final DiskFile file;
    private final int id;
    private long end;
    private int nextCopy;

    private ChangeLog(DiskFile file, int id, long end) {
        this.file = file;
        this.id = id;
        this.end = end;
    }

    /** Continues a change log that ends where its head says. */
    static ChangeLog open(Disk disk, Head head) throws IOException {
        return new ChangeLog(disk.open(Layout.CHANGE_LOG), head.id(), head.syncedEnd());
    }

    /** Replaces the change log, atomically and durably, with one that holds these records. */
    static ChangeLog create(Disk disk, List<Change> records) throws IOException {
        byte[] random = new byte[Integer.BYTES];
        disk.fillRandom(random);
        int id = ByteBuffer.wrap(random).getInt() & Integer.MAX_VALUE;
        Head head;
        try (ChangeLog next = new ChangeLog(disk.create(Layout.NEXT_CHANGE_LOG), id, START)) {
            next.appendInGroups(records);
            next.writeHead();
            next.writeHead();
            next.file.sync();
            head = new Head(id, next.end);
        }
        disk.rename(Layout.NEXT_CHANGE_LOG, Layout.CHANGE_LOG);
        disk.syncNames();
        return open(disk, head);
    }

    private void appendInGroups(List<Change> records) throws IOException {
        int from = 0;
        long bytes = 0;
        for (int i = 0; i < records.size(); i++) {
            Change record = records.get(i);
            bytes += record.key().length() + record.value().orElseThrow().length();
            if (bytes >= REWRITE_GROUP_BYTES || i == records.size() - 1) {
                append(records.subList(from, i + 1));
                from = i + 1;
                bytes = 0;
            }
        }
    }

    /** The length of the file. */
    long bytes() {
        return end;
    }

    /** Appends one group. It counts only if it is complete. */
    void append(List<Change> changes) throws IOException {
        if (changes.isEmpty()) {
            return;
        }
        List<RawEntry> entries = new ArrayList<>(changes.size());
        changes.forEach(change -> entries.add(encode(change)));
        int length = EntryFormat.sizeOf(entries);
        // The offset only enters a checksum, so it may wrap around. The end of the file takes the place of the
        // terminator.
        file.write(end, FORMAT.group(entries, (int) end, id).limit(length));
        end += length;
    }

    /** Syncs, and then notes that in one copy of the head. A crash can spoil only that copy, and only until the next sync. */
    void sync() throws IOException {
        file.sync();
        writeHead();
    }

    /** Makes everything durable, so that the next start can continue this file. */
    void finish() throws IOException {
        sync();
        sync();
        file.sync();
    }

    private void writeHead() throws IOException {
        file.write((long) nextCopy * Layout.BLOCK_BYTES, new Head(id, end).encode());
        nextCopy = 1 - nextCopy;
    }

    private static RawEntry encode(Change change) {
        Bytes key = change.key();
        if (change.value().isEmpty()) {
            return new RawEntry(RawEntry.Kind.RECORD, DELETE, key);
        }
        Bytes value = change.value().get();
        ByteBuffer payload = ByteBuffer.allocate(key.length() + value.length());
        payload.put(key.unsafeBuffer()).put(value.unsafeBuffer());
        return new RawEntry(RawEntry.Kind.RECORD, key.length(), Bytes.wrap(payload.array()));
    }

    /** The change in an entry; empty if no change log has such an entry. */
    static Optional<Change> decode(long keyLength, byte[] payload) {
        if (keyLength == DELETE) {
            return Optional.of(Change.delete(Bytes.wrap(payload)));
        }
        if (keyLength < 0 || keyLength > payload.length) {
            return Optional.empty();
        }
        int at = (int) keyLength;
        return Optional.of(Change.put(Bytes.wrap(payload, 0, at), Bytes.wrap(payload, at, payload.length - at)));
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
