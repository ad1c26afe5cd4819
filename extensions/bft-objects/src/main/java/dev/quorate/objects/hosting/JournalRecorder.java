package dev.quorate.objects.hosting;

import dev.quorate.core.CallKey.Outcome.Kind;
import dev.quorate.core.ClientId;
import dev.quorate.core.KeyedCalls;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.StateMap;
import dev.quorate.core.Versions;
import dev.quorate.core.map.ServiceMap;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.objects.UnfitException;
import dev.quorate.objects.call.Call;
import dev.quorate.objects.call.Methods;
import dev.quorate.objects.call.Signature;
import dev.quorate.objects.codec.Codecs;
import dev.quorate.objects.codec.ObjectFormat;
import dev.quorate.objects.journal.JournalRules;
import dev.quorate.objects.journal.store.CallInputs;
import dev.quorate.objects.journal.store.EntryBytes;
import dev.quorate.objects.journal.store.JournalHead;
import dev.quorate.objects.journal.store.JournalRead;
import dev.quorate.objects.journal.store.JournalStore;
import dev.quorate.objects.journal.store.JournalStore.Subject;
import dev.quorate.objects.journal.store.Releasing;
import dev.quorate.objects.table.Applicant;
import dev.quorate.objects.table.IndexSteps;
import dev.quorate.objects.table.Layout;
import dev.quorate.objects.table.PageRead;
import dev.quorate.objects.table.Tables;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.slf4j.LoggerFactory;

/** Decides what the journal records of a service's calls and timers, and who reads it. */
public final class JournalRecorder {
    /** So much is kept of a call whose arguments were never read. Any client can send such calls, even one without rights. */
    private static final int UNREAD_BYTES = 1024;

    private final JournalVersions rules = new JournalVersions();

    private final Methods methods;
    private final Tables tables;

    /** What is being recorded; null between calls. */
    private Subject subject;

    /** The call that is being recorded; null until its arguments are read. */
    private Call call;

    private UnaryOperator<byte[]> presentReply;

    /** The running call as its client has sent it, if it needs a receipt. */
    private Optional<Bytes> forReceipt = Optional.empty();

    /** Whether a recovery refuses the running call. */
    private boolean isOverruled;

    /** Whether the running call has found no space, and counts only if it {@linkplain Releasing releases} something. */
    private boolean mustRelease;

    /** Below level 5, the earliest deadline that the running handler may set. */
    private Instant pausedUntil = Instant.MIN;

    private final Set<ClientId> warnedOfPause = new TreeSet<>();

    /** Gets the entries in place of the journal during a replay, whose calls have already found space. */
    private Optional<Consumer<EntryBytes>> diversion = Optional.empty();

    JournalRecorder(Methods methods, Tables tables) {
        this.tables = tables;
        this.methods = methods;
    }

    public JournalVersions rules() {
        return rules;
    }

    /** The part of its share that a read's client has used. */
    public double usedRatio(Operation read, StateMap state) {
        return rules.of(read)
                .map(inForce -> (double) JournalStore.used(state, read.client()) / inForce.bytesPerClient())
                .orElse(0.0);
    }

    /** For a service that has had a journal in this version. Without rules, the journal would end unnoticed. */
    void requireKept(int version) {
        if (rules.in(version).isEmpty()) {
            throw new UnfitException(
                    "this code would end the journal: call withJournal as before, also for earlier service versions");
        }
    }

    // --- reading

    /** The answer to a read of the journal; empty for any other operation. */
    public Optional<byte[]> answer(Operation operation, ServiceMap map) throws OperationRefusedException {
        Optional<JournalRules> inForce = rules.of(operation);
        if (inForce.isEmpty() || !readsJournal(operation)) {
            return Optional.empty();
        } else if (!Applicant.of(operation).passes(inForce.orElseThrow()::isReadableBy)) {
            throw new OperationRefusedException(
                    operation.client() + " may not read the journal: see JournalRules.readableBy");
        }
        map.requireWrappersAllow(operation.client(), JournalStore.KEYS);
        JournalStore store = new JournalStore(map.view());
        return JournalRead.of(operation.bytes())
                .map(page -> page.answer(store, operation.rules().maxResultBytes()))
                .or(() -> Optional.of(store.head().encode().toArray()));
    }

    private static boolean readsJournal(Operation operation) {
        return JournalRead.of(operation.bytes()).isPresent() || JournalHead.isReadBy(operation);
    }

    // --- recording

    public void divert(Optional<Consumer<EntryBytes>> replay) {
        diversion = replay;
    }

    /** An operation begins, and still has its key. */
    public void begin(Operation sent, boolean isRefusedByDecision) {
        forReceipt = sent.needsReceipt() && sent.rules().has(Versions.Feature.CHAINED_JOURNAL)
                ? Optional.of(sent.asSent())
                : Optional.empty();
        isOverruled = isRefusedByDecision;
    }

    /** Executes a call without a key, or a timer. */
    public byte[] execute(Operation operation, ServiceMap map, KeyedCalls.Execution execution) throws Exception {
        Optional<byte[]> page = operation.isTimer() ? Optional.empty() : answer(operation, map);
        if (page.isPresent()) {
            return page.get();
        }
        Optional<Subject> recorded = subjectOf(operation);
        if (recorded.isEmpty()) {
            return execution.execute(operation);
        }
        JournalRules inForce = rules.of(operation).orElseThrow();
        if (diversion.isEmpty() && !findsRoom(operation, map, inForce)) {
            admitWithoutRoom(operation, inForce);
        }
        subject = recorded.get();
        call = null;
        presentReply = reply -> reply;
        byte[] reply;
        try {
            reply = execution.execute(operation);
        } catch (Exception e) {
            onFailed(operation, map, e);
            throw e;
        } finally {
            pausedUntil = Instant.MIN;
            mustRelease = false;
        }
        append(operation, map, Kind.RETURNED, reply);
        return reply;
    }

    private void admitWithoutRoom(Operation operation, JournalRules inForce) throws OperationRefusedException {
        if (!operation.isTimer()) {
            mustRelease = operation.rules().has(Versions.Feature.SAFE_JOURNAL_BOUNDS) && isReleasing(operation);
            if (!mustRelease) {
                throw noRoomFor(operation);
            }
        } else if (!operation.rules().has(Versions.Feature.FAIR_TIMERS)) {
            pausedUntil = operation.time().plus(inForce.keptFor()).plusMillis(1);
        }
    }

    private static OperationRefusedException noRoomFor(Operation operation) {
        return new OperationRefusedException(
                operation.rules().has(Versions.Feature.ADVICE_FOR_CALLERS)
                        ? JournalStore.FULL
                        : JournalStore.EARLIER_FULL);
    }

    private boolean isReleasing(Operation operation) {
        try {
            return methods.in(operation.serviceVersion())
                    .find(operation.bytes(), operation.rules())
                    .signature()
                    .method()
                    .isAnnotationPresent(Releasing.class);
        } catch (OperationRefusedException e) {
            return false;
        }
    }

    /** Runs the body of an operation's transaction. Undoes a call without space, unless it has released something. */
    public byte[] transact(Operation operation, Callable<byte[]> body) throws Exception {
        if (!mustRelease) {
            return body.call();
        }
        try {
            byte[] reply = body.call();
            if (call.signature().answer(presentReply.apply(reply)).equals(true)) {
                return reply;
            }
        } catch (HostedObject.Declared e) {
            // It has released nothing.
        }
        throw noRoomFor(operation);
    }

    private void onFailed(Operation operation, ServiceMap map, Exception failure) throws Exception {
        if (mustRelease) {
            subject = null;
            throw noRoomFor(operation);
        } else if (operation.isTimer() && diversion.isEmpty() && tables.timers().isRetry(operation)) {
            subject = null; // Its first failure is recorded. Recording each one would fill the journal.
            return;
        }
        if (call == null
                && !operation.isTimer()
                && operation.bytes().length() > UNREAD_BYTES
                && operation.rules().has(Versions.Feature.SAFE_JOURNAL_BOUNDS)) {
            subject = new Subject(subject.method(), Bytes.EMPTY, abbreviated(operation.bytes()));
        }
        if (failure instanceof OperationRefusedException refusal) {
            append(operation, map, Kind.REFUSED, refusal.reason());
        } else {
            append(operation, map, Kind.FAILED, new byte[0]);
        }
    }

    private static Bytes abbreviated(Bytes call) {
        return Bytes.wrap(ByteBuffer.allocate(UNREAD_BYTES + Digest.LENGTH)
                .put(call.unsafeArray(), 0, UNREAD_BYTES)
                .put(Digest.sha256(call).toArray())
                .array());
    }

    /**
     * Records what a decision has refused, even for a client without space: the log bounds that. Runs none of the service's code.
     */
    public void onRefused(Operation sent, ServiceMap map, OperationRefusedException refusal) throws Exception {
        begin(sent, true);
        Operation operation = sent.isTimer() ? sent : KeyedCalls.withoutKey(sent);
        subject = subjectOf(operation).orElse(null);
        if (subject != null) {
            append(operation, map, Kind.REFUSED, refusal.reason());
        }
    }

    /** The arguments have been read. The journal shows them as the method gets them, and not as the client has described them. */
    void onRead(Call call) {
        this.call = call;
        if (subject != null && subject.head().isEmpty()) {
            subject = described(call.signature(), Bytes.wrap(call.signature().describedCall(call.arguments())));
            presentReply = call::describedReply;
        }
    }

    /** The key of a timer has been read. */
    void onRead(Layout<?, ?> timers, Object key) {
        if (subject != null) {
            subject = new Subject(
                    timers.name(), headOf(timers), Bytes.wrap(timers.keyType().encode(key)));
        }
    }

    /** A step of an index is recorded as a timer whose key says how much was done before. */
    void onStep(IndexSteps<?> steps) {
        if (subject != null) {
            String name = steps.index().toString();
            subject = new Subject(
                    name,
                    ObjectFormat.head(name + "(Long)"),
                    Bytes.wrap(Codecs.of(Long.class).encode(steps.done())));
        }
    }

    /** A timer is recorded as a call with its key as the argument. */
    public static Bytes headOf(Layout<?, ?> timers) {
        return ObjectFormat.head(timers.name() + "(" + timers.keyType().shape() + ")");
    }

    /**
     * Empty if the operation is not recorded. Only the methods of the version in effect count, because other replicas may know no
     * others.
     */
    private Optional<Subject> subjectOf(Operation operation) {
        if (rules.of(operation).isEmpty()) {
            return Optional.empty();
        }
        Bytes bytes = operation.bytes();
        if (operation.isTimer()) {
            return unread(tables.nameOf(bytes), bytes);
        } else if (PageRead.of(operation).isPresent() || readsJournal(operation)) {
            return Optional.empty();
        }
        Methods inForce = methods.in(operation.serviceVersion());
        try {
            Signature signature = inForce.find(bytes, operation.rules()).signature();
            if (signature.isReadOnly()) {
                return Optional.empty();
            }
            return signature.describes(bytes)
                    ? Optional.of(described(signature, bytes))
                    : unread(Optional.of(signature.name()), bytes);
        } catch (OperationRefusedException e) {
            return unread(inForce.nameOf(bytes), bytes);
        }
    }

    private static Optional<Subject> unread(Optional<String> method, Bytes bytes) {
        return Optional.of(new Subject(method.orElse(""), Bytes.EMPTY, bytes));
    }

    private static Subject described(Signature signature, Bytes call) {
        return new Subject(
                signature.name(),
                signature.head(),
                call.last(call.length() - signature.head().length()));
    }

    private static boolean findsRoom(Operation operation, ServiceMap map, JournalRules inForce) throws Exception {
        if (JournalStore.hasRoom(map.view(), operation, inForce)) {
            return true;
        }
        map.keepBooks(operation.sequenceNumber(), state -> new JournalStore(state).expire(operation, inForce));
        return JournalStore.hasRoom(map.view(), operation, inForce)
                || new JournalStore(map.view()).mayOverdraw(operation, inForce);
    }

    /**
     * The deadline of a timer that is being set. Below level 5, if a handler has found no space, its timers wait until its
     * client's entries have expired. A refusal would undo the handler, and nobody could retry it.
     */
    Instant deadlineWithRoom(Instant wanted, ClientId client) {
        if (!wanted.isBefore(pausedUntil)) {
            return wanted;
        } else if (warnedOfPause.add(client)) {
            LoggerFactory.getLogger("dev.quorate.objects.hosting.JournalRecorder")
                    .warn("The handlers of " + client
                            + " have used twice its share of the journal, so the timers that they set wait until "
                            + pausedUntil
                            + " or later. Raise bytesPerClient in a new service version, and set the timers again");
        }
        return pausedUntil;
    }

    private void append(Operation operation, ServiceMap map, Kind kind, byte[] value) throws Exception {
        Subject ended = subject;
        subject = null;
        Kind outcome = value.length > operation.rules().maxResultBytes() ? Kind.TOO_LARGE : kind;
        byte[] kept = switch (outcome) {
            case RETURNED -> presentReply.apply(value);
            case REFUSED -> value;
            case FAILED, TOO_LARGE -> new byte[0];
        };

        EntryBytes entry = EntryBytes.of(operation, ended, outcome, kept);
        if (diversion.isPresent()) {
            diversion.get().accept(entry);
            return;
        }
        JournalStore.Circumstances circumstances = new JournalStore.Circumstances(
                isOverruled,
                forReceipt.map(sent -> CallInputs.receiptDigest(sent, outcome == Kind.RETURNED ? value : kept)));
        map.keepBooks(
                operation.sequenceNumber(),
                state -> new JournalStore(state)
                        .append(
                                operation,
                                entry,
                                circumstances,
                                rules.of(operation).orElseThrow()));
    }
}
