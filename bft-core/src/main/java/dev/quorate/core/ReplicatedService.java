package dev.quorate.core;

import dev.quorate.core.keyed.KeyedFormat;
import dev.quorate.core.timer.TimerSource;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/**
 * A service that Quorate replicates: the state machine in state machine replication.
 *
 * <p>All replicas execute the same operations in the same order, so the service must be <em>deterministic</em>: its results and
 * its state may depend only on its previous state and the {@link Operation}. They must not depend on the clock or randomness (the
 * operation provides both), the iteration order of hash maps, other threads, or external input (see {@link PredictingService}).
 *
 * <p>A replica checks the code at startup, and refuses a service that can reach such inputs, or that reads changing state which its
 * snapshot does not save.
 *
 * <p>A running replica calls the service from a single thread, unless a method states otherwise. Methods may be slow, but the
 * replica executes nothing else meanwhile.
 */
public interface ReplicatedService {
    /**
     * Executes one operation and returns its result (not null, at most {@code maxResultBytes} long).
     *
     * <p>To refuse an operation, throw an {@link OperationRefusedException}: its reason reaches the client. Any other exception
     * does no harm to the replica either, but the client gets an error reply without the message, because messages tend to differ
     * from machine to machine. Changes made before the exception are not rolled back, so they must be the same on every replica.
     */
    byte[] execute(Operation operation) throws Exception;

    /**
     * Returns the name of the method or command that an operation calls, for the log of a replica that halts or hangs in it, or
     * whose result differs. Empty by default. This runs for every operation and on any thread, so inspect only the operation's
     * first bytes, never the state, and take no lock.
     */
    default Optional<String> methodOf(Operation operation) {
        return Optional.empty();
    }

    /**
     * Describes a key of the service's map, for the log of a replica whose writes differ. Empty by default. This runs on any
     * thread, so it must not read the state.
     */
    default Optional<String> describeKey(Bytes key) {
        return Optional.empty();
    }

    /**
     * Returns the service's timers; none by default. A replica calls this once, at startup. A
     * {@linkplain dev.quorate.core.wrapper wrapper} must forward this method.
     */
    default Optional<TimerSource> timerSource() {
        return Optional.empty();
    }

    /** Writes the whole state. Equal states must produce equal bytes, so iterate over sorted collections. */
    void snapshot(SnapshotWriter out) throws IOException;

    /**
     * Quickly captures the current state, so that it can be written while execution continues. If this returns empty, as it does
     * by default, {@link #snapshot} is called, and execution waits until it has finished.
     *
     * <p>At most one view is open at a time.
     *
     * <p>Override this for large states. Use persistent data structures, or copy on write while a view is open.
     */
    default Optional<StateView> freeze() throws IOException {
        return Optional.empty();
    }

    /**
     * Executes a fast read, for {@link BftClient#read} in a cluster with {@code fastReads}. It must not change the state.
     * {@link #execute} must accept the same operation and give the same result, because the read falls back to consensus if too
     * few replicas agree. If this method throws, as it does by default, the read falls back at once. A
     * {@linkplain BftClient#readingFrom local read} calls this method too, but fails instead, and its replica logs the exception.
     */
    default ReadResult read(Operation operation) throws Exception {
        throw new UnsupportedOperationException("this service supports only ordered reads");
    }

    /** Replaces the whole state with one that {@link #snapshot} wrote, perhaps on another machine. */
    void restore(SnapshotReader in) throws IOException;

    /**
     * Returns the newest service version that this code can run. Raise it by one whenever results or states change.
     *
     * <p>The cluster's configuration says which version is in effect, and {@link Operation#serviceVersion},
     * {@link SnapshotWriter#serviceVersion} and {@link SnapshotReader#serviceVersion} report it. In each version, the code must
     * give the same results and write the same states as the code that introduced it. This is what makes rolling upgrades
     * possible.
     */
    default int newestServiceVersion() {
        return 0;
    }

    /** Returns the oldest service version that this code can still run. A replica refuses to start in a cluster at an older one. */
    default int oldestServiceVersion() {
        return 0;
    }

    /**
     * Migrates the state from {@code version - 1} to {@code version}. It runs once, at the same position in every replica, when
     * administrators have {@linkplain ClusterChange#raiseServiceVersion raised the version}. It must be deterministic. A cluster
     * that begins at a version does not run the migrations up to it.
     *
     * <p>Clients wait meanwhile. If the migration throws, the earlier state is {@linkplain #restore restored}, and the version is
     * not raised.
     */
    default void migrateToVersion(int version) throws Exception {}

    /**
     * Returns the settings and types that all replicas must share to produce the same results in a service version, keyed by a
     * name that appears in logs. Two replicas refuse to work together if their values for a name differ.
     * Names that only one of them declares are ignored. Empty by default. This runs on any thread, so it must not read the state.
     */
    default Map<String, String> declarations(int version) {
        return Map.of();
    }

    /**
     * Answers a call that a {@link Decision} refuses, in place of {@link #execute}. The call must not run. A {@link MapService}
     * with {@link KeyedCalls} stores the refusal as the outcome of the call's idempotency key, or returns the key's existing
     * outcome. A wrapper around such a service must forward this method; other services should not override it. A wrapper that
     * extends no {@link dev.quorate.core.wrapper.ServiceWrapper} also gets this call before each keyed call, with a refusal that
     * only asks whether keys are supported.
     *
     * @param refusal the exception to throw, unless the call's key has another outcome
     */
    default byte[] answerRefused(Operation operation, OperationRefusedException refusal) throws Exception {
        KeyedFormat.warnOfLostOutcome(operation, refusal);
        throw refusal;
    }
}
