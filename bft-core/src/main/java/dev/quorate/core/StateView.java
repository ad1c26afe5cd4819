package dev.quorate.core;

import java.io.IOException;

/**
 * A point-in-time view of a service's state, which another thread writes while execution continues. See
 * {@link ReplicatedService#freeze}. A replica has at most one view open at a time.
 */
public interface StateView extends AutoCloseable {
    /**
     * Writes what {@link ReplicatedService#snapshot} would have written at the moment of
     * {@link ReplicatedService#freeze}. Called at most once, on a thread other than the service's. The writing thread
     * is interrupted if the replica stops meanwhile.
     */
    void write(SnapshotWriter out) throws IOException;

    /** Releases the view. Called once, on the service's thread, even if the view was never written. */
    @Override
    default void close() {}
}
