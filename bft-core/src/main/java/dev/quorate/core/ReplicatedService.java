package dev.quorate.core;

import java.io.IOException;
import java.util.Optional;

/**
 * The one class to write: a service that Quorate replicates.
 *
 * <p>All replicas execute the same operations in the same order, so the service has to be <em>deterministic</em>: its
 * results and its state may depend on its state and on the {@link Operation} only. Not on the clock or on randomness (the
 * operation has both), on the iteration order of hash maps, on threads of its own, or on anything outside (see {@link
 * PredictingService}).
 *
 * <p>Threading: one thread at a time calls, always the same one while a replica runs. The methods may take their time,
 * but the replica executes nothing else meanwhile.
 */
public interface ReplicatedService {
    /**
     * Executes one operation and returns its result (not null, at most {@code maxResultBytes} long).
     *
     * <p>To refuse an operation, throw an {@link OperationRefusedException}: its reason reaches the client. Any other
     * exception does no harm to the replica either, but the client gets an error reply without the message, because
     * messages tend to differ from machine to machine. What the service changed before it threw stays changed, so those
     * changes have to be the same everywhere.
     */
    byte[] execute(Operation operation) throws Exception;

    /** Writes the whole state. Equal states have to write equal bytes: iterate over sorted collections. */
    void snapshot(SnapshotWriter out) throws IOException;

    /**
     * Hands out the present state quickly, so that it can be written while the service goes on. Returns empty (the
     * default) if the service cannot: then {@link #snapshot} is called, and execution waits until it has finished.
     *
     * <p>There is at most one view at a time: the next is asked for once this one is closed.
     *
     * <p>Worth it for large states. Use persistent data structures, or copy on write while a view is open.
     */
    default Optional<StateView> freeze() throws IOException {
        return Optional.empty();
    }

    /**
     * Reads without changing anything: for {@link BftClient#read} in a cluster with {@code fastReads}. The operation is
     * the same as one for {@link #execute}, which has to give the same result, because a read on which not enough
     * replicas agree is ordered. If this method throws, as it does by default, the read is ordered at once.
     */
    default ReadResult read(Operation operation) throws Exception {
        throw new UnsupportedOperationException("this service supports only ordered reads");
    }

    /** Replaces the whole state by one that {@link #snapshot} wrote, perhaps on another machine. */
    void restore(SnapshotReader in) throws IOException;
}
