package dev.quorate.core.storage;

import dev.quorate.core.storage.disk.Disk;
import dev.quorate.core.storage.disk.DiskFile;
import dev.quorate.crypto.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Appends to the last segment of a log, and moves on to the next one. After an exception it is of no use any more. */
final class LogWriter implements Closeable {
    /** How many syncs of the log may pass until the mark is synced, too. It is written after every one of them. */
    private static final int SYNCS_FOR_EACH_MARK = 64;

    private final Disk disk;
    private final Bytes salt;
    private final Segments segments;
    private final MarkFile mark;
    private final boolean syncing;
    private final LogState state;
    private final NavigableMap<Long, Long> highest;

    /** All segments that a restart would read. They stay open, so that one that is deleted can be saved. */
    private final NavigableMap<Long, DiskFile> files = new TreeMap<>();

    private DiskFile file;
    private EntryFormat format;
    private long number;
    private int end;
    /** How far the segment was reported durable. A reader takes a gap before this for damage, and one after it for a crash. */
    private int reported;

    private int capacity;
    private int syncs;
    private boolean hasLostLog;

    /**
     * Goes on with a new last segment.
     *
     * @param syncing whether groups are synced
     * @param state what the log adds up to so far
     * @param highest the highest sequence number in each segment
     */
    LogWriter(
            Disk disk,
            SegmentHeader last,
            Segments segments,
            MarkFile mark,
            boolean syncing,
            LogState state,
            NavigableMap<Long, Long> highest)
            throws IOException {
        this.disk = disk;
        this.salt = last.salt();
        this.segments = segments;
        this.mark = mark;
        this.syncing = syncing;
        this.state = state;
        this.highest = new TreeMap<>(highest);
        hasLostLog = disk.list().contains(Layout.LOST_LOG);
        try {
            for (long earlier : this.highest.headMap(last.number()).keySet()) {
                files.put(earlier, disk.open(Layout.segment(earlier)));
            }
            begin(last);
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
        // What was copied to it was in the one before.
        this.highest.put(number, highest.getOrDefault(number - 1, -1L));
    }

    private void begin(SegmentHeader header) throws IOException {
        file = disk.open(Layout.segment(header.number()));
        files.put(header.number(), file);
        format = new EntryFormat(salt, header.number());
        number = header.number();
        end = header.filled();
        reported = end;
        capacity = (int) Math.min(file.size(), Integer.MAX_VALUE);
        highest.put(number, -1L);
    }

    LogState state() {
        return state;
    }

    /** The name of the file that it appends to. */
    String fileName() {
        return Layout.segment(number);
    }

    /** The names of all segments that a restart would read. */
    List<String> fileNames() {
        return files.keySet().stream().map(Layout::segment).toList();
    }

    /** Whether so many entries, with so many bytes in all, fit into the segment. */
    boolean hasCapacity(int entries, long bytes) {
        return bytes + (long) entries * (EntryFormat.HEADER_BYTES + EntryFormat.ALIGNMENT) <= room();
    }

    /** Appends a group. That takes no sync unless it needs a new segment. */
    void write(List<RawEntry> group) throws IOException {
        int from = 0;
        while (from < group.size()) {
            int to = from;
            long bytes = 0;
            while (to < group.size() && bytes + EntryFormat.sizeOf(group.get(to)) <= room()) {
                bytes += EntryFormat.sizeOf(group.get(to++));
            }
            if (to == from) {
                rotate(EntryFormat.sizeOf(group.subList(from, from + 1)));
            } else {
                writeInSegment(group.subList(from, to));
                from = to;
            }
        }
    }

    /** How many bytes of entries fit in; whole blocks, and the one of the terminator is not among them. */
    private int room() {
        return (capacity - end) / Layout.BLOCK_BYTES * Layout.BLOCK_BYTES - Layout.BLOCK_BYTES;
    }

    private void writeInSegment(List<RawEntry> group) throws IOException {
        file.write(end, format.blocks(group, end, reported));
        end += EntryFormat.sizeOf(group);
        for (RawEntry entry : group) {
            state.apply(entry);
            if (entry.kind() == RawEntry.Kind.RECORD) {
                highest.merge(number, entry.number(), Math::max);
            }
        }
    }

    /** Returns when all groups are as durable as they are to be. */
    void settle() throws IOException {
        settle(syncing);
    }

    private void settle(boolean durably) throws IOException {
        if (reported == end) {
            return;
        }
        if (durably) {
            file.sync();
        }
        reported = end;
        mark.write(mark.mark().at(number, end));
        if (durably && ++syncs % SYNCS_FOR_EACH_MARK == 0) {
            mark.sync();
        }
    }

    /** The next segment's header says where this one ends, so this one must be durable first. */
    private void rotate(int room) throws IOException {
        if (!syncing || reported < end) {
            file.sync();
        }
        begin(segments.make(number + 1, end, state.carried(), List.of(), room));
        mark.write(mark.mark().at(number, end));
        mark.sync();
    }

    /** Makes sure that records below {@code floor} are never recovered again, and deletes what holds nothing else. */
    void discardBelow(long floor) throws IOException {
        long before = state.firstSegment();
        long first = before;
        while (first < number && highest.get(first) < floor) {
            first++;
        }
        write(List.of(RawEntry.floor(floor, first)));
        settle(true);
        mark.sync();
        for (long unneeded = before; unneeded < first; unneeded++) {
            highest.remove(unneeded);
            disk.requirePresent(Layout.segment(unneeded));
            files.remove(unneeded).close();
            segments.retire(unneeded);
        }
        if (hasLostLog && mark.mark().status() == Mark.Status.SOUND) {
            // The replica has rejoined, so the cluster has outlived the loss.
            disk.delete(Layout.LOST_LOG);
            hasLostLog = false;
        }
    }

    /** Makes everything durable. */
    void sync() throws IOException {
        file.sync();
        settle(false);
    }

    @Override
    public void close() throws IOException {
        for (DiskFile segment : files.values()) {
            segment.close();
        }
    }
}
