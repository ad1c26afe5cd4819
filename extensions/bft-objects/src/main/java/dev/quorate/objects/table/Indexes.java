package dev.quorate.objects.table;

import dev.quorate.core.BftClient;
import dev.quorate.core.Operation;
import dev.quorate.core.StateMap;
import dev.quorate.core.map.ServiceMap;
import dev.quorate.core.map.ServiceScope;
import dev.quorate.core.service.Constants;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.UnfitException;
import dev.quorate.objects.call.Call;
import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.codec.Codecs;
import dev.quorate.objects.codec.Names;
import dev.quorate.objects.codec.Version;
import dev.quorate.objects.evolution.UntilVersion;
import dev.quorate.objects.table.IndexState.Phase;
import java.lang.reflect.Field;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The indexes of a service. */
public final class Indexes {
    /** The call that reads the states of all indexes. It stands where a {@link Call} has its id. */
    private static final Bytes READ_STATES = Bytes.wrap("QRTINDEX".getBytes(StandardCharsets.US_ASCII));

    private static final String OUTDATED = "quorate.outdatedIndexes";

    /** By their names. Complete before the service starts. */
    private final SortedMap<String, Index<?, ?, ?>> all = new TreeMap<>();

    /**
     * Makes the index of a field. Throws an {@link UnfitException} if it cannot be kept.
     *
     * @param ownerSince the first service version that has the field's object or helper
     */
    public <S, K, V> Index<S, K, V> add(
            String object, int ownerSince, Field field, Index.Definition<S, K, V> definition) {
        Table<K, V> table = definition.table();
        String name = object + "." + Names.of(field);
        int since = Math.max(table.since(), Math.max(ownerSince, Version.since(field)));
        UntilVersion end = field.getAnnotation(UntilVersion.class);
        Type keyType = Codecs.typeArguments(field)[0];
        Codec<Object> keys = Codecs.of(keyType);
        if (!Constants.isConstant(definition.function(), Object.class)) {
            throw new UnfitException("its function must depend on the row alone: use no field that is not static");
        } else if (end != null && end.value() <= since) {
            throw new UnfitException("@UntilVersion must name a later version than " + since + ", its first");
        } else if (!Codecs.of(keyType, new Version(since)).shape().equals(keys.shape())) {
            throw new UnfitException("its keys cannot gain a component: add an index with another record as its key");
        } else if (all.containsKey(name) || table.tables().named(name).isPresent()) {
            throw new UnfitException("another field is known as " + Names.of(field) + ": rename one");
        }
        OrderRules.requireNaturalKeys(field, keys);
        Index<S, K, V> index = new Index<>(
                definition,
                Layout.ofIndex(name, keys),
                since,
                end == null ? OptionalInt.empty() : OptionalInt.of(end.value()));
        all.put(name, index);
        table.add(index);
        return index;
    }

    public Optional<Index<?, ?, ?>> named(String name) {
        return Optional.ofNullable(all.get(name));
    }

    /** The index that has its state or an entry under a key of the map. On any thread. */
    public Optional<Index<?, ?, ?>> find(Bytes key) {
        return all.values().stream()
                .filter(index -> index.stateKey().equals(key) || index.layout.holds(key, Optional.of(key)))
                .findFirst();
    }

    /** The keys of the timers that may fill or erase an index. */
    public Stream<Bytes> stepKeys() {
        return all.values().stream()
                .filter(index -> index.since > 0 || index.until.isPresent())
                .map(Index::stateKey);
    }

    void onCallEnded() {
        all.values().forEach(Index::onCallEnded);
    }

    // --- versions

    public void migrate(int version) {
        all.values().forEach(index -> new IndexSteps<>(index).migrate(version));
    }

    /** The declarations in a version of the service. */
    public Stream<String> declarations(int version) {
        return all.values().stream().filter(index -> index.existsIn(version)).map(index -> index.declaration);
    }

    /** An index that begins or ends after this version. */
    public Optional<String> markedAbove(int version) {
        return all.values().stream()
                .filter(index -> index.until.orElse(index.since) > version)
                .map(Index::toString)
                .findFirst();
    }

    /** Throws an {@link UnfitException} unless this code has an index that other code has declared. */
    public Index<?, ?, ?> requireDeclared(String declaration) {
        return named(declaration.split(" ", 2)[0])
                .filter(index -> index.declaration.equals(declaration))
                .orElseThrow(
                        () -> new UnfitException(
                                "this version lacks the index " + declaration
                                        + ". Keep it as it was, or rename it with @KnownAs. To remove it, first end it with @UntilVersion"));
    }

    /** Throws an {@link UnfitException} unless the indexes of the running call's map are those that this code would have kept. */
    public void requireSound(StateMap map, int version) {
        for (StateMap.Entry stored : map.withPrefix(Layout.INDEX_STATES)) {
            IndexState state = IndexState.decode(stored.value());
            if (state.phase() == Phase.ERASING && named(state.name()).isEmpty()) {
                throw new UnfitException("the last checkpoint still has the index " + state.name()
                        + ": run the earlier code until status no longer mentions it, and stop it gracefully");
            } else if (requireDeclared(state.declaration()).existsIn(version) == (state.phase() == Phase.ERASING)) {
                throw new UnfitException(state.name() + " " + state.progress() + " in service version " + version
                        + ", which contradicts its marks: restore its @SinceVersion and @UntilVersion");
            }
        }
        for (Index<?, ?, ?> index : all.values()) {
            if (index.existsIn(version)) {
                var _ = index.state();
                requireMatch(index);
            }
        }
    }

    /** Old and new rows may have different functions by now. Then only an end helps, for which the replicas must run once more. */
    private static void requireMatch(Index<?, ?, ?> index) {
        boolean isSpared = index.until.isPresent()
                && List.of(System.getProperty(OUTDATED, "").split(",")).contains(index.toString());
        if (!isSpared && !new IndexSample<>(index).matches()) {
            throw new UnfitException(index.outdated() + ". To run with its wrong entries until it ends, add -D"
                    + OUTDATED + "=" + index);
        }
    }

    // --- progress

    /**
     * Answers {@link #readStates}; empty for any other operation. It depends on the map alone, because replicas may have different code.
     * Only a client that may take backups learns keys and counts.
     */
    public static Optional<byte[]> answer(Operation operation, ServiceMap map) {
        if (!operation.bytes().equals(READ_STATES) || operation.isTimer() || operation.needsReceipt()) {
            return Optional.empty();
        }
        boolean showsKeys = ServiceScope.mayBackUp(operation.client());
        List<StateMap.Entry> states = new ArrayList<>();
        for (StateMap.Entry stored : map.view().withPrefix(Layout.INDEX_STATES)) {
            Bytes shown = showsKeys
                    ? stored.value()
                    : IndexState.decode(stored.value()).forAnyone().encode();
            states.add(new StateMap.Entry(stored.key(), shown));
        }
        return states.isEmpty() ? Optional.empty() : Optional.of(new PageRead.Reply(states, false).encode());
    }

    /** Whether an index may be filling or erasing in this version of the service. */
    public boolean mayHaveStepsIn(int version) {
        return all.values().stream()
                .anyMatch(index -> (index.since > 0 ? index.since : index.until.orElse(Version.NEWEST)) <= version);
    }

    /** Asks a cluster of replicated objects. It refuses the call if no index has a state. */
    public static CompletableFuture<List<IndexState>> readStates(BftClient client) {
        return client.read(READ_STATES.toArray())
                .thenApply(reply -> PageRead.Reply.decode(reply).values().stream()
                        .map(IndexState::decode)
                        .toList());
    }
}
