package dev.quorate.core.storage;

import java.util.List;

/**
 * The log of a {@link ReplicaStore} that can append now and sync later. A write then takes one sync at each replica instead of
 * three. Failures are handled as in the store. Only the appending thread uses it, and that thread may also serve connections.
 */
public interface DeferredLog {
    /**
     * Appends to the log. The group survives a process crash. It survives a power failure after the next {@link #sync},
     * {@link ReplicaStore#append} or {@link ReplicaStore#close}. Until then, no entry is recovered without all earlier ones, and
     * neither is a later {@link ReplicaStore#discardBelow}.
     */
    void write(List<LogEntry> group) throws StoreException;

    /** Makes all writes so far as durable as the store's {@link Durability} promises. */
    void sync() throws StoreException;

    /**
     * Returns whether the log can accept the given number of records and total bytes without slow work, such as creating a file.
     * Never blocks.
     */
    boolean hasCapacity(int records, long bytes);
}
