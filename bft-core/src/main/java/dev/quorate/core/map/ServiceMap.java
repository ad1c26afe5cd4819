package dev.quorate.core.map;

import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.Limit;
import dev.quorate.core.MapChanges;
import dev.quorate.core.MapChanges.Change;
import dev.quorate.core.NamedCall;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.ReadResult;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.StateMap;
import dev.quorate.core.StateView;
import dev.quorate.core.Versions;
import dev.quorate.core.storage.StoreException;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

/** The present state of a {@link dev.quorate.core.MapService}: its tree, and its fields if it has any. For the service's thread. */
public final class ServiceMap {
    /** Precedes the entries in a whole snapshot. */
    private static final int ENTRIES = 0x4d415031;

    /** What an operation does. */
    @FunctionalInterface
    public interface Body {
        byte[] run(StateMap state) throws Exception;
    }

    /** What a migration does. */
    @FunctionalInterface
    public interface Migration {
        void run(StateMap state) throws Exception;
    }

    /** Hands out the service's fields. */
    @FunctionalInterface
    public interface FieldFreezer {
        StateView freeze() throws IOException;
    }

    /** Replaces the service's fields. */
    @FunctionalInterface
    public interface FieldRestorer {
        void restore(SnapshotReader in) throws IOException;
    }

    /** Refuses a restored map that the service cannot read. */
    @FunctionalInterface
    public interface RestoreCheck {
        void check(StateMap state) throws IOException;
    }

    /** Decides who may watch. */
    @FunctionalInterface
    public interface WatchPolicy {
        boolean mayWatch(ClientId client, KeyRange range, StateMap state) throws OperationRefusedException;
    }

    /** Knows the calls that an earlier release executed in another way. */
    @FunctionalInterface
    public interface EarlierCallWatcher {
        /** Runs the rehearsal of a log, and describes the first call that had another effect than it had then. */
        Optional<String> firstChangedIn(Runnable rehearsal);
    }

    private final WatchPolicy watchPolicy;
    private final ChangeHistory history = new ChangeHistory();
    private final WatchPermissions permissions = new WatchPermissions(this::requireMayWatch, history);
    private final BudgetWarnings warnings = new BudgetWarnings();
    private final QuotaGauges quotas = new QuotaGauges();
    private final ReservedKeys reserved = new ReservedKeys();
    private final FieldFreezer freezer;
    private final FieldRestorer restorer;
    private final BooleanSupplier isInUse;
    private volatile MapStore store = MapStore.inMemory();
    private RestoreCheck restoreCheck = state -> {};
    private Runnable onReplaced = () -> {};
    private Optional<EarlierCallWatcher> earlierCalls = Optional.empty();
    private Tree tree = Tree.empty(store::load);

    /** The tree's {@link Tree#changedBytes} when it was last handed to the store. */
    private long handedOverBytes;

    /** The budget of the call that is running; null between calls. Other threads may see either. */
    private Budget running;

    /** That of the migration that is running, whose writes a view shows at once; null if there is none. */
    private Pins.Pin migrating;

    /** Those of the watch rule that is running; null if there is none. */
    private WatchPermissions.Inputs ruleInputs;

    private Optional<ServiceCopies> copies = Optional.empty();

    /** Null unless this map {@linkplain #lend lends} its versions. */
    private RecentWrites recent;

    /** Null unless this map is a reader's, and {@linkplain #readIn has a version}. */
    private MapRead stamp;

    private List<Change> lastWrites = List.of();

    private Writes writes = Writes.NONE;

    private final CallWrites callWrites = new CallWrites();

    private Predicate<Bytes> isBookkeeping = key -> false;

    private boolean isUnwrapped;

    /** That of the last batch. */
    private SequenceNumber position = SequenceNumber.ZERO;

    public ServiceMap(FieldFreezer freezer, FieldRestorer restorer, BooleanSupplier isInUse, WatchPolicy watchPolicy) {
        this.watchPolicy = watchPolicy;
        this.isInUse = isInUse;
        this.freezer = freezer;
        this.restorer = restorer;
    }

    /** Runs an operation, and keeps its writes only if it returns a result that its client can get. */
    public byte[] transact(Operation operation, Body body) throws Exception {
        CallRules rules = operation.rules();
        reserved.onOperation(rules);
        Budget budget = new Budget(rules.limits(), isUnwrapped || !rules.has(Versions.Feature.WRAPPED_MAP_BUDGET));
        Consumer<Tree> afterWrite = budget.boundsNodes() ? next -> {} : this::spillWithin;
        try (Pins.Pin pin = store.pin()) {
            Transaction transaction = Transaction.writing(tree, operation.sequenceNumber(), budget, afterWrite, pin);
            byte[] result = commit(transaction, pin, () -> {
                byte[] returned = Objects.requireNonNull(
                        contain(rules, budget, () -> body.run(visible(transaction))), "the service returned null");
                if (!transaction.changes().isEmpty()) {
                    requireFit(returned, rules);
                }
                return returned;
            });
            showToWatches(operation.sequenceNumber(), transaction.changes());
            lastWrites = transaction.changes();
            addToDigests(lastWrites, rules);
            return result;
        } catch (Transaction.LimitException e) {
            throw new OperationRefusedException(e.getMessage());
        } finally {
            warnings.onEnded(operation, budget);
        }
    }

    /** From level 9, a transaction is hashed by itself, so that one pass over its values serves its reply and its batch. */
    private void addToDigests(List<Change> changes, CallRules rules) {
        if (!rules.has(Versions.Feature.WRITES_IN_REPLIES)) {
            writes = writes.with(changes, isBookkeeping);
            return;
        }
        Writes own = Writes.NONE.with(changes, isBookkeeping);
        if (!own.equals(Writes.NONE)) {
            writes = writes.followedBy(own);
            addToReply(own.shortDigest());
        }
    }

    /** The reply to the running call must cover the writes with this digest. */
    public void addToReply(long digest) {
        callWrites.add(digest);
        ServiceScope.onWritten(digest);
    }

    /** What this map has added to replies. Unlike the host's digest, it is also kept in a unit test. */
    public CallWrites callWrites() {
        return callWrites;
    }

    private StateMap visible(Transaction whole) {
        return new VisibleMap(whole, reserved);
    }

    /** A watch sees only what the service sees. */
    private void showToWatches(SequenceNumber at, List<Change> changes) {
        if (!hidesAny(changes)) {
            history.add(at, changes);
            return;
        }
        List<Change> shown = new ArrayList<>(changes.size());
        BitSet hiddenFirstBytes = new BitSet();
        for (Change change : changes) {
            if (reserved.prefixHiding(change.key()).isEmpty()) {
                shown.add(change);
            } else {
                hiddenFirstBytes.set(WatchPermissions.firstByte(change.key()));
            }
        }
        history.add(at, shown);
        permissions.onUnwatchedWrites(at, hiddenFirstBytes);
    }

    private boolean hidesAny(List<Change> changes) {
        for (Change change : changes) {
            if (reserved.prefixHiding(change.key()).isPresent()) {
                return true;
            }
        }
        return false;
    }

    /** Writes entries of the library's own, beside an operation. No limit can fail that, and no watch sees it. */
    public void keepBooks(SequenceNumber at, Consumer<StateMap> books) throws Exception {
        try (Pins.Pin pin = store.pin()) {
            Transaction transaction = Transaction.migrating(tree, at, this::spillWithin, pin);
            commit(transaction, pin, () -> {
                books.accept(transaction);
                permissions.onUnwatchedWrites(at, transaction.firstBytes);
                return null;
            });
        }
    }

    /** Keeps the writes of a transaction, unless its body throws. */
    private <T> T commit(Transaction transaction, Pins.Pin beginning, Callable<T> body) throws Exception {
        Tree before = tree;
        transaction.tally(reserved::contains);
        transaction.reportTo(recent);
        try {
            T result = body.call();
            tree = transaction.end();
            return result;
        } catch (Exception | Error e) {
            transaction.end();
            tree = before;
            if (beginning.hasSeenSpill()) {
                beginning.onRollback();
                spill(before); // The last spill has to be the one on which the service builds.
                store.awaitSpill(); // Only this transaction's pin still holds the nodes of that tree.
            }
            throw e;
        }
    }

    /** If calls have a budget, refuses one that would change the state although its client cannot get the result. */
    public static void requireFit(byte[] result, CallRules rules) throws OperationRefusedException {
        if (result.length > rules.maxResultBytes() && rules.hasBudget()) {
            throw new OperationRefusedException("The call's result exceeds " + rules.maxResultBytes()
                    + " bytes, so the call has changed nothing. Return less, or raise maxResultBytes");
        }
    }

    /** Runs a fast read, with the budget of an operation. */
    public ReadResult read(Operation operation, Callable<ReadResult> body) throws Exception {
        reserved.onOperation(operation.rules());
        try {
            return contain(operation.rules(), new Budget(operation.rules().limits()), body);
        } catch (Transaction.LimitException e) {
            throw new OperationRefusedException(e.getMessage());
        }
    }

    /** Sets what lets reads leave the service's thread. To be called before the replica starts. */
    public void readWith(ServiceCopies own) {
        copies = Optional.of(own);
    }

    public Optional<ServiceCopies> copies() {
        return copies;
    }

    /** From now on, versions can be {@linkplain #lend lent}. To be called before the first batch. */
    public void beginLending() {
        recent = new RecentWrites(position);
    }

    /** The present version, for readers. Between batches. */
    public MapVersion lend() {
        return new MapVersion(store, tree, recent, position);
    }

    /** No stamp will be below the present position. That costs nothing if all replicas do it there, as at a checkpoint. */
    private void forgetWrites() {
        recent = recent == null ? null : new RecentWrites(position);
    }

    /** For the map of a reader's copy of the service: shows another map's version during a read. */
    public ReadResult readIn(MapRead version, Callable<ReadResult> read) throws Exception {
        Tree own = tree;
        tree = version.tree;
        stamp = version;
        try {
            return read.call();
        } finally {
            tree = own;
            stamp = null;
        }
    }

    /** Since when the entries that the running read has looked at are unchanged. Known only {@linkplain #readIn to readers}. */
    public Optional<SequenceNumber> finishStamp() {
        return Optional.ofNullable(stamp).map(MapRead::finish);
    }

    /** An exceeded budget ends the call, whatever the service has made of the exception. Other errors differ between machines. */
    private <T> T contain(CallRules rules, Budget budget, Callable<T> body) throws Exception {
        running = budget;
        try {
            T result = body.call();
            budget.requireKept();
            return result;
        } catch (AssertionError e) {
            if (e instanceof UncontainedError || !rules.has(Versions.Feature.CONTAINED_CALLS)) {
                throw e;
            }
            budget.requireKept();
            throw new FailedAssertionException(e);
        } catch (Exception e) {
            budget.requireKept();
            throw e;
        } finally {
            running = null;
        }
    }

    /** Throws if the running call has exceeded its budget, even if it has caught that exception. */
    public void requireBudgetKept() {
        if (running != null) {
            running.requireKept();
        }
    }

    /** What operations have written last; empty at the second call. */
    public List<Change> takeLastWrites() {
        List<Change> writes = lastWrites;
        lastWrites = List.of();
        return writes;
    }

    /** What operations have written since the last call of this method. */
    public Writes takeWrites() {
        Writes taken = writes;
        writes = Writes.NONE;
        return taken;
    }

    /** Sets the keys that {@link Writes} omits, because they only summarise other entries. To be called before the replica starts. */
    public void omitFromWrites(Predicate<Bytes> keys) {
        isBookkeeping = keys;
    }

    /** The running operation has changed a field outside the map. Equal changes must have equal bytes. */
    public void onFieldWritten(Bytes field, Bytes change) {
        writes = writes.with(field, Optional.of(change));
        addToReply(Writes.NONE.with(field, Optional.of(change)).shortDigest());
    }

    /** See {@link Writes#dropped}. */
    public void onWriteDropped(String write) {
        writes = writes.dropping(write);
    }

    /** Runs a migration after the last batch. If it throws, the map stays as it was. Watches see a gap, if there are any writes. */
    public void migrate(Migration migration) throws Exception {
        try (Pins.Pin pin = store.pin()) {
            Transaction transaction = Transaction.migrating(tree, position, this::onMigrated, pin);
            migrating = pin;
            commit(transaction, pin, () -> {
                migration.run(visible(transaction));
                return null;
            });
        } finally {
            migrating = null;
            forgetWrites();
        }
    }

    private void onMigrated(Tree next) {
        tree = next;
        history.startOver(position);
        spillWithin(next);
    }

    private void spillWithin(Tree next) {
        try {
            spillIfLarge(next);
        } catch (StoreException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void spillIfLarge(Tree next) throws StoreException {
        store.check();
        if (next.changedBytes() - handedOverBytes > store.memory().unwrittenBytes()) {
            spill(next);
        }
    }

    private void spill(Tree next) throws StoreException {
        store.spill(position, handOver(next));
    }

    private Tree handOver(Tree next) {
        handedOverBytes = next.changedBytes();
        next.onHandedOver();
        return next;
    }

    /** The position of the last batch that a replica has begun; 0 outside of a replica. */
    public SequenceNumber position() {
        return position;
    }

    /** The whole map as it is now, read-only. Within a call, it counts against that call's budget. */
    public StateMap view() {
        return reading();
    }

    /** The {@link #view} as the service sees it. */
    public StateMap visibleView() {
        return visible(reading());
    }

    public ReservedKeys reserved() {
        return reserved;
    }

    private Transaction reading() {
        Budget budget = running;
        Optional.ofNullable(migrating).ifPresent(pin -> pin.lend(tree));
        return Transaction.reading(tree, budget != null && budget.isOfThisThread() ? budget : Budget.unlimited())
                .noting(ruleInputs, stamp);
    }

    /**
     * Answers a watch, between batches. If {@code after} is {@code executed}, this only checks the permission. Changes that the
     * client {@linkplain WatchPermissions may not have been allowed to see} are a gap.
     *
     * @param admitted the client sees no change up to this position, whatever the rule says
     * @param executed the last batch that was executed. A state before {@code after} is too old to judge the permission, and has
     *     nothing to report
     * @throws OperationRefusedException if the service does not allow the watch
     */
    public MapChanges changes(
            ClientId client, KeyRange range, SequenceNumber admitted, SequenceNumber after, SequenceNumber executed)
            throws OperationRefusedException {
        if (after.isAfter(executed)) {
            return history.changes(range, after, executed);
        }
        Predicate<SequenceNumber> maySeeFrom = permissions.require(client, range, executed);
        MapChanges found = history.changes(range, after, executed);
        boolean isShown = found.changes().stream()
                .limit(1)
                .map(Change::position)
                .allMatch(first -> first.isAfter(admitted) && maySeeFrom.test(first));
        return isShown ? found : new MapChanges(List.of(), executed, true);
    }

    /** Every host that answers watches must call this after each batch. Returns the keys that the batch has changed. */
    public ChangedKeys afterBatch(SequenceNumber at) {
        ChangedKeys changed = history.keysAt(at);
        permissions.afterBatch(changed);
        if (recent != null && recent.isFull()) {
            forgetWrites();
        }
        return changed;
    }

    /** From now on, the watch rule is {@linkplain RuleTimes timed}, and idle watches are forgotten. */
    public void useClock(LongSupplier nanoTime) {
        permissions.useClock(nanoTime);
    }

    /** Whether the watch rule may run for this client now. */
    public boolean hasTimeToWatch(ClientId client) {
        return permissions.hasTime(client);
    }

    /** The watch rule that is running, if any, may read fields that have changed at this position. */
    public void onRuleReadsFields(SequenceNumber changedAt) {
        if (ruleInputs != null) {
            ruleInputs.fieldsChangedAt = changedAt;
        }
    }

    private void requireMayWatch(ClientId client, KeyRange range, WatchPermissions.Inputs inputs)
            throws OperationRefusedException {
        CallRules rules = ServiceScope.rules();
        Budget budget = rules.has(Versions.Feature.WATCH_RULE_BUDGET) ? new Budget(rules.limits()) : Budget.unlimited();
        ruleInputs = inputs;
        running = budget;
        try {
            requireWrappersAllow(client, range);
            boolean isAllowed = watchPolicy.mayWatch(client, range, visibleView());
            budget.requireKept();
            if (!isAllowed) {
                throw new OperationRefusedException(
                        "the service does not allow this client to watch these keys: see MapService.mayWatch");
            }
        } catch (UncontainedError e) {
            throw e;
        } catch (Transaction.LimitException e) {
            throw new OperationRefusedException(
                    "the service's mayWatch exceeds the call budget: let it read less, or raise maxCallReads or maxCallReadBytes");
        } catch (RuntimeException | AssertionError e) {
            // The message stays here: the refusals of all replicas must be equal.
            throw new OperationRefusedException(
                    "the service's mayWatch threw " + e.getClass().getName());
        } finally {
            ruleInputs = null;
            running = null;
        }
    }

    /** Refuses a client that a wrapper around the service does not let watch, page or prove these keys. */
    public void requireWrappersAllow(ClientId client, KeyRange range) throws OperationRefusedException {
        ServiceScope.requireWrappersAllow(this, client, range);
    }

    /** The latest changes. */
    public ChangeHistory history() {
        return history;
    }

    /** See {@link dev.quorate.core.MapService#measureQuota}. */
    public void measureQuota(Limit limit, ToDoubleFunction<Operation> usedRatio) {
        quotas.add(limit, usedRatio);
    }

    /** See {@link QuotaGauges#setRetention}. */
    public void setQuotaRetention(Limit limit, Function<Operation, Optional<Duration>> retention) {
        quotas.setRetention(limit, retention);
    }

    /** How full the service's quotas are. */
    public QuotaGauges quotas() {
        return quotas;
    }

    /** Sets what runs before another state replaces the map. To be called before the replica starts. */
    public void whenReplaced(Runnable listener) {
        onReplaced = listener;
    }

    /** Sets a check that runs when both the fields and the entries are restored. To be called before the replica starts. */
    public void checkRestoredWith(RestoreCheck check) {
        restoreCheck = check;
    }

    /** Sets what finds the calls of an earlier release that would now have another effect. To be called before the replica starts. */
    public void watchEarlierCallsWith(EarlierCallWatcher watcher) {
        earlierCalls = Optional.of(watcher);
    }

    public Optional<EarlierCallWatcher> earlierCalls() {
        return earlierCalls;
    }

    /**
     * Says that no wrapper hides this map. Only then do checkpoints keep the tree's shape, so that a budget may count its
     * nodes. To be called before the first operation.
     */
    public void markUnwrapped() {
        isUnwrapped = true;
    }

    /** Sets how the log names a call. To be called before the first operation. */
    public void nameCallsWith(Function<Operation, NamedCall> names) {
        warnings.nameCallsWith(names);
    }

    /** From now on the map lives in this store. To be called before the replica starts. */
    public void attach(MapStore next) {
        markUnwrapped();
        store = next;
        tree = tree.on(next::load);
    }

    /** On any thread. */
    public MapStore store() {
        return store;
    }

    /** The present tree, for a checkpoint. */
    public Tree freezeTree() {
        store.onFrozen();
        forgetWrites();
        return handOver(tree);
    }

    /** Between operations: throws if the last one has met a fault, and spills the changes if they take too much heap. */
    public void afterOperation(SequenceNumber at) throws StoreException {
        position = at;
        store.onExecuted(tree);
        spillIfLarge(tree);
    }

    /** Replaces the map by that of a checkpoint, and the fields by all that is left in {@code fields}. */
    public void install(SequenceNumber at, Optional<MapRoot> root, SnapshotReader fields) throws IOException {
        history.startOver(at);
        permissions.forgetAll();
        onReplaced.run();
        tree = store.install(at, root);
        position = at;
        forgetWrites();
        reserved.onReplaced();
        handedOverBytes = 0;
        try {
            restorer.restore(fields);
            restoreCheck.check(view());
        } finally {
            store.check(); // The service may have read the map. A fault there replaces its exception.
        }
        if (fields.read() >= 0) {
            throw unreadFields();
        }
    }

    public StateView freezeFields() throws IOException {
        return freezer.freeze();
    }

    public void restoreFields(SnapshotReader in) throws IOException {
        restorer.restore(in);
    }

    private static IOException unreadFields() {
        return new IOException("the state has a snapshot that this MapService does not read: start the service that"
                + " wrote it, or override restoreFields and freezeFields");
    }

    /** The fields, followed by every entry. */
    public StateView freezeWhole() throws IOException {
        StateView fields = freezeFields();
        StateMap entries = Transaction.reading(tree, Budget.unlimited());
        if (!isInUse.getAsBoolean()) {
            return fields;
        }
        return new StateView() {
            @Override
            public void write(SnapshotWriter out) throws IOException {
                fields.write(out);
                out.writeInt(ENTRIES);
                out.writeLong(entries.size());
                for (StateMap.Entry entry : entries.range(Bytes.EMPTY, Optional.empty())) {
                    out.writeByteArray(entry.key().unsafeArray());
                    out.writeByteArray(entry.value().unsafeArray());
                }
            }

            @Override
            public void close() {
                fields.close();
            }
        };
    }

    /** Reads what {@link #freezeWhole} wrote. The tree gets another shape: see {@link #markUnwrapped}. */
    public void restoreWhole(SnapshotReader in) throws IOException {
        history.startOver(null);
        permissions.forgetAll();
        onReplaced.run();
        restorer.restore(in);
        tree = Tree.empty(store::load);
        reserved.onReplaced();
        handedOverBytes = 0;
        if (!isInUse.getAsBoolean()) {
            return;
        } else if (in.readInt() != ENTRIES) {
            throw unreadFields();
        }
        for (long left = in.readLong(); left > 0; left--) {
            tree = tree.put(Bytes.wrap(in.readByteArray()), Bytes.wrap(in.readByteArray()), SequenceNumber.ZERO);
        }
        restoreCheck.check(view());
    }
}
