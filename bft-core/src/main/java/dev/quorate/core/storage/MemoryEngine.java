package dev.quorate.core.storage;

import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A non-persistent engine on the heap, for {@code memory} mode and for tests. Thread-safe. */
public final class MemoryEngine implements StateEngine {
    private Map<Bytes, Bytes> records = new HashMap<>();
    private long bytes;

    /** Null if nothing is set aside. */
    private Map<Bytes, Bytes> aside;

    @Override
    public synchronized Optional<Bytes> get(Bytes key) {
        return Optional.ofNullable(records.get(key));
    }

    @Override
    public synchronized void write(List<Change> changes, boolean sync) {
        for (Change change : changes) {
            Bytes key = change.key();
            Bytes old;
            if (change.value().isPresent()) {
                old = records.put(key.compact(), change.value().get().compact());
                bytes += key.length() + change.value().get().length();
            } else {
                old = records.remove(key);
            }
            bytes -= old == null ? 0 : key.length() + old.length();
        }
    }

    /** A copy of the records, in key order. */
    List<Change> records() {
        List<Change> all = new ArrayList<>();
        synchronized (this) {
            records.forEach((key, value) -> all.add(Change.put(key, value)));
        }
        all.sort(Comparator.comparing(Change::key));
        return all;
    }

    /** The total length of the records' keys and values, with {@code overhead} more bytes for each record. */
    synchronized long bytes(int overhead) {
        return bytes + (long) records.size() * overhead;
    }

    @Override
    public synchronized void setAside() {
        aside = aside == null ? records : aside;
        records = new HashMap<>();
        bytes = 0;
    }

    @Override
    public synchronized Optional<Bytes> salvage(Bytes key) {
        return Optional.ofNullable(aside).map(old -> old.get(key));
    }

    @Override
    public synchronized void dropSalvage() {
        aside = null;
    }

    @Override
    public void close() {
        // It holds nothing but memory.
    }
}
