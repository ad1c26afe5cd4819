package dev.quorate.sample.kv.legacy;

import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import java.util.Iterator;
import java.util.Optional;

/**
 * Shows a store that has not migrated as one map, so that its operations are written once. The lower keys are in {@code moved},
 * and the higher ones in {@code old}.
 *
 * <p>It does less than {@link StateMap} promises, and enough for the store. Writes to {@code old} are not rolled back, but no
 * operation fails after one. A range holds users' entries only, and must be read before the next write.
 */
record SplitMap(StateMap moved, OldEntries old) implements StateMap {
    @Override
    public Optional<Bytes> get(Bytes key) {
        return old.owns(key) ? old.get(key) : moved.get(key);
    }

    @Override
    public void put(Bytes key, Bytes value) {
        if (old.owns(key)) {
            old.put(key, value);
        } else {
            moved.put(key, value);
        }
    }

    @Override
    public boolean delete(Bytes key) {
        return old.owns(key) ? old.delete(key) : moved.delete(key);
    }

    @Override
    public Iterable<Entry> range(Bytes from, Optional<Bytes> to) {
        return () -> new Iterator<>() {
            private final Iterator<Entry> lower = moved.range(from, to).iterator();
            private final Iterator<Entry> higher = old.range(from, to);

            @Override
            public boolean hasNext() {
                return lower.hasNext() || higher.hasNext();
            }

            @Override
            public Entry next() {
                return lower.hasNext() ? lower.next() : higher.next();
            }
        };
    }

    /** The last removal is an entry, too. */
    @Override
    public long size() {
        return moved.size() + old.count() + 1;
    }

    @Override
    public long bytes() {
        return moved.bytes() + old.bytes();
    }
}
