package dev.quorate.core.storage;

import dev.quorate.core.storage.ChangeLog.Head;
import dev.quorate.core.storage.StateEngine.Change;
import dev.quorate.core.storage.disk.Disk;
import dev.quorate.core.storage.disk.DiskFile;
import dev.quorate.crypto.files.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/** Reads a {@link ChangeLog} into memory. Writes nothing, and allocates nothing that the file is too short for. */
final class ChangeLogReader {
    private static final int WINDOW_BYTES = 64 << 10;

    /**
     * The condition of a change log.
     *
     * @param isDamaged whether a synced write cannot be read
     * @param cleanHead present if both copies of the head are sound, and the file ends where the newer one says
     */
    record Result(boolean isDamaged, Optional<Head> cleanHead) {}

    private record Entry(Change change, EntryFormat.Header header) {}

    private final DiskFile file;
    private final long size;
    private ByteBuffer window = ByteBuffer.allocate(0);
    private long windowStart;

    private ChangeLogReader(DiskFile file) throws IOException {
        this.file = file;
        this.size = file.size();
    }

    /** Applies the change log's writes, up to the first that is incomplete. */
    static Result replay(Disk disk, MemoryEngine into) throws IOException {
        try (DiskFile file = disk.openToRead(Layout.CHANGE_LOG)) {
            List<Head> heads = new ArrayList<>();
            Head.read(disk, file, 0).ifPresent(heads::add);
            Head.read(disk, file, 1).ifPresent(heads::add);
            Optional<Head> newest = heads.stream().max(Comparator.comparingLong(Head::syncedEnd));
            if (newest.isEmpty()) {
                return new Result(true, Optional.empty());
            }
            long synced = newest.get().syncedEnd();
            long end = new ChangeLogReader(file).replay(newest.get().id(), into);
            boolean clean = heads.size() == 2 && end == synced && file.size() == end;
            return new Result(end < synced, clean ? newest : Optional.empty());
        }
    }

    /** Returns where the last complete group ends. */
    private long replay(int id, MemoryEngine into) throws IOException {
        List<Change> group = new ArrayList<>();
        long end = ChangeLog.START;
        long offset = end;
        for (Entry entry = entryAt(offset); entry != null && entry.header().reported() == id; entry = entryAt(offset)) {
            group.add(entry.change());
            offset += entry.header().entryBytes();
            if (entry.header().isLast()) {
                into.write(group, false);
                group.clear();
                offset += Math.floorMod(-offset, Layout.BLOCK_BYTES);
                end = offset;
            }
        }
        return end;
    }

    /** Applies every change that is still readable, whatever lies between them. */
    static void salvage(Disk disk, String name, MemoryEngine into) {
        try (DiskFile file = disk.openToRead(name)) {
            ChangeLogReader reader = new ChangeLogReader(file);
            for (long offset = ChangeLog.START; offset < reader.size; ) {
                Entry entry = reader.entryAt(offset);
                if (entry != null) {
                    into.write(List.of(entry.change()), false);
                }
                offset += entry == null ? EntryFormat.ALIGNMENT : entry.header().entryBytes();
            }
        } catch (IOException e) {
            LoggerFactory.getLogger(FileStore.class)
                    .warn("The rest of {} in {} cannot be salvaged: {}", name, disk, PrivateFiles.explain(e));
        }
    }

    /** Null if no sound entry begins there. Offsets must not decrease from call to call. */
    private Entry entryAt(long offset) throws IOException {
        if (offset + EntryFormat.HEADER_BYTES > size) {
            return null;
        }
        if (offset + EntryFormat.HEADER_BYTES > windowStart + window.limit()) {
            windowStart = offset;
            window = ByteBuffer.wrap(Layout.readExactly(file, offset, (int) Math.min(WINDOW_BYTES, size - offset)));
        }
        EntryFormat.Header header =
                ChangeLog.FORMAT.header(window.position((int) (offset - windowStart)), (int) offset);
        if (header == null || offset + header.entryBytes() > size) {
            return null;
        }
        byte[] payload = Layout.readExactly(file, offset + EntryFormat.HEADER_BYTES, header.length());
        if (EntryFormat.checksum(payload) != header.payloadChecksum()) {
            return null;
        }
        return ChangeLog.decode(header.number(), payload)
                .map(change -> new Entry(change, header))
                .orElse(null);
    }
}
