package dev.quorate.core.storage;

import dev.quorate.core.storage.disk.Disk;
import dev.quorate.core.storage.disk.DiskFile;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Reads what is left of a log that no longer binds its replica. Its records are signed, so they stay true. They may be the only proof
 * of the store's state, and a restore needs them if too many replicas have lost their stores at once.
 */
final class LogSalvage {
    private final Disk disk;
    private final LogState state = new LogState();
    private final List<RawEntry> records = new ArrayList<>();

    private LogSalvage(Disk disk) {
        this.disk = disk;
    }

    /** Reads every undamaged entry of the segments, also beyond damage, and without the identity or the mark. */
    static LogSalvage ofSegments(Disk disk) throws IOException {
        NavigableMap<Long, Optional<SegmentHeader>> headers = new TreeMap<>();
        for (String name : disk.list()) {
            OptionalLong number = Layout.segmentNumber(name);
            if (number.isPresent()) {
                headers.put(number.getAsLong(), SegmentHeader.decode(Layout.readBlock(disk, name)));
            }
        }
        Optional<IdentityFile> identity =
                disk.list().contains(Layout.IDENTITY) ? IdentityFile.read(disk) : Optional.empty();
        Optional<Bytes> salt = identity.map(IdentityFile::salt)
                .or(() -> headers.descendingMap().values().stream()
                        .flatMap(Optional::stream)
                        .map(SegmentHeader::salt)
                        .findFirst());
        LogSalvage log = new LogSalvage(disk);
        if (salt.isPresent()) {
            for (long number : headers.keySet()) {
                int end = headers.getOrDefault(number + 1, Optional.empty())
                        .filter(next -> next.salt().equals(salt.get()))
                        .map(SegmentHeader::previousEnd)
                        .orElse(Integer.MAX_VALUE);
                log.read(Layout.segment(number), new EntryFormat(salt.get(), number), end);
            }
        }
        log.records.removeIf(record -> record.number() < log.state.floor());
        return log;
    }

    /** Reads the records that were set aside; none if there is no such file. */
    static LogSalvage ofLostLog(Disk disk) throws IOException {
        LogSalvage log = new LogSalvage(disk);
        if (disk.list().contains(Layout.LOST_LOG)) {
            Optional<SegmentHeader> header = SegmentHeader.decode(Layout.readBlock(disk, Layout.LOST_LOG));
            if (header.isPresent()) {
                log.read(
                        Layout.LOST_LOG,
                        new EntryFormat(header.get().salt(), header.get().number()),
                        Integer.MAX_VALUE);
            }
        }
        return log;
    }

    /** Copies the readable records into {@link Layout#LOST_LOG}, after those that an unfinished rejoin has left there. */
    static void setAside(Disk disk, Bytes salt) throws IOException {
        List<RawEntry> found = ofSegments(disk).records;
        if (!found.isEmpty()) {
            Set<RawEntry> all = new LinkedHashSet<>(ofLostLog(disk).records);
            all.addAll(found);
            int start = SegmentHeader.BYTES;
            Layout.replace(
                    disk,
                    Layout.LOST_LOG,
                    new SegmentHeader(salt, 1, 0, start, start).encode(),
                    new EntryFormat(salt, 1).group(List.copyOf(all), start, 0));
        }
    }

    private void read(String name, EntryFormat format, int end) throws IOException {
        try (DiskFile file = disk.openToRead(name)) {
            for (RawEntry entry : SegmentReader.salvage(file, format, end)) {
                state.apply(entry);
                if (entry.kind() == RawEntry.Kind.RECORD) {
                    records.add(entry);
                }
            }
        }
    }

    List<LogEntry.Logged> records() {
        return records.stream().map(RawEntry::toRecord).toList();
    }

    SortedMap<String, Bytes> cells() {
        return state.cells();
    }
}
