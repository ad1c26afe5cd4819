package dev.quorate.objects;

import dev.quorate.objects.table.Scan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Some rows of a {@link StoredMap}, in ascending order unless {@link #descending} is called. Use it only during the call that made it.
 *
 * @since 3.0
 */
public final class Selection<K, V> {
    /**
     * One page of a selection, which a method can return as it is.
     *
     * @param <R> the type of a row
     * @param next the cursor for the next page; empty after the last one. It shows the keys of the page's last row
     */
    public record Page<R>(List<R> rows, Optional<String> next) {}

    private final Scan<K, V> scan;

    Selection(Scan<K, V> scan) {
        this.scan = scan;
    }

    /** Returns the same rows in descending order. */
    public Selection<K, V> descending() {
        return new Selection<>(scan.descending());
    }

    /**
     * Returns the entries. They are read lazily, so {@linkplain Stream#limit limit} the stream. The map may be changed meanwhile. A map's
     * stream is a snapshot. An index's stream gives each row as it is by then, and omits those that have got or lost their search key.
     */
    public Stream<Map.Entry<K, V>> entries() {
        return scan.rows().map(row -> Map.entry(scan.keyOf(row), row.value()));
    }

    /** Returns the values of {@link #entries}. */
    public Stream<V> values() {
        return scan.rows().map(Scan.Row::value);
    }

    public Optional<Map.Entry<K, V>> first() {
        return entries().findFirst();
    }

    /**
     * Returns a page of the values. The call is refused if the cursor lies outside this selection, or the limit is below 1.
     *
     * @param cursor empty for the first page, and then {@link Page#next}. It may come from a hostile client
     */
    public Page<V> page(Optional<String> cursor, int limit) {
        return page(cursor, limit, (_, value) -> value);
    }

    /** Returns a {@linkplain #page(Optional, int) page} of what a function makes of each key and value. */
    public <R> Page<R> page(Optional<String> cursor, int limit, BiFunction<? super K, ? super V, R> shown) {
        if (limit < 1) {
            throw new UnfitException("a page's limit must be at least 1");
        }
        List<R> rows = new ArrayList<>();
        Optional<String> next = cursor.map(scan::after)
                .orElse(scan)
                .take(limit, row -> rows.add(shown.apply(scan.keyOf(row), row.value())));
        return new Page<>(rows, next);
    }
}
