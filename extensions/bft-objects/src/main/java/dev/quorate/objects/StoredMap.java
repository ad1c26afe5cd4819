package dev.quorate.objects;

import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * A sorted map that lives in the replica's store. It may be larger than the heap, a call costs only what it reads and changes, and
 * clients can {@linkplain Entries watch and prove} its entries. Declare it as a final field of a replicated object:
 *
 * <pre>{@code
 * private final StoredMap<String, Long> balances = new StoredMap<>();
 * }</pre>
 *
 * <p>Keys are texts, integers, {@code BigDecimal}s, times, enums, UUIDs, {@code byte[]}, or records of these, of up to 2 000 bytes. They are in their
 * natural order. Enums are ordered by name, and records component by component, whatever their {@code compareTo} says.
 *
 * <p>Values are immutable: {@link #get} returns a copy, whose collections are unmodifiable. To change a value, {@link #put} another.
 * A null key or value, and whatever else cannot be stored, refuses the call. Use it only during a call, on that thread.
 */
public final class StoredMap<K, V> extends StoredCollection<K, V> {
    /** A map that no client may watch. */
    public StoredMap() {
        this(WatchRule.nobody());
    }

    public StoredMap(WatchRule<K> rule) {
        super(rule);
    }

    /** The value of a key; empty if the key is absent. */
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

    /** Sets the value of a key that is absent. Returns whether it was. */
    public boolean putIfAbsent(K key, V value) {
        return table().putIfAbsent(key, value);
    }

    /** Sets the value of a key to {@code value} if it is absent, and else to {@code merge(old, value)}. Returns what it has set. */
    public V merge(K key, V value, BinaryOperator<V> merge) {
        Optional<V> old = get(key);
        V merged = old.isPresent() ? merge.apply(old.get(), value) : value;
        put(key, merged);
        return merged;
    }

    /** Removes a key. Returns whether it was there. */
    public boolean remove(K key) {
        return table().remove(key);
    }

    /** The number of entries. Takes constant time. */
    public long size() {
        return table().size();
    }

    public boolean isEmpty() {
        return size() == 0;
    }

    /**
     * The entries of a span in the order of their keys, as they are now: the map may be changed while the stream is read. Entries are
     * read as the stream reaches them. Nothing else executes meanwhile, so {@linkplain Stream#limit limit} it.
     */
    public Stream<Map.Entry<K, V>> entries(Span<K> span) {
        return table().entries(span);
    }

    /** The entries, in ascending order, for the keys of a span that have a prefix. */
    public Stream<Map.Entry<K, V>> entries(Prefix<K> prefix, Span<K> span) {
        return table().entries(prefix, span, false);
    }

    /** The {@link #entries} of a span, the last one first. For the next page, pass {@code span.before(key)}. */
    public Stream<Map.Entry<K, V>> descending(Span<K> span) {
        return descending(Prefix.empty(), span);
    }

    /** The entries, in descending order, for the keys of a span that have a prefix. */
    public Stream<Map.Entry<K, V>> descending(Prefix<K> prefix, Span<K> span) {
        return table().entries(prefix, span, true);
    }

    /** The keys of {@link #entries}. */
    public Stream<K> keys(Span<K> span) {
        return table().keys(span);
    }

    /** The values of {@link #entries}. */
    public Stream<V> values(Span<K> span) {
        return entries(span).map(Map.Entry::getValue);
    }
}
