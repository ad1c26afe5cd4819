package dev.quorate.core.driver;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.storage.Condition;
import dev.quorate.core.storage.Durability;
import dev.quorate.core.storage.LogEntry;
import dev.quorate.core.storage.OpenedStore;
import dev.quorate.core.storage.Recovered;
import dev.quorate.core.storage.ReplicaStore;
import dev.quorate.core.storage.Snapshot;
import dev.quorate.core.storage.StoreOwner;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.core.storage.StoredSnapshot;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** What one replica has on its disk. It outlives the replica, and a test says what a crash costs it. */
public final class TestStore implements ReplicaStore, StoreProvider {
    private record Stored(Snapshot snapshot) implements StoredSnapshot {
        @Override
        public SequenceNumber sequenceNumber() {
            return snapshot.sequenceNumber();
        }

        @Override
        public Bytes certificate() {
            return snapshot.certificate();
        }

        @Override
        public Bytes manifest() {
            return snapshot.manifest();
        }

        @Override
        public List<Digest> chunkDigests() {
            return snapshot.chunks().stream().map(Snapshot.Chunk::digest).toList();
        }

        @Override
        public boolean isComplete() {
            return true;
        }

        @Override
        public Optional<Bytes> chunk(int index) {
            return Optional.of(snapshot.chunks().get(index).content());
        }
    }

    private Condition condition = Condition.FRESH;
    private final List<LogEntry.Logged> records = new ArrayList<>();
    private final SortedMap<String, Bytes> cells = new TreeMap<>();
    private final NavigableMap<SequenceNumber, Snapshot> snapshots = new TreeMap<>();

    public TestStore copy() {
        TestStore copy = new TestStore();
        copy.condition = condition;
        copy.records.addAll(records);
        copy.cells.putAll(cells);
        copy.snapshots.putAll(snapshots);
        return copy;
    }

    /** What was being written last gets to the disk in part: without the last {@code count} records of that kind. */
    public void loseLast(int count, Predicate<Bytes> kind) {
        int left = count;
        for (int i = records.size() - 1; i >= 0 && left > 0; i--) {
            if (kind.test(records.get(i).bytes())) {
                records.remove(i);
                left--;
            }
        }
    }

    /** How many records and states it holds. */
    public int size() {
        return records.size() + snapshots.size();
    }

    /** The records in its log. */
    public List<Bytes> records() {
        return records.stream().map(LogEntry.Logged::bytes).toList();
    }

    /** The log cannot be read any more; the states can. */
    public void damageLog() {
        records.clear();
        cells.clear();
        condition = Condition.LOST;
    }

    @Override
    public OpenedStore open(StoreOwner owner) {
        List<StoredSnapshot> stored = snapshots.descendingMap().values().stream()
                .<StoredSnapshot>map(Stored::new)
                .toList();
        return new OpenedStore(this, new Recovered(condition, records, cells, stored, List.of()));
    }

    @Override
    public Durability durability() {
        return Durability.SYNC;
    }

    @Override
    public void append(List<LogEntry> group) {
        condition = condition == Condition.FRESH ? Condition.INTACT : condition;
        for (LogEntry entry : group) {
            if (entry instanceof LogEntry.Logged record) {
                records.add(record);
            } else if (entry instanceof LogEntry.Cell cell) {
                cells.put(cell.name(), cell.value());
            }
        }
    }

    @Override
    public void keep(Snapshot snapshot) {
        snapshots.put(snapshot.sequenceNumber(), snapshot);
    }

    @Override
    public void discardBelow(SequenceNumber stable) {
        records.removeIf(record -> record.sequenceNumber().compareTo(stable) < 0);
        while (snapshots.size() > 1 && snapshots.firstKey().compareTo(stable) < 0) {
            snapshots.pollFirstEntry();
        }
    }

    @Override
    public void startOver() {
        records.clear();
        cells.clear();
        condition = Condition.REJOINING;
    }

    @Override
    public void endRejoin() {
        condition = Condition.INTACT;
    }

    @Override
    public void close() {
        // It has to be there for the next life.
    }
}
