package dev.quorate.objects.table;

import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.UnfitException;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * A range of the map whose entries stand for rows of a table: its own entries, or those of one of its indexes.
 *
 * @param layout that of the entries
 * @param rowOf is empty for an entry that the running call has removed since
 */
public record Scan<K, V>(
        Table<K, V> table,
        Layout<?, ?> layout,
        Bytes start,
        Bytes end,
        boolean descends,
        Function<StateMap.Entry, Optional<Row<V>>> rowOf) {
    /** A value, and its key in the map. */
    public record Row<V>(Bytes at, V value) {}

    public Scan<K, V> descending() {
        return new Scan<>(table, layout, start, end, true, rowOf);
    }

    public K keyOf(Row<V> row) {
        return table.layout().decodeKey(row.at());
    }

    Stream<StateMap.Entry> entries() {
        if (start.compareTo(end) >= 0) {
            return Stream.empty();
        }
        StateMap state = table.tables().state();
        Iterable<StateMap.Entry> range =
                descends ? state.descending(start, Optional.of(end)) : state.range(start, Optional.of(end));
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(range.iterator(), Spliterator.ORDERED), false);
    }

    public Stream<Row<V>> rows() {
        return entries().map(rowOf).filter(Optional::isPresent).map(Optional::get);
    }

    /** Hands over at most so many rows, and returns a cursor if more follow. */
    public Optional<String> take(int limit, Consumer<Row<V>> taker) {
        List<StateMap.Entry> found = entries().limit(limit + 1L).toList();
        found.stream().limit(limit).forEach(entry -> rowOf.apply(entry).ifPresent(taker));
        return found.size() <= limit
                ? Optional.empty()
                : Optional.of(Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(layout.ownPart(found.get(limit - 1).key())));
    }

    /** What follows a cursor. That is only compared, so it runs no constructor of a key. */
    public Scan<K, V> after(String cursor) {
        Bytes last = keyIn(cursor)
                .filter(key -> key.compareTo(start) >= 0 && key.compareTo(end) < 0)
                .orElseThrow(
                        () -> new UnfitException(
                                "the cursor is not one of this query: send back the last page's next, with the same arguments"));
        return descends
                ? new Scan<>(table, layout, start, last, true, rowOf)
                : new Scan<>(table, layout, Layout.successor(last), end, false, rowOf);
    }

    private Optional<Bytes> keyIn(String cursor) {
        try {
            return Optional.of(layout.inMap(Base64.getUrlDecoder().decode(cursor)));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
