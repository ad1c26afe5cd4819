package dev.quorate.objects.hosting;

import dev.quorate.core.CallRules;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.StateView;
import dev.quorate.core.Versions;
import dev.quorate.core.map.UncontainedError;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.Agreed;
import dev.quorate.objects.Guarded;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.ReadOnly;
import dev.quorate.objects.StoredTimers;
import dev.quorate.objects.UnfitException;
import dev.quorate.objects.call.Call;
import dev.quorate.objects.call.Messages;
import dev.quorate.objects.call.Signature;
import dev.quorate.objects.codec.Access;
import dev.quorate.objects.codec.Names;
import dev.quorate.objects.codec.NotRolledBack;
import dev.quorate.objects.codec.Version;
import dev.quorate.objects.evolution.Migrating;
import dev.quorate.objects.plain.PlainState;
import dev.quorate.objects.plain.StateFields;
import dev.quorate.objects.table.OrderRules;
import dev.quorate.objects.table.Tables;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** One object of an {@link ObjectService}: calls its methods, and writes and restores its state. */
public final class HostedObject {

    private final Class<?> type;
    private final Supplier<?> objects;
    private final List<Signature> signatures;
    private final StateFields fields;
    private final StoredFields stored;
    private final ObjLongConsumer<String> fieldChanges;
    private PlainState state;
    /** The service version in effect. */
    private int inForce = Version.NEWEST;
    /** Whether a read, a guard or a watch rule has run since the fields were last compared. None of them may change the state. */
    private boolean isDistrusted;

    private SequenceNumber lastCalled = SequenceNumber.ZERO;
    private SequenceNumber fieldsChangedAt = SequenceNumber.ZERO;

    /** When a plain field may have changed last. Unlike {@link #fieldsChangedAt}, this trusts no checksum. */
    private SequenceNumber fieldsTouchedAt = SequenceNumber.ZERO;

    /** Null unless a log is being rehearsed. */
    private List<String> earlierCalls;

    /**
     * @param objects makes a new one in its initial state
     * @param fieldChanges see {@link PlainState#settle(int, ObjLongConsumer)}
     */
    HostedObject(Class<?> type, Supplier<?> objects, Tables tables, ObjLongConsumer<String> fieldChanges) {
        this.fieldChanges = (field, change) -> {
            fieldsChangedAt = lastCalled;
            fieldChanges.accept(field, change);
        };
        this.type = type;
        this.objects = objects;
        this.signatures = Signature.of(type);
        signatures.forEach(signature -> Access.open(signature.method()));
        signatures.forEach(signature -> Messages.requireStackTraces(signature.method()));
        OrderRules.requireOrderedResults(signatures);
        Object other = create();
        Object object = create();
        List<Part> parts = Part.allOf(object);
        List<Object> helpers = parts.stream().skip(1).map(Part::example).toList();
        List<Field> helperFields =
                parts.stream().flatMap(part -> part.helperFields().stream()).toList();
        this.fields = new StateFields(
                object,
                other,
                helpers,
                field -> StoredFields.isStored(field) || helperFields.contains(field),
                Agreed.class);
        this.stored = new StoredFields(name(), since(), parts, tables);
        stored.bind(object);
        this.state = fields.initial(object);
        ObjectCheck.require(type, parts);
    }

    private Object create() {
        Object created = objects.get();
        if (!type.isInstance(created)) {
            throw new UnfitException("the object is null, or does not implement " + type.getSimpleName());
        }
        return created;
    }

    String name() {
        return Names.of(type);
    }

    public Class<?> type() {
        return type;
    }

    Class<?> implementation() {
        return state.object().getClass();
    }

    List<Signature> signatures() {
        return signatures;
    }

    /** Whether a version of the service has it. */
    boolean existsIn(int version) {
        return since() <= version;
    }

    private int since() {
        return signatures.stream().mapToInt(Signature::since).min().orElse(0);
    }

    boolean hasOnlyStoredFields(int version) {
        return fields.isEmptyIn(version) && !stored.isEmptyIn(version);
    }

    StateFields fields() {
        return fields;
    }

    /** A call that may write, or a timer, is about to run at this position. */
    void onWrite(SequenceNumber at) {
        lastCalled = at;
    }

    /** When a plain field has changed last. A cache may change in any call, and hides what a watch rule reads. */
    SequenceNumber fieldsChangedAt() {
        return fields.hasCaches() && !isOfToolbox() ? lastCalled : fieldsChangedAt;
    }

    /** The first name under which two states differ. */
    public static Optional<String> firstDifference(SortedMap<String, ?> one, SortedMap<String, ?> other) {
        return Stream.concat(one.keySet().stream(), other.keySet().stream())
                .filter(name -> !Objects.equals(one.get(name), other.get(name)))
                .findFirst();
    }

    private boolean isOfToolbox() {
        return type.getPackageName().startsWith(ObjectService.class.getPackageName() + ".tools");
    }

    /** Carries the reply to a call that threw a declared exception out of the map's transaction, which is then rolled back. */
    public static final class Declared extends Exception {
        private static final long serialVersionUID = 1;
        public final byte[] reply;

        private Declared(byte[] reply) {
            super(null, null, false, false);
            this.reply = reply;
        }
    }

    /**
     * Executes a call, and returns the bytes of its result.
     *
     * @param invocation {@linkplain #invoke invokes} it. Stored collections and agreed values work only meanwhile, because a restore
     *     has neither
     */
    byte[] call(Call call, Callable<byte[]> invocation, CallMode mode) throws Exception {
        undoStrayChanges();
        if (mode == CallMode.FAST_READ || mode == CallMode.ORDERED_READ) {
            distrust();
            return invocation.call();
        }
        return ordered(call, invocation);
    }

    /** Executes a {@link ReadOnly} call, fast or ordered, and refuses it if it changes a plain field. */
    byte[] read(Call call, Callable<byte[]> invocation, CallRules rules) throws Exception {
        undoStrayChanges();
        distrust();
        byte[] reply = invocation.call();
        if (state.isUnchanged()) {
            isDistrusted = false;
            return reply;
        }
        Optional<String> field = state.changedField(inForce);
        if (field.isPresent()) {
            // This text is a replicated result, so it changes only with a level.
            String otherwise =
                    rules.has(Versions.Feature.NO_ADVICE_TO_CACHE) ? "use a local variable" : "make a cache transient";
            throw new OperationRefusedException(call.signature().name() + " is @ReadOnly, but changes the field "
                    + field.get() + ", so the call has changed nothing. Remove @ReadOnly, or " + otherwise);
        }
        return reply;
    }

    public Stream<String> timerFields() {
        return stored.timerFields();
    }

    public boolean hasTimers() {
        return stored.hasTimers();
    }

    /** See {@link StoredFields#timers}. Valid until the object is renewed. */
    Optional<StoredTimers<?>> timers(Bytes key) {
        return stored.timers(state.object(), key);
    }

    /** Executes the handler of a timer like an ordered call. */
    byte[] fire(Callable<byte[]> handler) throws Exception {
        undoStrayChanges();
        return ordered(null, handler);
    }

    /** The object, if it guards its methods. What it changes meanwhile is undone. */
    Optional<Guarded> guard() {
        if (!(state.object() instanceof Guarded)) {
            return Optional.empty();
        }
        undoStrayChanges(); // All replicas must decide from the same state.
        distrust();
        return Optional.of((Guarded) state.object());
    }

    /** A read, a guard or a watch rule is about to run. Whatever runs next undoes its changes first. */
    void distrust() {
        isDistrusted = true;
    }

    void undoStrayChanges() {
        if (isDistrusted && !state.isUnchanged()) {
            renew(); // The fields may have changed at this replica only.
        }
        isDistrusted = false;
    }

    /**
     * Gives the plain fields the types of the service version in effect, or of the object's first version if that is later.
     *
     * @param changesTables whether a stored collection gets another type
     */
    void enter(int next, boolean changesTables) {
        inForce = next;
        int version = Math.max(inForce, since());
        if (!state.hasTypesOf(version)) {
            state = state.moveTo(bound(), version, version);
        } else if (changesTables && fields.hasCaches()) {
            renew(); // A cache may hold components that were not stored.
        }
    }

    /** Lets the object convert its state, if it does. {@link #keep()} must follow. */
    void migrate(int version, SequenceNumber at) throws Exception {
        lastCalled = at;
        fieldsChangedAt = at; // New fields and types are no reported change.
        if (!existsIn(version)) {
            return;
        }
        undoStrayChanges();
        if (state.growsIn(version)) {
            // A replica that was restored lacks what earlier calls wrote to the new fields.
            state = state.moveTo(bound(), version - 1, version);
        }
        if (state.object() instanceof Migrating object) {
            object.migrateToVersion(version);
        }
    }

    /** Executes a {@link ReadOnly} call in a simulation, and stops the replica if it changes the state. */
    byte[] checkedRead(Call call, Callable<byte[]> invocation) throws Exception {
        undoStrayChanges();
        SortedMap<String, Bytes> before = state.presentBytes();
        try {
            return invocation.call();
        } finally {
            if (!state.isUnchanged()) {
                firstDifference(before, state.presentBytes()).ifPresent(field -> {
                    throw new UncontainedError(
                            call.signature() + " is @ReadOnly, and changes the state of the object: " + field);
                });
            }
        }
    }

    /**
     * Keeps the rule of {@link PlainState}, also for a read. An exception also rolls back the map's transaction.
     *
     * @param call null for a timer
     */
    private byte[] ordered(Call call, Callable<byte[]> invocation) throws Exception {
        byte[] reply;
        try {
            reply = invocation.call();
        } catch (Exception | Error e) {
            if (call != null && call.signature().method().isAnnotationPresent(NotRolledBack.class)) {
                keep(call);
            } else {
                rollBack(call);
            }
            throw e;
        }
        keep(call);
        return reply;
    }

    /** Takes the plain fields as the last good state, or rolls back and throws if they could not be restored. */
    private void keep(Call call) {
        try {
            report(
                    call,
                    () -> state.sharesParts(),
                    "put a collection or an array into two places, which now get two copies");
            keep();
        } catch (RuntimeException | Error e) {
            undo(call);
            throw e;
        }
    }

    /** Takes the plain fields as the last good state, and does not roll back if that fails. */
    void keep() {
        PlainState.Frozen before = state.share();
        boolean isReplaced = state.settle(inForce, fieldChanges);
        fieldsTouchedAt = state.share().isSameAs(before) ? fieldsTouchedAt : lastCalled;
        if (isReplaced && fields.mayCacheElements()) {
            renew(); // Otherwise a cache would go on using elements that are no longer in the state.
        }
    }

    private void rollBack(Call call) {
        if (!state.isUnchanged()) {
            undo(call);
        } else if (fields.hasCaches()) {
            renew(); // A cache may hold what the call wrote to a stored collection.
        }
    }

    private void undo(Call call) {
        report(call, () -> true, "changed fields and then failed, which is now undone");
        renew();
    }

    /** @param changed gets the first call that the epochs version executed in another way; null to stop that */
    void reportEarlierCalls(List<String> changed) {
        // The Toolbox of that release is kept as it was.
        earlierCalls = isOfToolbox() ? null : changed;
    }

    private void report(Call call, BooleanSupplier hasChanged, String how) {
        if (earlierCalls != null
                && earlierCalls.isEmpty()
                && call != null
                && call.hasFirstFormat()
                && hasChanged.getAsBoolean()) {
            earlierCalls.add("a call of " + call.signature().name() + " " + how);
        }
    }

    /** Goes on with a new object in the last good state. */
    private void renew() {
        try {
            state = state.moveTo(bound());
        } catch (RuntimeException e) {
            // An exception would become a result, and the replica would go on with a damaged object.
            throw new UncontainedError("could not make a new " + name() + " for a rollback: see the cause", e);
        }
    }

    private Object bound() {
        Object object = create();
        stored.bind(object);
        return object;
    }

    /** Calls the method, and returns the reply. */
    byte[] invoke(Call call, CallRules rules) throws Exception {
        try {
            return call.returned(result(call.signature().method().invoke(state.object(), call.arguments())), rules);
        } catch (InvocationTargetException e) {
            throw thrown(call, e.getCause(), rules);
        }
    }

    private static Object result(Object returned) throws InvocationTargetException {
        if (!(returned instanceof CompletableFuture<?> future)) {
            return returned;
        } else if (!future.isDone()) {
            throw new IllegalStateException("a replicated object has to return futures that are completed");
        }
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw new InvocationTargetException(e.getCause());
        } catch (InterruptedException e) {
            throw new IllegalStateException("a completed future does not wait", e);
        }
    }

    private static Exception thrown(Call call, Throwable cause, CallRules rules) {
        if (cause instanceof Error error) {
            throw error;
        }
        return call.thrown(cause, rules)
                .<Exception>map(reply -> declared(reply, rules))
                .orElse((Exception) cause);
    }

    /** A reply that is too large is reported like a lost result, so the call would seem to have taken effect. */
    private static Exception declared(byte[] reply, CallRules rules) {
        return reply.length > rules.maxResultBytes() && rules.has(Versions.Feature.REFUSED_LARGE_EXCEPTIONS)
                ? new OperationRefusedException("The method threw an exception that exceeds maxResultBytes")
                : new Declared(reply);
    }

    /** The plain fields as they are now, to be written on another thread. */
    StateView freeze() {
        return state.freeze();
    }

    /** The plain fields at one position, for readers. */
    record Shared(PlainState.Frozen state, SequenceNumber touchedAt) {}

    Shared share() {
        return new Shared(state.share(), fieldsTouchedAt);
    }

    /** Gives a reader's object the plain fields of the service's. */
    void adopt(Shared shared) throws IOException {
        undoStrayChanges();
        state = shared.state().copyTo(state);
        fieldsTouchedAt = shared.touchedAt();
        enter(inForce, false); // Until its first call, the service's object does not know the version in effect.
    }

    SequenceNumber fieldsTouchedAt() {
        return fieldsTouchedAt;
    }

    /** See {@link ObjectCheck#sharedStateOf}. */
    Optional<String> sharedState(Object factory) {
        return fields.sharedContainer()
                .map(field -> "all instances share the collection in " + field)
                .or(() -> ObjectCheck.sharedStateOf(type, state.object(), factory));
    }

    /** See {@link PlainState#presentBytes}. */
    SortedMap<String, Bytes> presentBytes() throws IOException {
        return state.presentBytes();
    }

    /** Returns to the initial state. */
    void reset() {
        state = fields.initial(bound());
        fieldsTouchedAt = SequenceNumber.ZERO;
    }

    void read(SnapshotReader in) throws IOException {
        state = fields.read(bound(), in);
        fieldsTouchedAt = SequenceNumber.ZERO;
    }

    @Override
    public String toString() {
        return state.object().toString();
    }
}
