package dev.quorate.core;

import dev.quorate.core.keyed.KeptOutcome;
import dev.quorate.core.keyed.KeptOutcomes;
import dev.quorate.core.keyed.KeyedFormat;
import dev.quorate.core.keyed.OutcomeFormat;
import dev.quorate.core.map.Totals;
import dev.quorate.core.message.Origin;
import dev.quorate.core.message.Result;
import dev.quorate.core.service.KeyProbe;
import dev.quorate.core.service.KeySupport;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;

/**
 * Adds support for idempotency keys ({@link CallKey}) to a {@link MapService}, storing the outcomes in the service's map.
 *
 * <pre>{@code
 * private final KeyedCalls keyed = new KeyedCalls(this, Bytes.fromHex("ff"));
 *
 * public byte[] execute(Operation operation) throws Exception {
 *     return keyed.execute(operation, super::execute);
 * }
 * }</pre>
 *
 * <p>Every outcome is kept, even a refusal: otherwise a delayed copy of the call could still take effect after its caller saw the
 * refusal.
 *
 * <p>The outcome of a call that returns includes its {@link ReplicatedService#methodOf}, which must then be the same at all
 * replicas.
 *
 * <p>From feature level 9, neither keys nor outcomes show in an operation's bytes or in the map. A service that also runs at level 8
 * needs {@link #withoutKey} and {@link #withoutOutcomes}.
 */
public final class KeyedCalls {
    static final String CONFLICT = "This key was used for another call. Give each call a key of its own";
    static final String NO_RECEIPT =
            "The first call with this key has run without a receipt, or had its collections in another form, so there is no receipt. Repeat the call without a receipt to get its outcome";
    static final String OVER_QUOTA =
            "No more outcomes of calls with a key can be kept for this client, so the call has not run. Wait until old ones expire, or raise keyedCallMib";

    private static final String UNSUPPORTED =
            "The service does not support this idempotency key, so the call has not run. Give a call at most one key, and add KeyedCalls to the service";

    /** More than a call adds, so that old outcomes go. */
    private static final int EXPIRED_FOR_EACH_CALL = 4;

    /** For a client that has no space left. Its own old outcomes may wait behind those of others. */
    private static final int EXPIRED_WHEN_FULL = 1024;

    /** The space of a client that may call nothing: enough for the refusals of one that waits for its rights. */
    private static final int BYTES_WITHOUT_RIGHTS = 64 << 10;

    /** A pause between two calls ages outcomes by at most this part of their life. */
    private static final int PAUSES_IN_LIFE = 24;

    /** Executes an operation whose key, if any, has been removed. */
    @FunctionalInterface
    public interface Execution {
        byte[] execute(Operation operation) throws Exception;
    }

    private final MapService service;
    private final Bytes prefix;
    private final Predicate<Operation> hasRights;
    private final UnaryOperator<Bytes> normalForm;

    /**
     * Enables idempotency keys for a service.
     *
     * @param prefix a map key prefix reserved for outcomes; must never change
     */
    public KeyedCalls(MapService service, Bytes prefix) {
        this(service, prefix, operation -> true);
    }

    /**
     * Enables idempotency keys for a service that denies some clients all calls. Each such client has an
     * outcome quota of only 64 KiB.
     *
     * @param hasRights whether an operation's client may make any call at all. It must be deterministic and free of side effects
     */
    public KeyedCalls(MapService service, Bytes prefix, Predicate<Operation> hasRights) {
        this(service, prefix, hasRights, call -> call);
    }

    /**
     * Enables idempotency keys for a service whose calls have several encodings. Any encoding of a call
     * counts as a retry.
     *
     * @param normalForm maps equal calls to equal bytes. It must accept any bytes, depend on nothing else, and never change
     */
    public KeyedCalls(
            MapService service, Bytes prefix, Predicate<Operation> hasRights, UnaryOperator<Bytes> normalForm) {
        this.normalForm = normalForm;
        this.service = service;
        this.prefix = prefix;
        this.hasRights = hasRights;
        service.keepOutcomesWith(this);
        service.serviceMap().reserved().reserve(prefix, map -> outcomes(map).totals());
        service.serviceMap()
                .measureQuota(
                        Limit.KEYED_CALL_MIB,
                        read -> (double) outcomes().usedBytes(KeptOutcomes.id(read.client(), Bytes.EMPTY))
                                / usualRoom(read));
        service.serviceMap()
                .setQuotaRetention(
                        Limit.KEYED_CALL_MIB,
                        read -> Optional.of(
                                Duration.ofSeconds(read.rules().limits().get(Limit.KEYED_CALL_SECONDS))));
    }

    /**
     * Returns an operation whose bytes are those of the call alone. At feature level 8, code that inspects an operation outside
     * {@link #execute} needs this, such as a wrapper, a prediction or {@link ReplicatedService#methodOf}. From level 9, it returns its
     * argument.
     */
    public static Operation withoutKey(Operation operation) {
        if (operation.rules().has(Versions.Feature.HIDDEN_BOOKKEEPING)) {
            return operation;
        }
        return KeyedFormat.request(operation)
                .flatMap(KeyedFormat.Request::call)
                .map(operation::withBytes)
                .orElse(operation);
    }

    /** Executes an operation, unless its key already has an outcome. Operations without a key are passed through. */
    public byte[] execute(Operation operation, Execution execution) throws Exception {
        KeySupport.requireKeyKept(operation);
        Execution checked = call -> {
            if (call.hidesKey()) {
                requireNoKey(call); // A second key would uncover a call that no wrapper has seen.
            }
            return execution.execute(call);
        };
        return execute(operation, checked, id -> room(operation, id));
    }

    /**
     * See {@link ReplicatedService#answerRefused}. The refusal is kept even for a client without space: the log bounds how many
     * there are.
     */
    byte[] refuse(Operation operation, OperationRefusedException refusal) throws Exception {
        if (refusal instanceof KeyProbe) {
            return new byte[0];
        } else if (!hasKey(operation)) {
            throw refusal;
        }
        return execute(
                operation,
                call -> {
                    throw refusal;
                },
                id -> Long.MAX_VALUE);
    }

    /** Refuses a keyed call, or a question for an outcome, where nothing would take the key off. For internal use only. */
    public static void requireNoKey(Operation operation) throws OperationRefusedException {
        if (operation.rules().has(Versions.Feature.CHECKED_KEYS)
                && !operation.isTimer()
                && KeyedFormat.request(operation).isPresent()) {
            throw new OperationRefusedException(UNSUPPORTED);
        }
    }

    /** Returns whether an operation is a call with an idempotency key. */
    public static boolean hasKey(Operation operation) {
        return KeyedFormat.request(operation).flatMap(KeyedFormat.Request::call).isPresent();
    }

    private byte[] execute(Operation operation, Execution execution, ToLongFunction<Bytes> roomOf) throws Exception {
        Optional<KeyedFormat.Request> request = KeyedFormat.request(operation);
        advanceClock(
                operation,
                request.isPresent()
                        && (operation.rules().limits().get(Limit.KEYED_CALL_MIB) > 0
                                || outcomes().totals().entries() > 0));
        if (request.isEmpty()) {
            return execution.execute(operation);
        }
        Bytes id = KeptOutcomes.id(operation.client(), request.get().key());
        long room = roomOf.applyAsLong(id);
        expire(operation, id, room);
        Optional<KeptOutcome> kept = outcomes().find(id);
        if (request.get().call().isEmpty()) {
            // An outcome is the service's unfiltered answer, which may show any part of the map.
            service.serviceMap().requireWrappersAllow(operation.client(), KeyRange.withPrefix(Bytes.EMPTY));
            return kept.map(this::report).orElse(new byte[0]);
        }
        Operation call = operation.withBytes(request.get().call().get());
        if (kept.isPresent()) {
            return repeat(call, kept.get());
        } else if (isFull(id, room)) {
            // Without a receipt, because the call may still run under this key.
            throw new OperationRefusedException(OVER_QUOTA);
        }
        call.redirectReceipt(Optional.of(Origin.of(call)));
        return executeFirst(call, id, execution);
    }

    /** The first key starts the clock. After that every call moves it, because each shows that the cluster serves. */
    private void advanceClock(Operation operation, boolean starts) throws Exception {
        if (!operation.rules().has(Versions.Feature.LASTING_OUTCOMES)) {
            return;
        }
        long longestPauseMillis = 1000L * operation.rules().limits().get(Limit.KEYED_CALL_SECONDS) / PAUSES_IN_LIFE;
        boolean isDue = outcomes()
                .clock()
                .map(clock -> clock.isDue(operation.time(), longestPauseMillis))
                .orElse(starts);
        if (isDue) {
            service.serviceMap()
                    .keepBooks(
                            operation.sequenceNumber(),
                            map -> outcomes(map).advanceClock(operation.time(), longestPauseMillis));
        }
    }

    private void expire(Operation operation, Bytes id, long room) throws Exception {
        boolean wasFull = isFull(id, room);
        boolean stopsWithRoom = operation.rules().has(Versions.Feature.SMALL_PURGES);
        Instant oldest =
                operation.time().minusSeconds(operation.rules().limits().get(Limit.KEYED_CALL_SECONDS));

        service.serviceMap().keepBooks(operation.sequenceNumber(), map -> {
            KeptOutcomes kept = outcomes(map);
            BooleanSupplier needsRoom = () -> stopsWithRoom ? kept.usedBytes(id) >= room : wasFull;
            kept.removeBefore(
                    oldest,
                    removed -> removed < EXPIRED_FOR_EACH_CALL
                            || (removed < EXPIRED_WHEN_FULL && needsRoom.getAsBoolean()));
        });
    }

    /** How many bytes of outcomes the client may have. Its rights are checked only when they matter. */
    private long room(Operation operation, Bytes id) {
        boolean isLimited = operation.rules().has(Versions.Feature.LASTING_OUTCOMES)
                && isFull(id, BYTES_WITHOUT_RIGHTS)
                && !hasRights.test(operation);
        return isLimited ? Math.min(usualRoom(operation), BYTES_WITHOUT_RIGHTS) : usualRoom(operation);
    }

    private static long usualRoom(Operation operation) {
        return (long) operation.rules().limits().get(Limit.KEYED_CALL_MIB) << 20;
    }

    private boolean isFull(Bytes id, long room) {
        return outcomes().usedBytes(id) >= room;
    }

    private byte[] executeFirst(Operation call, Bytes id, Execution execution) throws Exception {
        service.serviceMap().callWrites().reset();
        byte[] result;
        try {
            result = Objects.requireNonNull(execution.execute(call), "the service returned null");
        } catch (OperationRefusedException e) {
            keep(call, id, CallKey.Outcome.Kind.REFUSED, e.reason());
            throw e;
        } catch (Exception e) {
            keep(call, id, CallKey.Outcome.Kind.FAILED, new byte[0]);
            throw e;
        }
        keep(call, id, CallKey.Outcome.Kind.RETURNED, result);
        return result;
    }

    private void keep(Operation call, Bytes id, CallKey.Outcome.Kind kind, byte[] value) throws Exception {
        Optional<KeptOutcome.Receipted> receipt = call.needsReceipt()
                ? Optional.of(new KeptOutcome.Receipted(exactDigest(call), Origin.of(call)))
                : Optional.empty();
        long writes = call.rules().has(Versions.Feature.WRITES_IN_REPLIES)
                ? service.serviceMap().callWrites().digest()
                : Result.NO_WRITES;
        Bytes outcome = Bytes.wrap(OutcomeFormat.encode(outcomeOf(call, kind, value)));
        KeptOutcome kept = new KeptOutcome(normalDigest(call), receipt, writes, outcome);
        service.serviceMap()
                .keepBooks(call.sequenceNumber(), map -> outcomes(map).add(id, call.time(), kept));
    }

    private CallKey.Outcome outcomeOf(Operation call, CallKey.Outcome.Kind kind, byte[] value) {
        if (value.length > call.rules().maxResultBytes()) {
            // The service may have cut it off, so it must stay too large even if the limit is raised.
            return new CallKey.Outcome("", call.time(), CallKey.Outcome.Kind.TOO_LARGE, Bytes.EMPTY);
        }
        // During an upgrade, only the new code knows the names of the new methods, whose calls all replicas refuse.
        String method = kind == CallKey.Outcome.Kind.RETURNED ? methodOf(call) : "";
        return new CallKey.Outcome(method, call.time(), kind, Bytes.wrap(value));
    }

    private String methodOf(Operation call) {
        try {
            return service.methodOf(call).orElse("");
        } catch (RuntimeException e) {
            return ""; // The call has run, so its outcome must be kept in any case.
        }
    }

    private Bytes normalDigest(Operation call) {
        return Digest.sha256(
                        call.rules().has(Versions.Feature.LASTING_OUTCOMES)
                                ? normalForm.apply(call.asSent())
                                : call.asSent())
                .toBytes();
    }

    private static Bytes exactDigest(Operation call) {
        return Digest.sha256(call.asSent()).toBytes();
    }

    private byte[] repeat(Operation call, KeptOutcome kept) throws OperationRefusedException {
        Bytes exact = exactDigest(call);
        if (!kept.call().equals(exact) && !kept.call().equals(normalDigest(call))) {
            throw new OperationRefusedException(CONFLICT);
        }
        CallKey.Outcome first = OutcomeFormat.answer(report(kept)).orElseThrow();
        // A receipt shows the repetition's bytes, so they must be those that the service has seen.
        Optional<Origin> origin = kept.receipt()
                .filter(receipt -> receipt.exactCall().equals(exact))
                .map(KeptOutcome.Receipted::origin);
        call.redirectReceipt(origin);
        if (call.needsReceipt() && origin.isEmpty()) {
            throw new OperationRefusedException(NO_RECEIPT);
        }
        return switch (first.kind()) {
            case RETURNED -> first.value().toArray();
            case REFUSED -> throw new OperationRefusedException(first.value().toArray());
            case TOO_LARGE -> new byte[call.rules().maxResultBytes() + 1];
            case FAILED ->
                throw new IllegalStateException("the first call with this key has failed, at " + first.time());
        };
    }

    /** Returns the outcome. The reply covers the first call's writes, or it would acknowledge those on which replicas disagree. */
    private byte[] report(KeptOutcome kept) {
        service.serviceMap().addToReply(kept.writes());
        return kept.outcome().toArray();
    }

    private KeptOutcomes outcomes() {
        return outcomes(service.serviceMap().view());
    }

    private KeptOutcomes outcomes(StateMap map) {
        return new KeptOutcomes(map, prefix);
    }

    /**
     * Returns a view of the map whose {@link StateMap#size} and {@link StateMap#bytes} exclude the stored outcomes at feature
     * level 8, where its ranges still include them. From level 9, it returns its argument, which shows no outcomes.
     */
    public StateMap withoutOutcomes(StateMap map) {
        Totals totals = outcomes(map).totals();
        return totals.entries() == 0 ? map : new Others(map, totals);
    }

    private record Others(StateMap map, Totals outcomes) implements StateMap {
        @Override
        public Optional<Bytes> get(Bytes key) {
            return map.get(key);
        }

        @Override
        public void put(Bytes key, Bytes value) {
            map.put(key, value);
        }

        @Override
        public boolean delete(Bytes key) {
            return map.delete(key);
        }

        @Override
        public Iterable<Entry> range(Bytes from, Optional<Bytes> to) {
            return map.range(from, to);
        }

        @Override
        public Iterable<Entry> descending(Bytes from, Optional<Bytes> to) {
            return map.descending(from, to);
        }

        @Override
        public long size() {
            return map.size() - outcomes.entries();
        }

        @Override
        public long bytes() {
            return map.bytes() - outcomes.bytes();
        }
    }
}
