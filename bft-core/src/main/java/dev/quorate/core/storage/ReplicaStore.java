package dev.quorate.core.storage;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.MessageSizes;
import java.io.Closeable;
import java.util.List;
import java.util.Optional;

/**
 * A replica's persistent storage: an append-only log of records, a few named cells that each hold their latest value, and
 * snapshots. A {@link StoreProvider} opens it.
 *
 * <p>Every method returns once its effects are as durable as the store's {@link Durability} promises. If one throws a
 * {@link StoreException} with {@link StoreException.Reason#FAILED}, no part of that call can be assumed done, and the store
 * refuses further work: stop the replica, fix the cause and open the store again.
 *
 * <p>{@link #keep} may run concurrently with the other methods, which are called by one thread at a time.
 */
public interface ReplicaStore extends Closeable {
    /** The maximum length of a record, in bytes: no valid cluster configuration allows a longer one. */
    int MAX_RECORD_BYTES = MessageSizes.MAX_RECORD_BYTES;
    /** The maximum length of a cell's value, in bytes. */
    int MAX_CELL_BYTES = 8 << 20;
    /** The maximum number of cells. */
    int MAX_CELLS = 128;

    /** Returns the guarantee that {@link #append} gives. */
    Durability durability();

    /**
     * Appends to the log, with one sync for the whole group. After a crash during this call, any prefix of the group may be
     * present. Records below the last discarded position are no longer needed, and are skipped.
     *
     * @throws IllegalArgumentException if an entry is too long or there are too many cells; then nothing is appended
     */
    void append(List<LogEntry> group) throws StoreException;

    /**
     * Returns this store's log, for appending without a sync. By default there is none, and a replica
     * {@linkplain #append appends} every record.
     */
    default Optional<DeferredLog> deferredLog() {
        return Optional.empty();
    }

    /**
     * Stores a snapshot atomically, even across a crash, replacing any with the same sequence number. Chunks shared with an
     * earlier snapshot are not rewritten.
     */
    void keep(Snapshot snapshot) throws StoreException;

    /**
     * Discards the records and snapshots below a stable checkpoint. Once this returns, they are never recovered again. Cells are
     * retained, and so is the newest snapshot, because a state transfer may reuse parts of it.
     */
    void discardBelow(SequenceNumber stable) throws StoreException;

    /**
     * Resets the store after binding records were lost, or so that a replica that has forgotten its votes can rejoin. Clears the
     * log and the cells, but retains the snapshots. From now on the store is {@link Condition#REJOINING}, even across crashes,
     * until {@link #endRejoin}.
     */
    void startOver() throws StoreException;

    /** Ends the rejoin. The replica may vote again, because the store holds every record that binds it. */
    void endRejoin() throws StoreException;

    /**
     * Opens the engine for the map of a {@link dev.quorate.core.MapService}. Called at most once, and only for such a service.
     * The caller closes the engine before the store. {@link #startOver} leaves the engine unchanged.
     *
     * <p>By default the engine is empty, and stops the replica at the first checkpoint that has entries.
     */
    default StateEngine openEngine() throws StoreException {
        return new NoEngine();
    }

    /**
     * Checks that the store's files still exist, and measures them. A replica calls this every few seconds, on a dedicated
     * thread.
     *
     * @return the disk usage, or empty (the default) if it is unknown
     * @throws StoreException if the store is gone. That stops the replica
     */
    default Optional<DiskUse> inspect() throws StoreException {
        return Optional.empty();
    }

    /** Syncs everything and releases the store. Further calls do nothing. */
    @Override
    void close() throws StoreException;
}
