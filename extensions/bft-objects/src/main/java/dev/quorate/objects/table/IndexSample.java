package dev.quorate.objects.table;

import dev.quorate.core.KeyRange;
import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Compares an index with its function when a state is restored: wholly if it is small, and otherwise at places throughout its keys. */
record IndexSample<V>(Index<?, ?, V> index) {
    private static final int PLACES = 64;
    private static final int ENTRIES_AT_EACH = 16;

    /** Whether every sampled row has its entry, and every sampled entry its row. */
    boolean matches() {
        try {
            return sampleOf(index.table.layout()).allMatch(this::hasEntry)
                    && sampleOf(index.layout)
                            .allMatch(entry -> index.matchingRow(entry).isPresent());
        } catch (RuntimeException | AssertionError e) {
            return false; // The function that wrote the entries did not fail.
        }
    }

    private boolean hasEntry(StateMap.Entry row) {
        return !index.state().covers(row.key())
                || index.searchKeyOf(index.table.decode(row.value()))
                        .map(key ->
                                index.map().get(index.entryKey(key, row.key())).isPresent())
                        .orElse(true);
    }

    private Stream<StateMap.Entry> sampleOf(Layout<?, ?> layout) {
        KeyRange all = layout.range(Bytes.EMPTY);
        List<StateMap.Entry> first = take(index.map().range(all.from(), all.to()), PLACES * ENTRIES_AT_EACH);
        if (first.size() < PLACES * ENTRIES_AT_EACH) {
            return first.stream();
        }
        List<StateMap.Entry> last = take(index.map().descending(all.from(), all.to()), ENTRIES_AT_EACH);
        Stream<StateMap.Entry> middle = placesBetween(
                        first.getLast().key(), last.getFirst().key())
                .flatMap(place -> take(index.map().range(place, all.to()), ENTRIES_AT_EACH).stream());
        return Stream.concat(Stream.concat(first.stream(), last.stream()), middle);
    }

    private static List<StateMap.Entry> take(Iterable<StateMap.Entry> range, int most) {
        return StreamSupport.stream(range.spliterator(), false).limit(most).toList();
    }

    /** Evenly spaced, if keys are read as numbers. Both begin with the same byte, which is positive. */
    private static Stream<Bytes> placesBetween(Bytes low, Bytes high) {
        int length = Math.max(low.length(), high.length());
        BigInteger from = new BigInteger(Arrays.copyOf(low.unsafeArray(), length));
        BigInteger width = new BigInteger(Arrays.copyOf(high.unsafeArray(), length)).subtract(from);
        return LongStream.range(1, PLACES)
                .mapToObj(place -> width.multiply(BigInteger.valueOf(place)).divide(BigInteger.valueOf(PLACES)))
                .map(offset -> Bytes.wrap(from.add(offset).toByteArray()));
    }
}
