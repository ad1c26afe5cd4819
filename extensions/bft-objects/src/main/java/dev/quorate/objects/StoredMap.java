package dev.quorate.objects;

import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A sorted map that lives in the replica's store. It may be larger than the heap, a call costs only what it reads and changes, and
 * clients can {@linkplain Entries watch and prove} its entries. Declare it as a final field of a replicated object:
 *
 * <pre>{@code
 * private final StoredMap<String, Long> balances = new StoredMap<>();
 * }</pre>
 *
 * <p>Keys are strings, integers, {@code BigDecimal}s, times, enums, UUIDs, {@code byte[]}, or records of these, of up to 2,000
 * bytes. They are sorted in natural order, and records component by component. A key with an enum or a {@code Comparable}
 * record may need {@link StoredOrder}.
 *
 * <p>Values are immutable: {@link #get} returns a copy, whose collections are unmodifiable. To change a value, {@link #put}
 * another. A call that passes a null key or value, or anything else that cannot be stored, is refused. Use the map only during a
 * call, on that call's thread.
 */
public final class StoredMap<K, V> extends StoredCollection<K, V> implements Selectable<K, K, V> {
    /** Creates a map that no client may watch. */
    public StoredMap() {
        this(WatchRule.nobody());
    }

    public StoredMap(WatchRule<K> rule) {
        super(rule);
    }

    /**
     * Declares an index, which must be kept in a final field.
     *
     * @param function gives a row's search key, or null to leave the row out. It must depend on the row alone
     * @since 3.0
     */
    public <S> StoredIndex<S, K, V> indexBy(Function<? super V, ? extends @Nullable S> function) {
        return new StoredIndex<>(this, function, false);
    }

    /**
     * Declares an {@linkplain #indexBy index} that refuses a write which would give two rows the same search key.
     *
     * @since 3.0
     */
    public <S> StoredIndex<S, K, V> uniqueIndexBy(Function<? super V, ? extends @Nullable S> function) {
        return new StoredIndex<>(this, function, true);
    }

    @Override
    public Selection<K, V> select(Prefix<K> prefix, Span<K> span) {
        return new Selection<>(table().scan(prefix.bytes(), span));
    }

    /** Returns the value of a key; empty if the key is absent. */
    public Optional<V> get(K key) {
        return table().get(key);
    }

    public V getOrDefault(K key, V absent) {
        return get(key).orElse(absent);
    }

    public boolean containsKey(K key) {
        return table().contains(key);
    }

    /** Sets the value of a key. */
    public void put(K key, V value) {
        table().put(key, value);
    }

    /** Sets the value of a key if the key is absent, and returns whether it was absent. */
    public boolean putIfAbsent(K key, V value) {
        return table().putIfAbsent(key, value);
    }

    /**
     * Sets the value of a key to {@code value} if it is absent, and otherwise to {@code merge(old, value)}. Returns the new
     * value.
     */
    public V merge(K key, V value, BinaryOperator<V> merge) {
        Optional<V> old = get(key);
        V merged = old.isPresent() ? merge.apply(old.get(), value) : value;
        put(key, merged);
        return merged;
    }

    /** Removes a key. Returns whether it was present. */
    public boolean remove(K key) {
        return table().remove(key);
    }

    /** Returns the number of entries. Takes constant time. */
    public long size() {
        return table().size();
    }

    public boolean isEmpty() {
        return size() == 0;
    }

    /**
     * Returns the entries in a span, in key order. The stream is a snapshot, so the map may be changed while it is consumed.
     * Entries are read lazily, and nothing else executes meanwhile, so {@linkplain Stream#limit limit} the stream.
     */
    public Stream<Map.Entry<K, V>> entries(Span<K> span) {
        return table().entries(span);
    }

    /** Returns the entries in a span whose keys have the given prefix, in ascending order. */
    public Stream<Map.Entry<K, V>> entries(Prefix<K> prefix, Span<K> span) {
        return table().entries(prefix.bytes(), span, false);
    }

    /** Returns the {@link #entries} in a span, in descending order. For the next page, pass {@code span.before(key)}. */
    public Stream<Map.Entry<K, V>> descending(Span<K> span) {
        return descending(Prefix.empty(), span);
    }

    /** Returns the entries in a span whose keys have the given prefix, in descending order. */
    public Stream<Map.Entry<K, V>> descending(Prefix<K> prefix, Span<K> span) {
        return table().entries(prefix.bytes(), span, true);
    }

    /** Returns the keys of {@link #entries}. */
    public Stream<K> keys(Span<K> span) {
        return table().keys(span);
    }

    /**
     * Returns the keys of {@link #entries(Prefix, Span)}.
     *
     * @since 1.0
     */
    public Stream<K> keys(Prefix<K> prefix, Span<K> span) {
        return table().keys(prefix.bytes(), span, false);
    }

    /**
     * Returns the values of {@link #entries(Prefix, Span)}.
     *
     * @since 1.0
     */
    public Stream<V> values(Prefix<K> prefix, Span<K> span) {
        return entries(prefix, span).map(Map.Entry::getValue);
    }

    /** Returns the values of {@link #entries}. */
    public Stream<V> values(Span<K> span) {
        return entries(span).map(Map.Entry::getValue);
    }
}
