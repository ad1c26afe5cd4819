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
 * Creates and recognises seeded stores, which hold a state before their replica's first start. A replica treats such a
 * store as empty, and rejoins unless it is started with {@code bootstrap}. The store is marked as rejoining, so that
 * releases that predate seeding do not mistake it for a record of the replica's votes either.
 */
public final class Seeds {
    /** The cell that is set by seeding and cleared at the first start. */
    private static final String CELL = "seeded";

    private Seeds() {}

    /** Writes a state to a new store. The state's map must already be in the engine. */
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

    /** Returns whether the store is seeded and no replica has started with it yet. */
    public static boolean isUnused(Recovered contents) {
        return contents.condition() != Condition.LOST
                && !contents.cells().getOrDefault(CELL, Bytes.EMPTY).isEmpty();
    }

    /** Returns the cell that marks a seeded store as used at the first start. */
    static LogEntry used() {
        return new LogEntry.Cell(CELL, Bytes.EMPTY);
    }
}
