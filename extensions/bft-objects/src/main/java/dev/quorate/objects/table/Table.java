package dev.quorate.objects.table;

import dev.quorate.core.ClientId;
import dev.quorate.core.StateMap;
import dev.quorate.core.service.Constants;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.Span;
import dev.quorate.objects.UnfitException;
import dev.quorate.objects.WatchRule;
import dev.quorate.objects.codec.Decoder;
import dev.quorate.objects.codec.Evolution;
import dev.quorate.objects.codec.Version;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The entries of one stored collection at a replica. It keeps no state of its own between calls.
 *
 * <p>Below its first service version, it is empty and drops writes. Earlier code lacks it, so it then refuses no argument and spends
 * none of the call's budget.
 */
public final class Table<K, V> {
    /** The types of a collection's keys and values in Java. */
    public record Types(Type key, Type value) {}

    private final Types types;

    /** By their first service versions. */
    private final NavigableMap<Integer, Layout<K, V>> layouts;
    /** Looks keys up, so that one with a later constant is merely absent. */
    private final Layout<K, V> newest;

    /** The first service version that has this collection. */
    private final int since;

    private final Tables tables;
    /** For the values of other versions, by version. Looked up only. */
    private final Map<Bytes, Decoder<Object>> decoders = new HashMap<>();

    /** That of the service version in effect. */
    private volatile Layout<K, V> layout;

    private volatile boolean exists = true;

    private final List<Index<?, K, V>> declaredIndexes = new ArrayList<>();

    /** Those of the service version in effect. */
    private List<Index<?, K, V>> indexes = List.of();

    private WatchRule<K> rule = WatchRule.nobody();
    private boolean hasConstantRule = true;

    Table(Types types, NavigableMap<Integer, Layout<K, V>> layouts, int since, Tables tables) {
        this.types = types;
        this.since = since;
        this.layouts = layouts;
        this.newest = layouts.lastEntry().getValue();
        this.layout = newest;
        this.tables = tables;
    }

    public Layout<K, V> layout() {
        return layout;
    }

    Layout<K, V> layoutIn(int version) {
        return layouts.floorEntry(version).getValue();
    }

    /** Whether the service version in effect has it. On any thread. */
    boolean exists() {
        return exists;
    }

    public boolean existsIn(int version) {
        return since <= version;
    }

    void enter(int version) {
        exists = existsIn(version);
        layout = layoutIn(version);
        decoders.clear();
        indexes = declaredIndexes.stream()
                .filter(index -> index.existsIn(version))
                .toList();
    }

    int since() {
        return since;
    }

    void add(Index<?, K, V> index) {
        declaredIndexes.add(index);
        enter(Version.NEWEST);
    }

    boolean isIndexedBy(Index<?, K, V> index) {
        return !isAbsent() && indexes.contains(index);
    }

    public Types types() {
        return types;
    }

    public Tables tables() {
        return tables;
    }

    /** Throws outside of a call, as every access does. */
    private boolean isAbsent() {
        tables.state();
        return !exists;
    }

    /** Says that an earlier release has written this collection too early, and what to do. */
    String writtenTooEarly() {
        return this + " was written before service version " + since + ", because releases up to 1.0 ignored"
                + " @SinceVersion there: remove that mark from the field, or from the methods of its new object";
    }

    // --- reads

    public Optional<V> get(K key) {
        return stored(key).map(this::decode);
    }

    public boolean contains(K key) {
        return stored(key).isPresent();
    }

    private Optional<Bytes> stored(K key) {
        return isAbsent() ? Optional.empty() : tables.state().get(named(() -> newest.encodeKey(key)));
    }

    public long size() {
        return isAbsent() ? 0 : tables.counts(this).size();
    }

    public long added() {
        return isAbsent() ? 0 : tables.counts(this).added();
    }

    public Stream<Map.Entry<K, V>> entries(Span<K> span) {
        return entries(Bytes.EMPTY, span, false);
    }

    public Stream<Map.Entry<K, V>> entries(Bytes prefix, Span<K> span, boolean descends) {
        return range(prefix, span, descends)
                .map(entry -> Map.entry(layout.decodeKey(entry.key()), decode(entry.value())));
    }

    public Stream<K> keys(Span<K> span) {
        return keys(Bytes.EMPTY, span, false);
    }

    public Stream<K> keys(Bytes prefix, Span<K> span, boolean descends) {
        return range(prefix, span, descends).map(entry -> layout.decodeKey(entry.key()));
    }

    private Stream<StateMap.Entry> range(Bytes prefix, Span<K> span, boolean descends) {
        Scan<K, V> scan = scan(prefix, span);
        return (descends ? scan.descending() : scan).entries();
    }

    public Scan<K, V> scan(Bytes prefix, Span<K> span) {
        boolean isAbsent = isAbsent();
        return new Scan<>(
                this,
                newest,
                isAbsent ? Bytes.EMPTY : named(() -> newest.start(prefix, span)),
                isAbsent ? Bytes.EMPTY : named(() -> newest.end(prefix, span)),
                false,
                entry -> Optional.of(new Scan.Row<>(entry.key(), decode(entry.value()))));
    }

    /** Reads the entry with this key of the map. */
    public Optional<V> getAt(Bytes at) {
        return tables.state().get(at).map(this::decode);
    }

    V decode(Bytes stored) {
        if (stored.startsWith(layout.version())) {
            return layout.decodeValue(stored);
        }
        Bytes version = Layout.versionOf(stored);
        // Even if the decoder is known: the read counts against the call's budget, which must not depend on a cache.
        String declaration = tables.declaration(version);
        return layout.decodeValue(
                stored,
                decoders.computeIfAbsent(version, same -> named(() -> layout.decoder(declaration, Evolution.STRICT))));
    }

    // --- writes

    /** Called before each write. Returns true, and notes that, if the service version in effect lacks this collection. */
    public boolean dropsWrite() {
        if (isAbsent()) {
            tables.noteDroppedWrite(this);
        }
        return !exists;
    }

    public void put(K key, V value) {
        put(key, value, at -> {});
    }

    /** Stores the entry. Once it is known to be valid, {@code first} gets its key in the map, and may refuse it. */
    public void put(K key, V value, Consumer<Bytes> first) {
        if (dropsWrite()) {
            return;
        }
        StateMap state = named(tables::writableState);
        Bytes at = named(() -> layout.encodeKey(key));
        Bytes encoded = named(() -> layout.encodeValue(at, value));
        first.accept(at);
        store(state, at, encoded);
    }

    /** Writes the entry with this key of the map. */
    public void putAt(Bytes at, V value) {
        store(tables.writableState(), at, layout.encodeValue(at, value));
    }

    private void store(StateMap state, Bytes at, Bytes value) {
        EntryCounts counts = tables.counts(this);
        if (!counts.versions().contains(layout.version())) {
            tables.declare(layout);
        }
        Optional<Bytes> before = state.get(at);
        withIndexes(at, before, Optional.of(value), () -> {
            state.put(at, value);
            counts.count(before.map(Layout::versionOf), Optional.of(layout.version()));
        });
    }

    /** Writes nothing if an index refuses the change, so the service may catch that and go on. */
    private void withIndexes(Bytes at, Optional<Bytes> before, Optional<Bytes> after, Runnable write) {
        if (indexes.isEmpty()) {
            write.run();
            return;
        }
        // An old row that cannot be read must not keep anybody from mending it during a backfill.
        boolean isNeeded = indexes.stream().anyMatch(index -> index.state().covers(at));
        Optional<V> old = isNeeded ? before.map(this::decode) : Optional.empty();
        Optional<V> next = isNeeded ? after.map(layout::decodeValue) : Optional.empty();
        List<Runnable> writes = new ArrayList<>(List.of(write));
        indexes.forEach(index -> writes.add(index.prepare(at, old, next)));
        tables.writeWhole(() -> writes.forEach(Runnable::run));
    }

    public boolean putIfAbsent(K key, V value) {
        boolean isAbsent = !contains(key);
        if (isAbsent) {
            put(key, value);
        }
        return isAbsent;
    }

    public boolean remove(K key) {
        return !isAbsent()
                && removeAt(named(() -> {
                    tables.writableState();
                    return newest.encodeKey(key);
                }));
    }

    /** Removes the entry with this key of the map. */
    public boolean removeAt(Bytes at) {
        StateMap state = tables.writableState();
        Optional<Bytes> before = state.get(at);
        if (before.isPresent()) {
            withIndexes(at, before, Optional.empty(), () -> {
                state.delete(at);
                tables.counts(this).count(before.map(Layout::versionOf), Optional.empty());
            });
        }
        return before.isPresent();
    }

    private <T> T named(Supplier<T> step) {
        return named(this, step);
    }

    /** Puts the field's name before the reason of a refusal. */
    static <T> T named(Object field, Supplier<T> step) {
        try {
            return step.get();
        } catch (UnfitException e) {
            throw new UnfitException(field + ": " + e.getMessage());
        }
    }

    // --- watches

    public void watchedBy(WatchRule<K> next) {
        rule = next;
        hasConstantRule = Constants.isConstant(next, Object.class);
    }

    /** Whether the rule cannot reach its object. */
    public boolean hasConstantRule() {
        return hasConstantRule;
    }

    public boolean mayWatch(ClientId client, Bytes from, Bytes to) {
        return rule.admits(client)
                && layout.span(from, to)
                        .map(span -> rule.allows(client, span))
                        .or(() -> layout.prefix(from, to)
                                .map(prefix -> rule.allowsPrefix(
                                        client, tables.bridge().prefix(prefix))))
                        .orElse(false);
    }

    @Override
    public String toString() {
        return layout.name();
    }
}
