package dev.quorate.objects;

import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.KeyedCalls;
import dev.quorate.core.Limit;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.ProofQuery;
import dev.quorate.core.ReadResult;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.StateMap;
import dev.quorate.core.StateView;
import dev.quorate.core.Versions;
import dev.quorate.core.map.ServiceMap;
import dev.quorate.core.map.UncontainedError;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.codec.KeptIfTooLarge;
import dev.quorate.objects.codec.Names;
import dev.quorate.objects.codec.ObjectFormat;
import dev.quorate.objects.codec.UnfitException;
import dev.quorate.objects.journal.store.JournalStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** The objects of an {@link ObjectService}: hands each call to its object, and writes and restores their plain fields. */
final class HostedObjects {
    private final CurrentCall current = new CurrentCall();
    private final Tables tables = new Tables();
    /** By the stored names of their interfaces. */
    private final SortedMap<String, HostedObject> objects = new TreeMap<>();

    private final Methods methods = new Methods(this::namesOfPlainObjects);
    private final JournalRecorder recorder = new JournalRecorder(methods, tables);
    /** Looked up only. */
    private final IdentityHashMap<Signature, HostedObject> targets = new IdentityHashMap<>();

    private final Set<String> keptIfTooLarge = new TreeSet<>();

    private volatile Predicate<ClientId> provers = client -> false;
    /** When anything may have changed last. */
    private SequenceNumber lastChanged = SequenceNumber.ZERO;

    private int oldestVersion;
    private int newestVersion;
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

    HostedObjects() {
        // This object has no state, so it is served but not listed in snapshots.
        serve(new HostedObject(Declarations.class, () -> new Catalogue(tables), tables));
    }

    void add(Class<?> type, Supplier<?> object) {
        if (objects.containsKey(Names.of(type))) {
            throw new UnfitException("two interfaces are named " + Names.of(type) + ": rename one");
        }
        HostedObject hosted = new HostedObject(type, object, tables);
        objects.put(hosted.name(), hosted);
        serve(hosted);
    }

    private void serve(HostedObject object) {
        for (Signature signature : object.signatures()) {
            methods.add(signature);
            targets.put(signature, object);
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

    CurrentCall agreed() {
        return current;
    }

    Tables tables() {
        return tables;
    }

    JournalRecorder recorder() {
        return recorder;
    }

    Stream<HostedObject> all() {
        return objects.values().stream();
    }

    // --- calls

    /** The operation as its transaction has to see it. The replica still applies the cluster's limit to the result. */
    Operation forTransaction(Operation operation) {
        if (keptIfTooLarge.isEmpty()
                || operation.isTimer()
                || methodOf(operation.bytes()).filter(keptIfTooLarge::contains).isEmpty()) {
            return operation;
        }
        CallRules rules = operation.rules();
        return operation.withRules(new CallRules(
                rules.level(), rules.limits().with(Limit.MAX_RESULT_BYTES, Limit.MAX_RESULT_BYTES.max())));
    }

    byte[] execute(Operation operation, StateMap state) throws Exception {
        if (operation.isTimer()) {
            return fire(operation, state);
        }
        Optional<PageRead> page = PageRead.of(operation);
        if (page.isPresent()) {
            return answer(page.get(), operation, state);
        }
        Call call = admit(operation, state, true);
        recorder.onRead(call);
        if (!call.signature().isReadOnly()) {
            lastChanged = operation.sequenceNumber();
        }
        return run(call, operation, state, true);
    }

    /** After each operation. */
    void noteUseOf(StateMap state) {
        isMapInUse = state.size() > 0;
    }

    ReadResult read(Operation operation, StateMap state) throws Exception {
        Optional<PageRead> page = PageRead.of(operation);
        if (page.isPresent()) {
            return ReadResult.of(answer(page.get(), operation, state), lastChanged);
        }
        Call call = admit(operation, state, false);
        if (!call.signature().isReadOnly()) {
            throw new UnsupportedOperationException(call.signature() + " is not @ReadOnly");
        }
        try {
            return ReadResult.of(run(call, operation, state, false), lastChanged);
        } catch (HostedObject.Declared e) {
            return ReadResult.of(e.reply, lastChanged);
        }
    }

    /** Reads a call, unless a {@link Guarded} object refuses its client. */
    private Call admit(Operation operation, StateMap state, boolean isOrdered) throws OperationRefusedException {
        Methods.Found found = methods.in(operation.serviceVersion()).find(operation);
        requireAdmitted(found.signature(), operation, state, isOrdered);
        return found.read();
    }

    /** Whether the client of an ordered operation may call any method. Each guard has the budget of a call. */
    boolean admitsAnyCall(Operation operation, ServiceMap map) {
        for (HostedObject object : objects.values()) {
            for (Signature signature : object.signatures()) {
                if (signature.since() <= operation.serviceVersion() && isAdmitted(signature, operation, map)) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean isAdmitted(Signature signature, Operation operation, ServiceMap map) {
        try {
            map.read(operation, () -> {
                requireAdmitted(signature, operation, map.view(), true);
                return ReadResult.of(new byte[0]);
            });
            return true;
        } catch (Exception e) {
            return false; // A call of this method would end in the same exception.
        }
    }

    private void requireAdmitted(Signature signature, Operation operation, StateMap state, boolean isOrdered)
            throws OperationRefusedException {
        Optional<Guarded> guard = targets.get(signature).guard(isOrdered);
        if (guard.isPresent()) {
            current.begin(operation, isOrdered);
            tables.begin(state, false);
            try {
                if (!guard.get().admits(operation.client(), signature.method().getName())) {
                    throw new OperationRefusedException(operation.client() + " may not call " + signature.name());
                }
            } finally {
                tables.end();
                current.end();
            }
        }
    }

    private byte[] run(Call call, Operation operation, StateMap state, boolean isOrdered) throws Exception {
        HostedObject target = targets.get(call.signature());
        boolean keepsChanges =
                !call.signature().isReadOnly() || !operation.rules().has(Versions.Feature.CONTAINED_CALLS);
        boolean writes = !call.signature().isReadOnly();
        Callable<byte[]> invocation = () -> within(operation, state, isOrdered, writes, () -> {
            byte[] reply = target.invoke(call, operation.rules());
            if (writes) {
                ServiceMap.requireFit(reply, operation.rules());
            }
            return reply;
        });
        return contained(
                call.signature().name(), () -> target.call(call, invocation, isOrdered, keepsChanges, isSimulated()));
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
    private byte[] within(Operation operation, StateMap state, boolean isOrdered, boolean writes, Callable<byte[]> code)
            throws Exception {
        current.begin(operation, isOrdered);
        tables.begin(state, writes);
        try {
            byte[] reply = code.call();
            tables.flush();
            // Throws if the code has swallowed the end of its budget, while its fields can be undone.
            var unused = state.size();
            return reply;
        } finally {
            tables.end();
            current.end();
        }
    }

    /** Removes a due timer from its field. That stays, whatever becomes of the handler. */
    byte[] removeTimer(Operation timer, StateMap state) throws Exception {
        lastChanged = timer.sequenceNumber();
        return within(timer, state, true, true, () -> {
            tables.find(timer.bytes()).ifPresent(table -> table.removeAt(timer.bytes()));
            return new byte[0];
        });
    }

    private byte[] fire(Operation timer, StateMap state) throws Exception {
        Bytes key = timer.bytes();
        HostedObject target = all().filter(object -> object.timers(key).isPresent())
                .findFirst()
                .orElseThrow();
        Callable<byte[]> handler = () -> within(timer, state, true, true, () -> {
            target.timers(key).orElseThrow().fire(key, recorder);
            return Call.NO_RESULT.toArray();
        });
        return contained(tables.nameOf(key).orElseThrow(), () -> target.fire(handler));
    }

    /** On any thread. */
    Optional<String> methodOf(Bytes operation) {
        return methods.nameOf(operation);
    }

    // --- versions

    void serviceVersions(int oldest, int newest) {
        if (oldest < 0 || newest < oldest) {
            throw new IllegalArgumentException("the versions " + oldest + " to " + newest + " are no range from 0 on");
        }
        oldestVersion = oldest;
        newestVersion = newest;
    }

    int oldestVersion() {
        return oldestVersion;
    }

    int newestVersion() {
        return newestVersion;
    }

    /** @param at the position of the last batch */
    void migrate(int version, StateMap state, SequenceNumber at) throws Exception {
        tables.begin(state, true);
        try {
            for (HostedObject object : objects.values()) {
                object.migrate(version);
            }
            tables.flush();
        } finally {
            tables.end();
        }
        for (HostedObject object : objects.values()) {
            object.keep();
        }
        lastChanged = at.isAfter(lastChanged) ? at : lastChanged;
        noteUseOf(state);
    }

    // --- proofs and watches

    void proveTo(Predicate<ClientId> clients) {
        provers = Objects.requireNonNull(clients, "clients");
    }

    /** A collection that does not exist is refused: a proof that it lacks a key would hide a misspelled name. */
    boolean mayProve(ClientId client, ProofQuery query, StateMap state) throws OperationRefusedException {
        if (!provers.test(client)) {
            throw new OperationRefusedException(client + " may not get proofs: see ObjectService.provingTo");
        }
        recorder.requireMayProve(client, state);
        tables.holding(query.from(), query.to());
        return true;
    }

    boolean mayWatch(ClientId client, KeyRange range, StateMap state) throws OperationRefusedException {
        Table<?, ?> table = tables.holding(range.from(), range.to());
        objects.values().forEach(HostedObject::distrust);
        tables.begin(state, false);
        try {
            if (!table.mayWatch(client, range.from(), range.to().orElseThrow())) {
                throw new OperationRefusedException(
                        "The WatchRule of " + table + " does not let " + client + " watch these keys");
            }
            return true;
        } finally {
            tables.end();
        }
    }

    private byte[] answer(PageRead read, Operation operation, StateMap state) throws OperationRefusedException {
        boolean isShown = showsEntries(operation.client(), read.range(), state);
        if (!isShown && operation.needsReceipt()) {
            // A signed empty page would pass for the absence of the entries.
            throw new OperationRefusedException(
                    "The collection is empty, or this client may not read these keys: ask a method for the receipt");
        }
        return (isShown ? read.answer(state, operation.rules().limits()) : PageRead.Reply.EMPTY).encode();
    }

    /** The rule of an empty collection is not asked, because another replica's code may lack that collection. */
    private boolean showsEntries(ClientId client, KeyRange range, StateMap state) {
        if (tables.find(range.from(), range.to())
                .filter(table -> new EntryCounts(state.get(table.layout().countsKey())).size() > 0)
                .isEmpty()) {
            return false;
        }
        objects.values().forEach(HostedObject::undoStrayChanges); // All replicas must decide from the same state.
        try {
            return mayWatch(client, range, state);
        } catch (UncontainedError e) {
            throw e;
        } catch (OperationRefusedException | RuntimeException | AssertionError e) {
            return false;
        }
    }

    // --- states

    boolean isMapInUse() {
        return isMapInUse;
    }

    StateView freeze() throws IOException {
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

    void restore(SnapshotReader in) throws IOException {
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
    }

    /** Checks a map that was restored. */
    void requireReadable(StateMap state) throws IOException {
        try {
            description().requireReadable(Tables.declarationsInUse(state));
            new JournalStore(state).lastVersion().ifPresent(recorder::requireKept);
        } catch (UnfitException e) {
            throw new IOException("this version cannot read what is stored: " + e.getMessage());
        }
    }

    void declare(String name, String text) {
        settings.put(Objects.requireNonNull(name), Objects.requireNonNull(text));
    }

    /** On any thread. */
    Map<String, String> declarations(int version) {
        Map<String, String> all = description().declarations(version);
        all.putAll(settings);
        return all;
    }

    /** See {@link ServiceMap.EarlierCallWatcher}. */
    Optional<String> firstChangedIn(Runnable rehearsal) {
        List<String> changed = new ArrayList<>();
        objects.values().forEach(object -> object.reportEarlierCalls(changed));
        try {
            rehearsal.run();
        } finally {
            objects.values().forEach(object -> object.reportEarlierCalls(null));
        }
        return changed.stream().findFirst();
    }

    Description description() {
        return new Description(objects, methods, tables, recorder);
    }

    // --- simulations

    /**
     * From now on a failed assertion stops the replica, and so does a {@link ReadOnly} method that changes the state.
     *
     * @param returned gets the name of each method that has returned
     */
    void simulate(Set<String> returned) {
        succeeded = returned;
    }

    private boolean isSimulated() {
        return succeeded != null;
    }

    List<Signature> signatures() {
        return objects.values().stream()
                .flatMap(object -> object.signatures().stream())
                .toList();
    }

    /** A call of any method, from a client of the first format or with other types. */
    byte[] sampleAltered(RandomGenerator random) {
        Signature signature = anySignature(random);
        return random.nextInt(4) == 0 ? signature.firstFormat(signature.sample(random)) : signature.alteredCall(random);
    }

    private Signature anySignature(RandomGenerator random) {
        List<Signature> all = signatures();
        return all.get(random.nextInt(all.size()));
    }

    /** The bytes of what each plain field holds now. */
    SortedMap<String, Bytes> presentBytes() throws IOException {
        SortedMap<String, Bytes> all = new TreeMap<>();
        for (HostedObject object : objects.values()) {
            object.presentBytes().forEach((field, bytes) -> all.put(field + " of " + object.name(), bytes));
        }
        return all;
    }

    /** A call of any method, as a client of a simulation makes it. */
    byte[] sample(RandomGenerator random) {
        Signature signature = anySignature(random);
        return signature.call(signature.sample(random));
    }

    /** The call that an operation makes, with or without a key; empty if it is refused. */
    Optional<Call> call(Bytes operation) {
        Operation sent = new Operation(
                        new ClientId(0), SequenceNumber.ZERO.next(), SimulatedCalls.withoutClient(operation))
                .withRules(CallRules.newest());
        try {
            return Optional.of(methods.find(KeyedCalls.withoutKey(sent).bytes(), sent.rules())
                    .read());
        } catch (OperationRefusedException e) {
            return Optional.empty();
        }
    }

    @Override
    public String toString() {
        return objects.toString();
    }
}
