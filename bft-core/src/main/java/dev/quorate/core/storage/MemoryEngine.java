package dev.quorate.core.storage;

import dev.quorate.crypto.Bytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** An engine on the heap that keeps nothing beyond the process: for the mode {@code memory}, and for tests. Thread-safe. */
public final class MemoryEngine implements StateEngine {
    private Map<Bytes, Bytes> records = new HashMap<>();

    /** Null if nothing is set aside. */
    private Map<Bytes, Bytes> aside;

    @Override
    public synchronized Optional<Bytes> get(Bytes key) {
        return Optional.ofNullable(records.get(key));
    }

    @Override
    public synchronized void write(List<Change> changes, boolean sync) {
        for (Change change : changes) {
            if (change.value().isPresent()) {
                records.put(change.key().compact(), change.value().get().compact());
            } else {
                records.remove(change.key());
            }
        }
    }

    @Override
    public synchronized void setAside() {
        aside = aside == null ? records : aside;
        records = new HashMap<>();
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
