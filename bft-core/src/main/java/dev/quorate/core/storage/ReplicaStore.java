package dev.quorate.core.storage;

import dev.quorate.core.MessageSizes;
import dev.quorate.core.SequenceNumber;
import java.io.Closeable;
import java.util.List;
import java.util.Optional;

/**
 * What one replica remembers: a log of records in the order in which they were appended, a few named cells of which the
 * last value counts, and snapshots. Opened by a {@link StoreProvider}.
 *
 * <p>Every method returns when what it did is as durable as the store's {@link Durability} promises. If one throws a
 * {@link StoreException} with {@link StoreException.Reason#FAILED}, no part of that call can be assumed done, and the
 * store refuses further work: stop the replica, fix the cause and open the store again.
 *
 * <p>{@link #keep} may be called by one thread while another calls the other methods; those are for one thread at a time.
 */
public interface ReplicaStore extends Closeable {
    /** The longest record, in bytes: no valid cluster configuration allows a longer one. */
    int MAX_RECORD_BYTES = MessageSizes.MAX_RECORD_BYTES;
    /** The longest value of a cell, in bytes. */
    int MAX_CELL_BYTES = 8 << 20;
    /** How many cells there may be. */
    int MAX_CELLS = 128;

    /** What {@link #append} promises. */
    Durability durability();

    /**
     * Appends to the log, with one sync for the whole group. After a crash that came before this returned, any prefix of
     * the group may be there. Records below what was last discarded are left out: nobody needs them.
     *
     * @throws IllegalArgumentException if an entry is too long or there are too many cells; then nothing is appended
     */
    void append(List<LogEntry> group) throws StoreException;

    /** This store's log, for appending without a sync. By default there is none, and a replica {@linkplain #append appends} every record. */
    default Optional<DeferredLog> deferredLog() {
        return Optional.empty();
    }

    /**
     * Keeps a snapshot, replacing any with the same sequence number. Chunks that an earlier snapshot has, too, are not
     * written again. After a crash that came before this returned, the snapshot is there whole or not at all.
     */
    void keep(Snapshot snapshot) throws StoreException;

    /**
     * Forgets the records and snapshots below a stable checkpoint. Once this has returned they are never recovered again.
     * The newest snapshot stays in any case, because parts of it may be of use for getting a newer one. Cells stay.
     */
    void discardBelow(SequenceNumber stable) throws StoreException;

    /**
     * Starts over after binding records were lost, or so that a replica without memory may rejoin: the log becomes
     * empty and the cells are deleted; snapshots stay. From now on the store is {@link Condition#REJOINING}, even
     * across crashes, until {@link #endRejoin}.
     */
    void startOver() throws StoreException;

    /** Ends the rejoin. The replica may vote again, because the store holds every record that binds it. */
    void endRejoin() throws StoreException;

    /**
     * Opens the engine for the map of a {@link dev.quorate.core.MapService}. Called at most once, and only for such a service. The
     * caller closes the engine before the store. {@link #startOver} leaves the engine as it is.
     *
     * <p>By default the engine is empty, and stops the replica at the first checkpoint that has entries.
     */
    default StateEngine openEngine() throws StoreException {
        return new NoEngine();
    }

    /**
     * Checks that the store's files are still there, and measures them. A replica calls this every few seconds, on a thread of its own.
     *
     * @return empty if the store cannot tell, as by default
     * @throws StoreException if the store is gone. That stops the replica
     */
    default Optional<DiskUse> inspect() throws StoreException {
        return Optional.empty();
    }

    /** Makes everything durable and gives up the right to use the store. Closing again does nothing. */
    @Override
    void close() throws StoreException;
}
