package dev.quorate.objects;

import java.util.Map;
import java.util.Optional;

/**
 * Rows in the order of a search key: a {@link StoredMap} by its keys, or a {@link StoredIndex} by its function.
 *
 * @param <S> the type of the search key
 * @param <K> the type of the map's keys
 * @param <V> the type of the map's values
 * @since 3.0
 */
public sealed interface Selectable<S, K, V> permits StoredMap, StoredIndex {
    /** Selects the rows in a span whose search keys have a prefix. */
    Selection<K, V> select(Prefix<S> prefix, Span<S> span);

    default Selection<K, V> select(Span<S> span) {
        return select(Prefix.empty(), span);
    }

    default Selection<K, V> select(Prefix<S> prefix) {
        return select(prefix, Span.all());
    }

    /** Returns the entry with the least search key. */
    default Optional<Map.Entry<K, V>> first() {
        return select(Span.all()).first();
    }

    /** Returns the entry with the greatest search key. */
    default Optional<Map.Entry<K, V>> last() {
        return select(Span.all()).descending().first();
    }

    /** Returns the last entry whose search key is at most this one. */
    default Optional<Map.Entry<K, V>> floor(S key) {
        return select(Span.<S>all().through(key)).descending().first();
    }

    /** Returns the first entry whose search key is at least this one. */
    default Optional<Map.Entry<K, V>> ceiling(S key) {
        return select(Span.from(key)).first();
    }
}
