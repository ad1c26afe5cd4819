package dev.quorate.core;

import dev.quorate.core.map.ServiceMap;
import dev.quorate.core.service.Constants;
import dev.quorate.core.timer.TimerSource;
import java.io.IOException;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/**
 * A service that keeps its state in a {@link StateMap}. The library stores the map, takes its checkpoints, transfers it and
 * proves its entries. A subclass therefore implements one method, {@link #execute(Operation, StateMap)}, and has no mutable
 * fields.
 *
 * <p>From feature level 9, the service does not see the prefixes that it has given to {@link KeyedCalls} and
 * {@link dev.quorate.core.timer.MapTimers}: they are absent from reads, ranges, sizes and watches, and a write to them is refused.
 *
 * <p>The rules of {@link ReplicatedService} on determinism and threads apply. Outside a replica, as in a unit test, the map is in
 * memory: call {@link #execute(Operation)}.
 */
public abstract class MapService implements ReplicatedService {
    @SuppressWarnings("this-escape") // The map calls these methods only later.
    private final ServiceMap map =
            new ServiceMap(this::freezeFields, this::restoreFields, this::isMapInUse, this::askWatchRule);

    private Optional<TimerSource> timers = Optional.empty();

    /** Null unless the service understands keys. */
    private KeyedCalls keyed;

    /** Null until a client watches. */
    private Boolean ruleReadsFields;

    protected MapService() {}

    final void keepOutcomesWith(KeyedCalls calls) {
        keyed = calls;
    }

    /**
     * Executes one operation as a transaction, and returns its result (not null, at most {@code maxResultBytes} long). If this
     * method throws, its writes are rolled back. Throw an {@link OperationRefusedException} to tell the client why.
     *
     * <p>An operation is refused and rolled back if it throws an {@link AssertionError}. So is one that
     * exceeds its {@linkplain CallRules#hasBudget budget}, if the cluster has one.
     */
    protected abstract byte[] execute(Operation operation, StateMap state) throws Exception;

    /** Answers a fast read, as {@link ReplicatedService#read} describes. The map is read-only. By default, reads are ordered. */
    protected ReadResult read(Operation operation, StateMap state) throws Exception {
        return ReplicatedService.super.read(operation);
    }

    /**
     * Returns whether a client may {@linkplain BftClient#watch(KeyRange) watch} a range. By default, none may: a watch shows keys
     * and values without {@link #execute}, and so bypasses all access rules there. Throw an {@link OperationRefusedException} to
     * tell the client why not.
     *
     * <p>This runs on the service's thread, between batches, before each answer to a watch and after batches that
     * change its range. It must be quick and free of side effects. A watcher gets a gap instead of changes that this method may not
     * have allowed when they were made.
     *
     * @param state the current map, read-only
     */
    protected boolean mayWatch(ClientId client, KeyRange range, StateMap state) throws OperationRefusedException {
        return false;
    }

    /**
     * Returns whether the answers of {@link #mayWatch} may change with this service's fields. The library cannot see when fields
     * change, so a watch then gets a gap for all changes before its first call. By default, this is true unless the fields are
     * final and hold plain constants. It is asked once.
     *
     * @since 2.0
     */
    protected boolean mayWatchReadsFields() {
        return !Constants.isConstant(this, MapService.class);
    }

    private boolean askWatchRule(ClientId client, KeyRange range, StateMap state) throws OperationRefusedException {
        if (ruleReadsFields == null) {
            ruleReadsFields = mayWatchReadsFields();
        }
        if (ruleReadsFields) {
            map.onRuleReadsFields(new SequenceNumber(Long.MAX_VALUE));
        }
        return mayWatch(client, range, state);
    }

    /**
     * Migrates the map, as {@link ReplicatedService#migrateToVersion} describes. Unlike an operation, this may write any number
     * of entries without needing more heap.
     */
    protected void migrateToVersion(int version, StateMap state) throws Exception {}

    /** Returns a read-only view of the current state, for the methods of a {@link PredictingService} and for tests. */
    public final StateMap state() {
        return map.visibleView();
    }

    /**
     * Captures the state that is still held in fields, like {@link #freeze}. Override this only in a service that used to write
     * snapshots. While the map is empty, checkpoints consist of these bytes alone, exactly as before. Fields are not rolled back,
     * and cannot be proven.
     */
    protected StateView freezeFields() throws IOException {
        return out -> {};
    }

    /** Reads exactly what {@link #freezeFields} wrote, or what the service wrote as its snapshot before it had a map. */
    protected void restoreFields(SnapshotReader in) throws IOException {}

    /**
     * Returns whether the service has begun moving its state to the map. Override this only in a service that used to write
     * snapshots and may be wrapped. The answer must depend only on the service's fields. While it is false, {@link #snapshot}
     * writes just the fields, which keeps snapshots compatible.
     */
    protected boolean isMapInUse() {
        return true;
    }

    /**
     * Runs {@link #execute(Operation, StateMap)} as a transaction. Refuses an operation that has an idempotency key: to support
     * keys, override this method as {@link KeyedCalls} shows.
     */
    @Override
    public byte[] execute(Operation operation) throws Exception {
        KeyedCalls.requireNoKey(operation);
        return map.transact(operation, state -> execute(operation, state));
    }

    @Override
    public byte[] answerRefused(Operation operation, OperationRefusedException refusal) throws Exception {
        return keyed == null
                ? ReplicatedService.super.answerRefused(operation, refusal)
                : keyed.refuse(operation, refusal);
    }

    /** Returns the {@link dev.quorate.core.timer.MapTimers} created for this service, if any. */
    @Override
    public Optional<TimerSource> timerSource() {
        return timers;
    }

    /** Sets what {@link #timerSource} returns, before the replica starts. A {@code MapTimers} calls this automatically. */
    public final void fireTimersWith(TimerSource source) {
        if (timers.isPresent()) {
            throw new IllegalStateException("a service has only one MapTimers: tell its timers apart by their keys");
        }
        timers = Optional.of(source);
    }

    /** Runs {@link #read(Operation, StateMap)}. */
    @Override
    public ReadResult read(Operation operation) throws Exception {
        return map.read(operation, () -> read(operation, state()));
    }

    /** Runs {@link #migrateToVersion(int, StateMap)}. */
    @Override
    public final void migrateToVersion(int version) throws Exception {
        map.migrate(state -> migrateToVersion(version, state));
    }

    /** Writes the fields and every entry, for tests and for services that wrap this one. A replica does not call it. */
    @Override
    public final void snapshot(SnapshotWriter out) throws IOException {
        try (StateView view = map.freezeWhole()) {
            view.write(out);
        }
    }

    /** Returns a view of the state that {@link #snapshot} would write. */
    @Override
    public Optional<StateView> freeze() throws IOException {
        return Optional.of(map.freezeWhole());
    }

    /** Reads what {@link #snapshot} wrote. A replica does not call it. */
    @Override
    public final void restore(SnapshotReader in) throws IOException {
        map.restoreWhole(in);
    }

    /**
     * Registers a quota, so that the replica publishes a metric and logs early warnings. Call this before the replica starts.
     *
     * @param limit the limit that raises the quota. All clients share {@link Limit#QUOTA_MIB}; any other quota is measured for
     *     each client
     * @param usedRatio returns the fraction used, where 1 is full. It runs between batches as an empty fast read, and must be
     *     cheap
     */
    public void measureQuota(Limit limit, ToDoubleFunction<Operation> usedRatio) {
        map.measureQuota(limit, usedRatio);
    }

    /** Returns the replica's handle on the map. For internal use only. */
    public final ServiceMap serviceMap() {
        return map;
    }
}
