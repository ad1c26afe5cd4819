package dev.quorate.core.runtime;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.storage.Condition;
import dev.quorate.core.storage.LogEntry;
import dev.quorate.core.storage.Recovered;
import dev.quorate.core.storage.ReplicaStore;
import dev.quorate.core.storage.StoreException;
import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * A seeded store holds a state before its replica's first start. Its replica treats it as an empty one: it rejoins unless it is told
 * that it never ran. The store is marked as rejoining, so that releases that know no seeds never take it for a memory either.
 */
public final class Seeds {
    /** Not empty from the seeding until the first start. */
    private static final String CELL = "seeded";

    private Seeds() {}

    /** Keeps a state in a new store. Its map must be in the engine already. */
    public static void keep(ReplicaStore store, SequenceNumber at, StateImage image) throws StoreException {
        store.keep(StoredImages.toSnapshot(at, image));
    }

    /** Marks a new store as seeded, and leaves nothing in its log but {@code records}. */
    public static void mark(ReplicaStore store, List<LogEntry.Logged> records) throws StoreException {
        store.startOver();
        List<LogEntry> entries = new ArrayList<>(records);
        entries.add(new LogEntry.Cell(CELL, Bytes.wrap(new byte[] {1})));
        store.append(entries);
    }

    /** Whether no replica has started with this seeded store. */
    public static boolean isUnused(Recovered contents) {
        return contents.condition() != Condition.LOST
                && !contents.cells().getOrDefault(CELL, Bytes.EMPTY).isEmpty();
    }

    /** What the first start stores. */
    static LogEntry used() {
        return new LogEntry.Cell(CELL, Bytes.EMPTY);
    }
}
