package dev.quorate.core.storage;

import java.util.List;

/**
 * The log of a {@link ReplicaStore} that can append now and sync later. A write then takes one sync at each replica instead of three.
 * It fails as its store does, and is for the thread that appends, which may be one that also serves connections.
 */
public interface DeferredLog {
    /**
     * Appends to the log. The group survives the death of the process. It survives a loss of power after the next {@link #sync}, {@link
     * ReplicaStore#append} or {@link ReplicaStore#close}. Until then, no entry is recovered without all earlier ones, and neither is a later
     * {@link ReplicaStore#discardBelow}.
     */
    void write(List<LogEntry> group) throws StoreException;

    /** Makes all that was written as durable as the store's {@link Durability} promises. */
    void sync() throws StoreException;

    /** Whether it can take so many records, of so many bytes in all, without slow work such as making a file. Never blocks. */
    boolean hasCapacity(int records, long bytes);
}
