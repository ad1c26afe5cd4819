package dev.quorate.core.storage;

import dev.quorate.crypto.Bytes;
import java.io.Closeable;
import java.util.List;
import java.util.Optional;

/**
 * The storage engine for the map of a {@link dev.quorate.core.MapService}: a durable table of records. The replica checks what it
 * reads against digests, so an engine needs no ordering, versioning or transactions beyond {@link #write}.
 *
 * <p>Nearly all records are nodes of a tree. A node's key has 45 bytes and begins with the position at which the node was
 * created. Its value is usually a few KiB long, rarely up to 1 MiB + 3 KiB, and never changes. Most nodes are written once and
 * deleted once.
 *
 * <p>An engine that finds its own files corrupt throws a {@link StoreException} with {@link StoreException.Reason#DAMAGED}. The
 * replica then calls {@link #setAside}, and rebuilds the map. Any other exception stops the replica.
 *
 * <p>{@link #get} and {@link #salvage} may be called by any thread at any time, even during {@link #setAside} and {@link #close}.
 * Once a durable engine is closed, {@code get} throws and {@code salvage} finds nothing. The other methods are called by one
 * thread at a time.
 */
public interface StateEngine extends Closeable {
    /**
     * A write to one record.
     *
     * @param value empty to delete the record, which need not exist
     */
    record Change(Bytes key, Optional<Bytes> value) {
        public static Change put(Bytes key, Bytes value) {
            return new Change(key, Optional.of(value));
        }

        public static Change delete(Bytes key) {
            return new Change(key, Optional.empty());
        }
    }

    /** Returns the value of a record, or empty if there is none. */
    Optional<Bytes> get(Bytes key) throws StoreException;

    /**
     * Applies changes atomically and in order. Every completed write survives a process crash. A power failure may undo the last
     * writes, but none up to the last synced one, and never an earlier one without all later ones.
     *
     * @param sync whether to return only when this write and all before it would survive a power failure
     */
    void write(List<Change> changes, boolean sync) throws StoreException;

    /**
     * Durably empties the engine, and keeps the old records for {@link #salvage}. If records have already been set aside, they
     * are retained and the current ones are deleted. An engine that is too damaged to be opened does this automatically.
     */
    void setAside() throws StoreException;

    /** Returns a record that was set aside, even before a restart, or empty if it is absent or unreadable. Its value may be wrong. */
    Optional<Bytes> salvage(Bytes key);

    /** Deletes any records that were set aside. */
    void dropSalvage() throws StoreException;

    /**
     * Checks that a restart would find every record, even if files were deleted while the engine had them open, and saves the
     * records again if it can. The replica calls this every few seconds. By default, it does nothing.
     *
     * @since 2.0
     */
    default void inspect() throws StoreException {}

    /** Releases the engine. Closing again does nothing. */
    @Override
    void close() throws StoreException;
}
