package dev.quorate.objects;

import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.KeyedCalls;
import dev.quorate.core.Limit;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.ReadResult;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.StateMap;
import dev.quorate.core.StateView;
import dev.quorate.core.map.ServiceScope;
import dev.quorate.core.timer.TimerSource;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.call.Call;
import dev.quorate.objects.hosting.HostedObject;
import dev.quorate.objects.hosting.HostedObjects;
import dev.quorate.objects.hosting.ObjectTimers;
import dev.quorate.objects.inspect.Contents;
import dev.quorate.objects.journal.JournalRules;
import dev.quorate.objects.table.Applicant;
import dev.quorate.objects.table.Indexes;
import dev.quorate.objects.table.Layout;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * Replicates plain Java objects. Write an interface and a class that implements it:
 *
 * <pre>{@code
 * public interface Accounts {
 *     long deposit(String account, long cents);
 *
 *     void withdraw(String account, long cents) throws OverdrawnException;
 *
 *     @ReadOnly
 *     long balance(String account);
 * }
 *
 * ClusterFolder folder = new ClusterFolder(directory);
 * Replica replica = folder.start(0, ObjectService.of(Accounts.class, Ledger::new));
 *
 * Accounts accounts = ObjectClient.of(Accounts.class, folder.connect(0));
 * accounts.deposit("ann", 100);
 * }</pre>
 *
 * <p>The object's state consists of its fields, except {@code transient} ones. Keep growing data in a {@link StoredMap},
 * {@link StoredSet}, {@link StoredQueue} or {@link StoredValue}, which helper classes may own, too. One thread at a time calls an instance, so it needs no locks:
 * reads that are not ordered run on instances of their own. A call that throws changes nothing.
 *
 * <p>Parameters, results, exceptions and fields must have types that are encoded identically on every machine: numbers, strings,
 * times, {@code byte[]}, enums, records, and collections, maps and {@code Optional} of these. Other types are refused when the
 * service is created, and so is code that can reach the clock, randomness, I/O, or changing state in a static or transient field.
 *
 * <p>Clients' arguments are bounded by {@code maxOperationBytes} and decoded strictly by their declared types, through the
 * constructors of records.
 */
public sealed class ObjectService extends MapService permits PredictingObjects {
    private final HostedObjects objects;
    private final KeyedCalls keyed = new KeyedCalls(this, Layout.OUTCOMES, this::hasRights, Call::normalForm);
    private final ObjectTimers timers;
    private final Map<Limit, ToDoubleFunction<Operation>> quotas = new EnumMap<>(Limit.class);
    /** Null outside of simulations. */
    private SimulatedCalls simulated;

    ObjectService(HostedObjects objects) {
        this.objects = objects;
        this.timers = new ObjectTimers(this, objects);
        super.measureQuota(Limit.JOURNAL_MIB, read -> objects.recorder().usedRatio(read, state()));
        serviceMap()
                .setQuotaRetention(
                        Limit.JOURNAL_MIB,
                        read -> objects.recorder().rules().of(read).map(JournalRules::keptFor));
        objects.reportWritesTo(serviceMap());
        serviceMap().reserved().revealAlways(); // The objects see only their collections.
        serviceMap().checkRestoredWith(objects::requireReadable);
        serviceMap().watchEarlierCallsWith(objects::firstChangedIn);
        serviceMap().readWith(new ObjectCopies(this));
    }

    /**
     * Replicates an object that needs nothing but its state.
     *
     * @param type the interface that clients call
     * @param object creates an instance in its initial state; called immediately, for each restored state, to roll back a
     *     call, and for each thread that answers reads
     * @throws UnfitException if it cannot be replicated; the message names each offending method and field
     */
    public static <T> ObjectService of(Class<T> type, Supplier<? extends T> object) {
        return new ObjectService(new HostedObjects(new RootBridge())).and(type, object);
    }

    /** Replicates an object that needs the agreed time, random numbers, or its caller: see {@link Agreed}. */
    public static <T> ObjectService of(Class<T> type, Function<? super Agreed, ? extends T> object) {
        return new ObjectService(new HostedObjects(new RootBridge())).and(type, object);
    }

    /**
     * Replicates another object alongside the existing ones. Call only before the service starts.
     *
     * <pre>{@code
     * ObjectService.of(Accounts.class, Ledger::new).and(Rates.class, RateTable::new)
     * }</pre>
     */
    public <T> ObjectService and(Class<T> type, Supplier<? extends T> object) {
        objects.add(type, object, _ -> object.get());
        return this;
    }

    /** Replicates another object that needs the {@link Agreed} values. */
    public <T> ObjectService and(Class<T> type, Function<? super Agreed, ? extends T> object) {
        objects.add(type, object, object);
        return this;
    }

    /**
     * Records each call that is not {@link ReadOnly}, and each timer, in a {@link dev.quorate.objects.journal.Journal}. To change the rules
     * of a running service, call this again with a new service version. Call only before the service starts.
     *
     * @throws UnfitException if these are the first rules, and do not set {@code keptFor}
     */
    public ObjectService withJournal(JournalRules rules) {
        objects.add(rules);
        return this;
    }

    /**
     * Declares which {@linkplain ReplicatedService#newestServiceVersion versions} this code can run; by default only 0. Objects
     * find the one in effect in {@link Agreed#serviceVersion}, mark what they add with
     * {@link dev.quorate.objects.evolution.SinceVersion}, and convert their state by implementing
     * {@link dev.quorate.objects.evolution.Migrating}. A service with a mark above {@code newest}, or with later
     * {@link JournalRules}, is refused when it starts.
     */
    public ObjectService serviceVersions(int oldest, int newest) {
        objects.serviceVersions(oldest, newest);
        return this;
    }

    /**
     * Declares a setting that affects results, such as a quota from a file. Replicas with different
     * values refuse each other before they acknowledge anything. They compare the objects' methods and types in the same way.
     * Call only before the service starts.
     */
    public ObjectService withSetting(String name, String value) {
        objects.declare(name, value);
        return this;
    }

    /**
     * Gives the objects an external value through {@link Agreed#prediction}: an exchange rate, a measurement. The
     * primary predicts it once for a batch of calls, and the other replicas accept or refuse it.
     *
     * <pre>{@code
     * ObjectService.of(Exchange.class, Market::new)
     *         .predicting(Rate.class, rates::latest, rate -> rate.isCloseTo(rates.latest()))
     * }</pre>
     *
     * @param type the type of the prediction, such as a record
     * @param predict called at the primary; must return immediately
     * @param accepts called at the backups; must allow for clock skew and network delay
     */
    public <P> ReplicatedService predicting(
            Class<P> type, Supplier<? extends P> predict, Predicate<? super P> accepts) {
        ObjectService predicting = new PredictingObjects<>(objects, type, predict, accepts);
        quotas.forEach(predicting::measureQuota);
        return predicting;
    }

    /** Registers a function that measures a quota's usage. It may read the objects' stored collections, but must change nothing. */
    @Override
    public final void measureQuota(Limit limit, ToDoubleFunction<Operation> usedRatio) {
        quotas.put(limit, usedRatio);
        super.measureQuota(limit, read -> {
            objects.tables().begin(state(), false);
            try {
                return usedRatio.applyAsDouble(read);
            } finally {
                objects.tables().end();
            }
        });
    }

    /**
     * Returns a description of this version's methods and fields, one per line. Keep this text for
     * {@link #requireCompatibleWith}.
     */
    public String description() {
        return objects.description().toString();
    }

    /**
     * Checks that this version can read the stores of an earlier one, and serve its clients. Call it in a test, before you
     * deploy. It compares names and types only: it cannot see that a constructor or a converter refuses a stored value. For a
     * rolling upgrade, use {@link #requireSideBySideWith}.
     *
     * @param earlier the {@link #description} of that version
     * @throws UnfitException if the versions are incompatible; the message names each offending method and
     *     field, and the remedy
     */
    public void requireCompatibleWith(String earlier) {
        objects.description().requireCompatibleWith(earlier);
    }

    /**
     * Performs the checks of {@link #requireCompatibleWith}, and also checks that replicas with this code and with the earlier
     * one can run in one cluster, as they do in a rolling upgrade. It compares names and types, and refuses a writing method that
     * calls {@code values()} or {@code valueOf} of an enum with a later constant, unless it also calls
     * {@link Agreed#serviceVersion}. It cannot see what else methods, constructors and converters do, nor a change of
     * {@code throws}, {@link ReadOnly} or {@link Guarded}, nor a {@code SinceVersion} that was removed too early: test with both
     * versions.
     *
     * @param earlier the {@link #description} of the earlier code
     * @param serviceVersion the service version in effect during the upgrade
     * @throws UnfitException if the versions are incompatible; the message names each offending method and
     *     field, and the remedy
     */
    public void requireSideBySideWith(String earlier, int serviceVersion) {
        if (serviceVersion < oldestServiceVersion() || serviceVersion > newestServiceVersion()) {
            throw new UnfitException(
                    "this code cannot run service version " + serviceVersion + ": see serviceVersions");
        }
        objects.description().requireSideBySideWith(earlier, serviceVersion);
    }

    @Override
    public final byte[] execute(Operation operation) throws Exception {
        return simulated == null ? transact(operation) : simulated.execute(operation);
    }

    final byte[] transact(Operation operation) throws Exception {
        objects.recorder().begin(operation, false);
        objects.follow(operation.serviceVersion());
        try {
            // A timer does not show that clients can retry their calls, so it must not age their outcomes.
            return operation.isTimer() ? recorded(operation) : keyed.execute(operation, this::recorded);
        } finally {
            objects.noteUseOf(state());
        }
    }

    @Override
    public final byte[] answerRefused(Operation operation, OperationRefusedException refusal) throws Exception {
        try {
            return super.answerRefused(operation, refusal);
        } catch (OperationRefusedException e) {
            if (e.equals(refusal)) { // Otherwise this is a retry, which got the stored outcome.
                objects.recorder().onRefused(operation, serviceMap(), refusal);
            }
            throw e;
        } finally {
            objects.noteUseOf(state());
        }
    }

    private boolean hasRights(Operation operation) {
        return objects.access().admitsAnyCall(operation, serviceMap());
    }

    private byte[] recorded(Operation operation) throws Exception {
        Optional<byte[]> states = Indexes.answer(operation, serviceMap());
        return states.isPresent()
                ? states.get()
                : objects.recorder().execute(operation, serviceMap(), this::transactWithoutKey);
    }

    private byte[] transactWithoutKey(Operation operation) throws Exception {
        try {
            return super.execute(objects.forTransaction(operation));
        } catch (HostedObject.Declared e) {
            return e.reply;
        }
    }

    @Override
    protected final byte[] execute(Operation operation, StateMap state) throws Exception {
        return objects.recorder().transact(operation, () -> objects.execute(operation, state));
    }

    @Override
    public final Optional<String> methodOf(Operation operation) {
        return objects.methodOf(KeyedCalls.withoutKey(operation).bytes());
    }

    @Override
    public final ReadResult read(Operation operation) throws Exception {
        return readFast(simulated == null ? operation : simulated.fastRead(operation));
    }

    private ReadResult readFast(Operation operation) throws Exception {
        objects.follow(operation.serviceVersion());
        Optional<byte[]> page =
                objects.recorder().answer(operation, serviceMap()).or(() -> Indexes.answer(operation, serviceMap()));
        return page.isPresent()
                ? ReadResult.of(page.get())
                : serviceMap().read(operation, () -> objects.read(operation, state()));
    }

    @Override
    public final Optional<String> describeKey(Bytes key) {
        return objects.tables().describe(key);
    }

    @Override
    public final Optional<TimerSource> timerSource() {
        boolean hasSteps = objects.tables().indexes().stepKeys().findAny().isPresent();
        return hasSteps || objects.all().anyMatch(HostedObject::hasTimers) ? Optional.of(timers) : Optional.empty();
    }

    @Override
    protected final boolean mayWatch(ClientId client, KeyRange range, StateMap state) throws OperationRefusedException {
        objects.access().fieldsReadBy(range).ifPresent(serviceMap()::onRuleReadsFields);
        return objects.access().mayWatch(new Applicant(client, ServiceScope.nameOf(client)), range, state);
    }

    /** Each object knows when its own fields have changed. */
    @Override
    protected final boolean mayWatchReadsFields() {
        return false;
    }

    @Override
    public final Map<String, String> declarations(int version) {
        return objects.declarations(version);
    }

    @Override
    public final int oldestServiceVersion() {
        return objects.oldestVersion();
    }

    @Override
    public final int newestServiceVersion() {
        return objects.newestVersion();
    }

    @Override
    protected final void migrateToVersion(int version, StateMap state) throws Exception {
        objects.migrate(version, state, serviceMap().position());
    }

    @Override
    protected final StateView freezeFields() throws IOException {
        return objects.freeze();
    }

    @Override
    protected final void restoreFields(SnapshotReader in) throws IOException {
        objects.restore(in);
    }

    @Override
    protected final boolean isMapInUse() {
        return objects.isMapInUse();
    }

    /** Returns what the commands need to know of the service. For internal use only. */
    public final Contents contents() {
        return new Contents(objects.all().<Class<?>>map(HostedObject::type).toList(), objects.tables());
    }

    /** From now on this service checks what a simulation has to find. */
    final void simulate(SimulatedCalls calls, Set<String> succeeded) {
        objects.simulate(succeeded);
        simulated = calls;
    }

    /** A service for a reader, with new instances of the objects. On any thread. */
    final ObjectService copy() {
        ObjectService copy = new ObjectService(objects.copy());
        copy.simulated = simulated == null ? null : new SimulatedCalls(copy, simulated.twin(), simulated.workload());
        return copy;
    }

    final ObjectTimers timers() {
        return timers;
    }

    final HostedObjects objects() {
        return objects;
    }

    /** Returns the objects' own string representations. */
    @Override
    public final String toString() {
        return objects.toString();
    }
}
