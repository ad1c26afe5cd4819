package dev.quorate.sample.kv.cli;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.KeyRange;
import dev.quorate.core.MapChanges;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.receipt.ExecutedCall;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.crypto.Bytes;
import dev.quorate.gateway.api.Api;
import dev.quorate.gateway.api.Futures;
import dev.quorate.gateway.api.Problem;
import dev.quorate.gateway.api.Watchable;
import dev.quorate.objects.Entries;
import dev.quorate.objects.Watch;
import dev.quorate.operator.cli.JsonText;
import dev.quorate.operator.inspect.ProblemKind;
import dev.quorate.operator.json.Json;
import dev.quorate.operator.json.JsonType;
import dev.quorate.operator.json.Mapping;
import dev.quorate.operator.json.Mappings;
import dev.quorate.operator.json.Mistake;
import dev.quorate.sample.kv.FormatException;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.KvResult;
import dev.quorate.sample.kv.ProvenRange;
import dev.quorate.sample.kv.format.KvLimits;
import dev.quorate.sample.kv.format.KvOperation;
import dev.quorate.sample.kv.format.OperationFormat;
import dev.quorate.sample.kv.format.ResultFormat;
import java.lang.reflect.Type;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import tools.jackson.databind.JsonNode;

/**
 * The store as a gateway serves it: once with texts, which people can type, and once with any bytes.
 *
 * @param <T> the type of keys and values
 */
record KvApi<T>(Class<T> type, Function<T, Bytes> toBytes, Function<Bytes, T> fromBytes) implements Watchable<T, T> {
    /** What a scan returns. */
    @NullMarked
    record Page<T>(List<Entry<T, T>> entries, boolean more) {}

    private static final KvApi<String> TEXT = new KvApi<>(String.class, KvApi::encode, KvApi::decode);
    private static final KvApi<byte[]> BYTES = new KvApi<>(byte[].class, Bytes::wrap, Bytes::toArray);

    static List<Api> all() {
        return List.of(TEXT.api("text"), BYTES.api("bytes"));
    }

    /** Whether a gateway's answer says exactly what its proof shows, as text or as bytes. */
    static boolean agrees(JsonNode answer, ProvenRange proven) {
        return BYTES.shows(answer, proven) || TEXT.shows(answer, proven);
    }

    /** The member of a gateway's answer that says something else than the store has replied, both as text and as bytes. */
    static Optional<String> contradiction(ExecutedCall call, Map<String, Object> answer) {
        if (call.outcome() != CallKey.Outcome.Kind.RETURNED) {
            return Optional.empty();
        }
        try {
            var _ = OperationFormat.decode(call.operation());
            List<Map<String, Object>> honest = List.of(BYTES.answer(call.value()), TEXT.answer(call.value()));
            return Stream.of("result", "title", "outcome")
                    .filter(answer::containsKey)
                    .filter(name -> honest.stream()
                            .noneMatch(
                                    each -> each.containsKey(name) && Objects.equals(each.get(name), answer.get(name))))
                    .findFirst();
        } catch (FormatException e) {
            return Optional.empty(); // The receipt is of another service.
        }
    }

    private Map<String, Object> answer(Bytes reply) throws FormatException {
        byte[] json;
        try {
            Object returned = result(reply.toArray());
            Object value = returned instanceof Optional<?> optional ? optional.orElse(null) : returned;
            Type plain = value == null ? type : value.getClass();
            Mapping mapping = new Mappings()
                    .object(Map.of("result", value instanceof Page ? JsonType.generic(Page.class, type) : plain));
            json = Json.write(out -> mapping.write(new Object[] {value}, out));
        } catch (Problem problem) {
            json = problem.toJson();
        }
        return JsonText.readExactly(new String(json, StandardCharsets.UTF_8));
    }

    private boolean shows(JsonNode answer, ProvenRange proven) {
        Mapping mapping = new Mappings().of(JsonType.generic(Proof.class, type, type));
        try {
            Proof<T, T> expected = shown(proven, answer.path("proof").asString(""));
            return answer.equals(Json.read(Json.write(out -> mapping.write(expected, out))));
        } catch (Problem notText) {
            return false;
        }
    }

    private Proof<T, T> shown(ProvenRange proven, String proof) {
        return new Proof<>(proven.position().value(), entries(proven.entries()), !proven.more(), proof);
    }

    private static Bytes encode(String text) {
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            throw new Mistake("A string is not valid Unicode. Use the paths below /bytes");
        }
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String decode(Bytes bytes) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(bytes.unsafeBuffer())
                    .toString();
        } catch (CharacterCodingException e) {
            throw new Problem(
                    ProblemKind.NO_RESULT, "A key or a value is not text in UTF-8. Use the paths below /bytes");
        }
    }

    private Api api(String name) {
        Type optional = JsonType.generic(Optional.class, type);
        List<Api.Call> calls = List.of(
                call(
                        "put",
                        false,
                        members(List.of("key", "value"), type, type),
                        void.class,
                        a -> new KvOperation.Put(bytes(a[0]), bytes(a[1]))),
                call(
                        "delete",
                        false,
                        members(List.of("key"), type),
                        boolean.class,
                        a -> new KvOperation.Delete(bytes(a[0]))),
                call(
                        "compare-and-set",
                        false,
                        members(List.of("key", "expected", "value"), type, optional, type),
                        boolean.class,
                        a -> new KvOperation.CompareAndSet(bytes(a[0]), optionalBytes(a[1]), bytes(a[2]))),
                call("get", true, members(List.of("key"), type), optional, a -> new KvOperation.Get(bytes(a[0]))),
                call(
                        "scan",
                        true,
                        members(List.of("from", "to", "limit"), type, optional, int.class),
                        JsonType.generic(Page.class, type),
                        a -> new KvOperation.Scan(bytes(a[0]), optionalBytes(a[1]), (Integer) a[2])),
                call("size", true, Map.of(), long.class, a -> new KvOperation.Size()));
        return new Api(name, calls, Map.of("entries", this));
    }

    private static Map<String, Type> members(List<String> names, Type... types) {
        Map<String, Type> members = new LinkedHashMap<>();
        names.forEach(name -> members.put(name, types[members.size()]));
        return members;
    }

    private Api.Call call(
            String name,
            boolean isReadOnly,
            Map<String, Type> parameters,
            Type result,
            Function<Object[], KvOperation> operation) {
        // A write has the same result in both forms, so either can read its outcome.
        return new Api.Call(
                name,
                isReadOnly ? Optional.empty() : Optional.of(name),
                isReadOnly,
                parameters,
                result,
                Map.of(),
                /* isPlain= */ true,
                arguments -> OperationFormat.encode(operation.apply(arguments)),
                this::result);
    }

    private Bytes bytes(Object value) {
        return toBytes.apply(type.cast(value));
    }

    private Optional<Bytes> optionalBytes(Object value) {
        return ((Optional<?>) value).map(this::bytes);
    }

    private Object result(byte[] answer) throws FormatException {
        return switch (ResultFormat.decode(Bytes.wrap(answer))) {
            case KvResult.Refused refused ->
                throw new Problem(
                        ProblemKind.REFUSED,
                        refused.reason() == KvResult.Reason.STORE_FULL
                                ? "The store is full. Delete entries, or raise its quota with 'kv limits set DIR quotaMib=N'"
                                : "The store does not understand the operation. Run the same release of kv as the replicas");
            case KvResult.Applied applied -> applied.applied();
            case KvResult.Value value -> value.value().map(fromBytes);
            case KvResult.Page page -> new Page<>(entries(page.entries()), page.more());
            case KvResult.Count count -> count.count();
            case KvResult.Done _, KvResult.Padding _ -> null;
        };
    }

    private List<Entry<T, T>> entries(List<KvResult.Entry> entries) {
        return entries.stream()
                .map(entry -> new Entry<>(fromBytes.apply(entry.key()), fromBytes.apply(entry.value())))
                .toList();
    }

    @Override
    public Type keyType() {
        return type;
    }

    @Override
    public Type valueType() {
        return type;
    }

    @Override
    public boolean hasPrefixes() {
        return true;
    }

    @Override
    public CompletableFuture<SequenceNumber> now(BftClient client, Keys<T> keys) {
        return new KvClient(client).watch(range(keys)).thenApply(MapChanges::position);
    }

    @Override
    public Supplier<CompletableFuture<Told<T, T>>> watch(
            BftClient client, Keys<T> keys, SequenceNumber after, Duration wait) {
        AtomicReference<SequenceNumber> position = new AtomicReference<>(after);
        return () -> {
            CompletableFuture<MapChanges> next = new KvClient(client).watch(range(keys), position.get(), wait);
            return Futures.map(next, told -> {
                List<Watch.Change<T, T>> changes = told.changes().stream()
                        .map(change -> new Watch.Change<>(
                                fromBytes.apply(change.key()), change.value().map(fromBytes)))
                        .toList();
                position.set(told.position());
                return new Told<>(told.position(), new Watch.Changes<>(changes, told.hasGap()));
            });
        };
    }

    @Override
    public CompletableFuture<Proof<T, T>> prove(BftClient client, Keys<T> keys) {
        KeyRange range = range(keys);
        KvClient kv = new KvClient(client);
        CompletableFuture<Receipt> asked = range.isSingleKey()
                ? kv.proveGet(range.from())
                : kv.proveScan(range.from(), range.to(), KvLimits.MAX_SCAN_ENTRIES);
        return asked.thenApply(proof -> {
            try {
                return shown(ProvenRange.check(proof, client.cluster()), proof.toText());
            } catch (InvalidProofException e) {
                throw new CompletionException(e);
            }
        });
    }

    @Override
    public CompletableFuture<Entries.Page<T, T>> read(BftClient client, Keys<T> keys, Bytes cursor, int limit) {
        KeyRange range = range(keys);
        if (!cursor.isEmpty() && !range.contains(cursor)) {
            throw new Mistake("The cursor is outside the requested keys. Ask for the same keys on every page");
        }
        return Futures.map(
                new KvClient(client).readRange(cursor.isEmpty() ? range.from() : cursor, range.to(), limit),
                page -> new Entries.Page<>(
                        entries(page.entries()).stream()
                                .map(entry -> Map.entry(entry.key(), entry.value()))
                                .toList(),
                        page.more()
                                ? KeyRange.key(page.entries().getLast().key()).to()
                                : Optional.empty()));
    }

    private KeyRange range(Keys<T> keys) {
        Optional<Bytes> next =
                keys.after().flatMap(last -> KeyRange.key(bytes(last)).to());
        if (keys.key().isPresent()) {
            return KeyRange.key(bytes(keys.key().get()));
        } else if (keys.prefix().isPresent()) {
            KeyRange all = KeyRange.withPrefix(bytes(keys.prefix().get()));
            return new KeyRange(
                    next.filter(key -> key.compareTo(all.from()) > 0).orElse(all.from()), all.to());
        }
        return new KeyRange(
                keys.from().map(toBytes).or(() -> next).orElse(Bytes.EMPTY),
                keys.to().map(toBytes));
    }
}
