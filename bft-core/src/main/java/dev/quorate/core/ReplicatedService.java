package dev.quorate.core;

import dev.quorate.core.timer.TimerSource;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.util.Map;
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

    /**
     * The name of the method or command that an operation calls, for the log of a replica that halts or hangs in it, or
     * whose result differs. Empty by default. This runs for each operation, and on any thread: look only at its first bytes, and not at the state.
     */
    default Optional<String> methodOf(Operation operation) {
        return Optional.empty();
    }

    /** What a key of the service's map stands for, for the log of a replica whose writes differ. Empty by default. This runs on any thread, so it must not read the state. */
    default Optional<String> describeKey(Bytes key) {
        return Optional.empty();
    }

    /** The service's timers; none by default. A replica asks once, when it starts. A {@linkplain dev.quorate.core.wrapper wrapper} has to pass this method on. */
    default Optional<TimerSource> timerSource() {
        return Optional.empty();
    }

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

    /**
     * The newest version that this code can run. Raise it by one whenever results or states change.
     *
     * <p>The cluster's configuration says which version is in force, and {@link Operation#serviceVersion}, {@link
     * SnapshotWriter#serviceVersion} and {@link SnapshotReader#serviceVersion} repeat it. In each version, the code must give the
     * same results and write the same states as the code that introduced it. So replicas can get new code one at a time.
     */
    default int newestServiceVersion() {
        return 0;
    }

    /** The oldest version that this code can still run. A replica refuses to start in a cluster at an older one. */
    default int oldestServiceVersion() {
        return 0;
    }

    /**
     * Converts the state from {@code version - 1} to {@code version}. It runs once, at the same position in every replica, when
     * administrators have {@linkplain ClusterChange#raiseServiceVersion raised the version}. It must be deterministic. A cluster
     * that begins at a version does not run the migrations up to it.
     *
     * <p>Clients wait meanwhile. If it throws, the earlier state is {@linkplain #restore restored}, and the version is not raised. Below
     * level 3 the replica stops instead, and runs it again at its next start.
     */
    default void migrateToVersion(int version) throws Exception {}

    /**
     * What all replicas must have in common to give the same results in a version of the service: its settings and types, each under a
     * name for the log. From level 3 on, two replicas do not work together if they have different texts under one name. A name that
     * only one of them has does not count. None by default. This runs on any thread, so it must not read the state.
     */
    default Map<String, String> declarations(int version) {
        return Map.of();
    }

    /**
     * Ends a call that a {@link Decision} refuses, in place of {@link #execute}. The call must not run. A {@link MapService} with {@link
     * KeyedCalls} keeps the refusal as the outcome of the call's key, or repeats the outcome that the key has. A service that wraps such a
     * service has to pass this method on. All others leave it alone.
     *
     * @param refusal is thrown, unless the call's key has another outcome
     */
    default byte[] answerRefused(Operation operation, OperationRefusedException refusal) throws Exception {
        KeyedCalls.warnOfLostOutcome(operation);
        throw refusal;
    }
}
