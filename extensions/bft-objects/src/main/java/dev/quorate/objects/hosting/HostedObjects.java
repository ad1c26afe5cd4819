package dev.quorate.objects.hosting;

import dev.quorate.core.CallKey;
import dev.quorate.core.CallRules;
import dev.quorate.core.Limit;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.ReadResult;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.StateMap;
import dev.quorate.core.StateView;
import dev.quorate.core.Versions;
import dev.quorate.core.map.ServiceMap;
import dev.quorate.core.map.UncontainedError;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.Agreed;
import dev.quorate.objects.Guarded;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.ReadOnly;
import dev.quorate.objects.StoredTimers;
import dev.quorate.objects.UnfitException;
import dev.quorate.objects.call.Call;
import dev.quorate.objects.call.Methods;
import dev.quorate.objects.call.Signature;
import dev.quorate.objects.codec.KeptIfTooLarge;
import dev.quorate.objects.codec.Names;
import dev.quorate.objects.codec.ObjectFormat;
import dev.quorate.objects.codec.Version;
import dev.quorate.objects.journal.JournalRules;
import dev.quorate.objects.journal.store.JournalStore;
import dev.quorate.objects.table.Bridge;
import dev.quorate.objects.table.Declarations;
import dev.quorate.objects.table.IndexSteps;
import dev.quorate.objects.table.Layout;
import dev.quorate.objects.table.PageRead;
import dev.quorate.objects.table.Table;
import dev.quorate.objects.table.Tables;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** The objects of an {@link ObjectService}: hands each call to its object, and writes and restores their plain fields. */
public final class HostedObjects {
    private final CurrentCall current = new CurrentCall();
    private final Tables tables;
    /** By the stored names of their interfaces. */
    private final SortedMap<String, HostedObject> objects = new TreeMap<>();

    private final Methods methods = new Methods(this::namesOfPlainObjects);
    private final JournalRecorder recorder;
    private final AccessChecks access;
    /** Looked up only. */
    private final IdentityHashMap<Signature, HostedObject> targets = new IdentityHashMap<>();

    private final Set<String> keptIfTooLarge = new TreeSet<>();

    /** The steps that have added the objects and the journal's rules. */
    private final List<Consumer<HostedObjects>> recipe = new ArrayList<>();

    /** The user's factories, by the names of their objects. */
    private final SortedMap<String, Object> factories = new TreeMap<>();

    private ServiceMap map;

    /** When anything may have changed last. */
    private SequenceNumber lastChanged = SequenceNumber.ZERO;

    /** The service version whose types the state has. A new service learns it from its first call or snapshot. */
    private int inForce = Version.NEWEST;

    private int oldestVersion;
    private int newestVersion;
    private volatile boolean areMarksChecked;
    private boolean isMapInUse;
    /** The methods that have returned in a simulation; null outside of one. */
    private Set<String> succeeded;

    private final Map<String, String> settings = new TreeMap<>();

    /** Answers {@link Declarations}. */
    private static final class Catalogue implements Declarations {
        private final transient Tables tables;

        private Catalogue(Tables tables) {
            this.tables = tables;
        }

        @Override
        public Optional<String> quorateDeclaration(byte[] version) {
            return version == null || version.length != ObjectFormat.VERSION_BYTES
                    ? Optional.empty()
                    : tables.findDeclaration(Bytes.wrap(version));
        }
    }

    public HostedObjects(Bridge bridge) {
        this.tables = new Tables(bridge);
        this.recorder = new JournalRecorder(methods, tables);
        this.access = new AccessChecks(objects.values(), current, tables);
        // This object has no state, so it is served but not listed in snapshots.
        serve(new HostedObject(Declarations.class, () -> new Catalogue(tables), tables, this::onFieldChanged));
    }

    /**
     * Hosts another object.
     *
     * @param factory what the user has passed, and {@code object} calls
     */
    public void add(Class<?> type, Object factory, Function<? super Agreed, ?> object) {
        if (objects.containsKey(Names.of(type))) {
            throw new UnfitException("two interfaces are named " + Names.of(type) + ": rename one");
        }
        HostedObject hosted = new HostedObject(type, () -> object.apply(current), tables, this::onFieldChanged);
        objects.put(hosted.name(), hosted);
        serve(hosted);
        areMarksChecked = false;
        factories.put(hosted.name(), factory);
        recipe.add(copy -> copy.add(type, factory, object));
    }

    public void add(JournalRules rules) {
        recorder.rules().add(rules);
        recipe.add(copy -> copy.add(rules));
        areMarksChecked = false;
    }

    private void serve(HostedObject object) {
        for (Signature signature : object.signatures()) {
            methods.add(signature);
            signature.forms().forEach(form -> targets.put(form, object));
            if (signature.method().isAnnotationPresent(KeptIfTooLarge.class)) {
                keptIfTooLarge.add(signature.name());
            }
        }
    }

    /** The objects that can have existed when a call of the first format was logged. */
    private List<String> namesOfPlainObjects(int version) {
        return namesIn(version, false);
    }

    /** Adding an object with only stored fields must not change the digests of a service that has never written to its map. */
    private List<String> namesIn(int version, boolean withMap) {
        return objects.values().stream()
                .filter(object -> object.existsIn(version) && (withMap || !object.hasOnlyStoredFields(version)))
                .map(HostedObject::name)
                .toList();
    }

    /** From now on, this map learns of the writes that it does not see itself. */
    public void reportWritesTo(ServiceMap own) {
        map = own;
        own.omitFromWrites(Layout::isSummary);
        tables.reportDroppedWritesTo(own::onWriteDropped);
    }

    private void onFieldChanged(String field, long change) {
        map.onFieldWritten(
                Bytes.wrap(field.getBytes(StandardCharsets.UTF_8)),
                Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(change).array()));
    }

    public CurrentCall agreed() {
        return current;
    }

    public AccessChecks access() {
        return access;
    }

    public Tables tables() {
        return tables;
    }

    public JournalRecorder recorder() {
        return recorder;
    }

    public Stream<HostedObject> all() {
        return objects.values().stream();
    }

    // --- calls

    /** The operation as its transaction has to see it. The replica still applies the cluster's limit to the result. */
    public Operation forTransaction(Operation operation) {
        if (operation.isTimer()) {
            // The steps of an index have bounds of their own, and nobody could split one that exceeds the budget.
            return tables.indexes().find(operation.bytes()).isPresent()
                    ? ObjectTimers.withoutBudget(operation)
                    : operation;
        } else if (keptIfTooLarge.isEmpty()
                || methodOf(operation.bytes()).filter(keptIfTooLarge::contains).isEmpty()) {
            return operation;
        }
        CallRules rules = operation.rules();
        return operation.withRules(new CallRules(
                rules.level(), rules.limits().with(Limit.MAX_RESULT_BYTES, Limit.MAX_RESULT_BYTES.max())));
    }

    public byte[] execute(Operation operation, StateMap state) throws Exception {
        if (operation.isTimer()) {
            return fire(operation, state);
        }
        Optional<PageRead> page = PageRead.of(operation);
        if (page.isPresent()) {
            return answer(page.get(), operation, state);
        }
        Call call = admit(operation, state, CallMode.ORDERED_READ);
        recorder.onRead(call);
        if (!call.signature().isReadOnly()) {
            lastChanged = operation.sequenceNumber();
        }
        return run(call, operation, state, CallMode.ofOrdered(call.signature(), operation.rules()));
    }

    /** After each operation. */
    public void noteUseOf(StateMap state) {
        isMapInUse = state.size() > 0;
    }

    public ReadResult read(Operation operation, StateMap state) throws Exception {
        Optional<PageRead> page = PageRead.of(operation);
        if (page.isPresent()) {
            return stamped(answer(page.get(), operation, state), all(), operation);
        }
        Call call = admit(operation, state, CallMode.FAST_READ);
        if (!call.signature().isReadOnly()) {
            throw new UnsupportedOperationException(call.signature() + " is not @ReadOnly");
        }
        Stream<HostedObject> target = Stream.of(targets.get(call.signature()));
        try {
            return stamped(run(call, operation, state, CallMode.FAST_READ), target, operation);
        } catch (HostedObject.Declared e) {
            return stamped(e.reply, target, operation);
        }
    }

    /** A reader knows which entries it has read, so writes to others leave its stamp alone. Plain fields count as a whole. */
    private ReadResult stamped(byte[] reply, Stream<HostedObject> reached, Operation read) {
        SequenceNumber stamp = map.finishStamp()
                .map(entries -> reached.map(HostedObject::fieldsTouchedAt)
                        .reduce(entries, BinaryOperator.maxBy(Comparator.<SequenceNumber>naturalOrder())))
                .filter(lastChanged::isAfter)
                .orElse(lastChanged);
        // A service that a LocalClient has filled begins with a change at a position that still lies ahead.
        return ReadResult.of(reply, stamp.isAfter(read.sequenceNumber()) ? read.sequenceNumber() : stamp);
    }

    private byte[] answer(PageRead page, Operation operation, StateMap state) throws OperationRefusedException {
        if (page.usesBackupRight()) {
            return page.answerByBackupRight(operation, state).encode();
        }
        map.requireWrappersAllow(operation.client(), page.range());
        return access.answer(page, operation, state);
    }

    /** Reads a call, unless a {@link Guarded} object refuses its client. */
    private Call admit(Operation operation, StateMap state, CallMode mode) throws OperationRefusedException {
        Methods.Found found = methods.in(operation.serviceVersion()).find(operation);
        access.requireAdmitted(targets.get(found.signature()), found.signature(), operation, state, mode);
        return found.read();
    }

    private byte[] run(Call call, Operation operation, StateMap state, CallMode mode) throws Exception {
        HostedObject target = targets.get(call.signature());
        if (mode == CallMode.WRITE) {
            target.onWrite(operation.sequenceNumber());
        }
        Callable<byte[]> invocation = () -> within(operation, state, mode, () -> {
            byte[] reply = target.invoke(call, operation.rules());
            if (mode == CallMode.WRITE) {
                ServiceMap.requireFit(reply, operation.rules());
            }
            return reply;
        });
        return contained(call.signature().name(), () -> {
            if (mode != CallMode.WRITE && isSimulated()) {
                return target.checkedRead(call, invocation);
            } else if (mode != CallMode.WRITE && operation.rules().has(Versions.Feature.CHECKED_READS)) {
                return target.read(call, invocation, operation.rules());
            }
            return target.call(call, invocation, mode);
        });
    }

    private byte[] contained(String method, Callable<byte[]> call) throws Exception {
        try {
            byte[] reply = call.call();
            if (isSimulated()) {
                succeeded.add(method);
            }
            return reply;
        } catch (AssertionError e) {
            throw isSimulated() && !(e instanceof UncontainedError)
                    ? new UncontainedError(String.valueOf(e.getMessage()), e)
                    : e;
        } catch (UnfitException e) {
            throw new OperationRefusedException(e.getMessage());
        }
    }

    /** Runs code with the agreed values and the stored collections. */
    private byte[] within(Operation operation, StateMap state, CallMode mode, Callable<byte[]> code) throws Exception {
        current.begin(operation, mode.isOrdered());
        tables.begin(state, mode == CallMode.WRITE);
        try {
            byte[] reply = code.call();
            tables.flush();
            // Throws if the code has swallowed the end of its budget, while its fields can be undone.
            map.requireBudgetKept();
            return reply;
        } finally {
            tables.end();
            current.end();
        }
    }

    /** Changes the field of a due timer, outside its handler. */
    @SuppressWarnings("unchecked") // The values of such a field are deadlines.
    byte[] changeTimers(Operation timer, StateMap state, Consumer<Table<?, Instant>> change) throws Exception {
        lastChanged = timer.sequenceNumber();
        return within(timer, state, CallMode.WRITE, () -> {
            tables.find(timer.bytes()).ifPresent(table -> change.accept((Table<?, Instant>) table));
            return new byte[0];
        });
    }

    private byte[] fire(Operation timer, StateMap state) throws Exception {
        Bytes key = timer.bytes();
        Optional<IndexSteps<?>> steps = tables.indexes().find(key).map(index -> new IndexSteps<>(index));
        if (steps.isPresent()) {
            return within(timer, state, CallMode.WRITE, () -> {
                recorder.onStep(steps.get());
                steps.get().takeNext();
                return Call.NO_RESULT.toArray();
            });
        }
        HostedObject target = all().filter(object -> object.timers(key).isPresent())
                .findFirst()
                .orElseThrow();
        target.onWrite(timer.sequenceNumber());
        Callable<byte[]> handler = () -> within(timer, state, CallMode.WRITE, () -> {
            callHandler(target.timers(key).orElseThrow(), key);
            return Call.NO_RESULT.toArray();
        });
        return contained(tables.nameOf(key).orElseThrow(), () -> target.fire(handler));
    }

    private <K> void callHandler(StoredTimers<K> timers, Bytes at) throws Exception {
        Layout<K, ?> layout = tables.bridge().tableOf(timers).layout();
        K key = layout.decodeKey(at);
        recorder.onRead(layout, key);
        tables.bridge().handlerOf(timers).fire(key);
    }

    /** On any thread. */
    public Optional<String> methodOf(Bytes operation) {
        return methods.nameOf(operation);
    }

    // --- versions

    public void serviceVersions(int oldest, int newest) {
        if (oldest < 0 || newest < oldest) {
            throw new IllegalArgumentException(
                    "the versions " + oldest + " to " + newest + " do not form a range of non-negative numbers");
        }
        oldestVersion = oldest;
        newestVersion = newest;
        areMarksChecked = false;
    }

    public int oldestVersion() {
        return oldestVersion;
    }

    /** Every host asks this before it runs the service, through any wrapper, and only then are the declarations complete. */
    public int newestVersion() {
        if (!areMarksChecked) {
            description().requireNoMarkAbove(newestVersion);
            areMarksChecked = true;
        }
        return newestVersion;
    }

    /** Before each operation. */
    public void follow(int version) {
        if (version != inForce) {
            enter(version);
        }
    }

    private void enter(int version) {
        boolean changesTables = !tables.declarations(version).equals(tables.declarations(inForce));
        objects.values().forEach(object -> object.enter(version, changesTables));
        tables.enter(version);
        inForce = version;
    }

    /** Migrates all objects to the version, at the position of the last batch. */
    public void migrate(int version, StateMap state, SequenceNumber at) throws Exception {
        follow(version - 1);
        enter(version);
        current.beginMigration(version);
        tables.begin(state, true);
        try {
            tables.indexes().migrate(version);
            for (HostedObject object : objects.values()) {
                object.migrate(version, at);
            }
            tables.flush();
        } finally {
            tables.end();
            current.end();
        }
        for (HostedObject object : objects.values()) {
            object.keep();
        }
        lastChanged = at.isAfter(lastChanged) ? at : lastChanged;
        noteUseOf(state);
    }

    // --- states

    public boolean isMapInUse() {
        return isMapInUse;
    }

    public StateView freeze() throws IOException {
        long changed = lastChanged.value();
        boolean withMap = isMapInUse;
        SortedMap<String, StateView> all = new TreeMap<>();
        objects.forEach((name, object) -> all.put(name, object.freeze()));
        return out -> {
            SortedMap<String, StateView> views = new TreeMap<>();
            namesIn(out.serviceVersion(), withMap).forEach(name -> views.put(name, all.get(name)));
            if (withMap) {
                views.put(ObjectFormat.MAP_IN_USE, nothing -> {});
            }
            out.writeLong(changed);
            out.writeInt(views.size());
            for (Map.Entry<String, StateView> view : views.entrySet()) {
                out.writeString(view.getKey());
                view.getValue().write(out);
            }
        };
    }

    public void restore(SnapshotReader in) throws IOException {
        lastChanged = new SequenceNumber(in.readLong());
        isMapInUse = false;
        SortedMap<String, HostedObject> absent = new TreeMap<>(objects);
        for (int left = in.readInt(); left > 0; left--) {
            String name = in.readString();
            if (name.equals(ObjectFormat.MAP_IN_USE)) {
                isMapInUse = true;
            } else if (absent.containsKey(name)) {
                absent.remove(name).read(in);
            } else {
                throw new IOException("the stored state has an object " + name
                        + ", which this service lacks: add it again, or rename its interface with @KnownAs");
            }
        }
        absent.values().forEach(HostedObject::reset);
        enter(in.serviceVersion());
    }

    /** Checks a map that was restored. */
    public void requireReadable(StateMap state) throws IOException {
        try {
            tables.requireNoneWrittenEarly(state, inForce);
            description().requireReadable(Tables.declarationsInUse(state), inForce);
            new JournalStore(state).lastVersion().ifPresent(recorder::requireKept);
            tables.begin(state, false);
            tables.indexes().requireSound(state, inForce);
        } catch (UnfitException e) {
            throw new IOException("this version cannot read what is stored: " + e.getMessage());
        } finally {
            tables.end();
        }
    }

    public void declare(String name, String text) {
        settings.put(Objects.requireNonNull(name), Objects.requireNonNull(text));
    }

    /** On any thread. */
    public Map<String, String> declarations(int version) {
        Map<String, String> all = description().declarations(version);
        all.putAll(settings);
        recorder.rules().boundsIn(version).ifPresent(bounds -> all.put("journal bounds", bounds));
        return all;
    }

    /** See {@link ServiceMap.EarlierCallWatcher}. */
    public Optional<String> firstChangedIn(Runnable rehearsal) {
        List<String> changed = new ArrayList<>();
        objects.values().forEach(object -> object.reportEarlierCalls(changed));
        try {
            rehearsal.run();
        } finally {
            objects.values().forEach(object -> object.reportEarlierCalls(null));
        }
        return changed.stream().findFirst();
    }

    public Description description() {
        return new Description(objects, methods, tables, recorder);
    }

    // --- readers

    /** See {@link ServiceCopies#sharedState}. */
    public Optional<String> sharedState() {
        return all().flatMap(object -> object.sharedState(factories.get(object.name())).stream())
                .findFirst();
    }

    /** New instances of the same objects, for a reader. On any thread. */
    public HostedObjects copy() {
        HostedObjects copy = new HostedObjects(tables.bridge());
        recipe.forEach(step -> step.accept(copy));
        copy.succeeded = succeeded;
        return copy;
    }

    /** The state outside the map, at one position. */
    @FunctionalInterface
    public interface SharedFields {
        /** On the reader's thread. */
        void copyTo(HostedObjects reader) throws IOException;
    }

    public SharedFields shareFields() {
        SequenceNumber changed = lastChanged;
        List<HostedObject.Shared> fields = all().map(HostedObject::share).toList();
        return reader -> {
            reader.lastChanged = changed;
            Iterator<HostedObject.Shared> next = fields.iterator();
            for (HostedObject object : reader.objects.values()) {
                object.adopt(next.next());
            }
        };
    }

    // --- simulations

    /**
     * From now on a failed assertion stops the replica, and so does a {@link ReadOnly} method that changes the state.
     *
     * @param returned gets the name of each method that has returned
     */
    public void simulate(Set<String> returned) {
        succeeded = returned;
    }

    private boolean isSimulated() {
        return succeeded != null;
    }

    public List<Signature> signatures() {
        return objects.values().stream()
                .flatMap(object -> object.signatures().stream())
                .toList();
    }

    /** The bytes of what each plain field holds now. */
    public SortedMap<String, Bytes> presentBytes() throws IOException {
        SortedMap<String, Bytes> all = new TreeMap<>();
        for (HostedObject object : objects.values()) {
            object.presentBytes().forEach((field, bytes) -> all.put(field + " of " + object.name(), bytes));
        }
        return all;
    }

    /** The call that an operation makes, with or without a key; empty if it is refused. */
    public Optional<Call> call(Bytes operation) {
        try {
            return Optional.of(
                    methods.find(CallKey.callIn(operation), CallRules.newest()).read());
        } catch (OperationRefusedException e) {
            return Optional.empty();
        }
    }

    @Override
    public String toString() {
        return objects.toString();
    }
}
