package dev.quorate.objects.table;

import dev.quorate.core.KeyRange;
import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.StreamSupport;

/** Compares an index with its function when a state is restored: wholly if it is small, and otherwise at places throughout its keys. */
record IndexSample<V>(Index<?, ?, V> index) {
    private static final int FIRST_ENTRIES = 1024;
    private static final int PLACES = 128;
    private static final int ENTRIES_AT_EACH = 8;

    /** Whether every sampled row has its entry, and every sampled entry its row. A row that cannot be read fails its calls anyway. */
    boolean matches() {
        try {
            return sampleOf(index.table.layout()).stream().allMatch(row -> !isReadable(row.key()) || hasEntry(row))
                    && sampleOf(index.layout).stream()
                            .allMatch(entry -> !isReadable(index.rowKeyOf(entry))
                                    || index.matchingRow(entry).isPresent());
        } catch (RuntimeException | AssertionError e) {
            return false; // The function that wrote the entries did not fail.
        }
    }

    private boolean isReadable(Bytes at) {
        try {
            var _ = index.table.getAt(at);
            return true;
        } catch (IllegalStateException e) {
            return false;
        }
    }

    private boolean hasEntry(StateMap.Entry row) {
        return !index.state().covers(row.key())
                || index.searchKeyOf(index.table.decode(row.value()))
                        .map(key ->
                                index.map().get(index.entryKey(key, row.key())).isPresent())
                        .orElse(true);
    }

    /** Halves the unread ranges in turn. Each is first narrowed to its entries, so that gaps between keys take no places. */
    private List<StateMap.Entry> sampleOf(Layout<?, ?> layout) {
        List<StateMap.Entry> sample = new ArrayList<>();
        Deque<KeyRange> unread = new ArrayDeque<>();
        KeyRange all = layout.range(Bytes.EMPTY);
        read(all.from(), all.to(), FIRST_ENTRIES, sample, unread);
        for (int places = 0; places < PLACES && !unread.isEmpty(); ) {
            KeyRange range = unread.remove();
            List<StateMap.Entry> first = take(index.map().range(range.from(), range.to()), 1);
            if (!first.isEmpty()) {
                Bytes low = first.getFirst().key();
                Bytes high = take(index.map().descending(range.from(), range.to()), 1)
                        .getFirst()
                        .key();
                Bytes middle = Collections.min(List.of(middleOf(low, high), high));
                if (low.compareTo(middle) < 0) {
                    unread.add(new KeyRange(low, Optional.of(middle)));
                }
                read(middle, range.to(), ENTRIES_AT_EACH, sample, unread);
                places++;
            }
        }
        return sample;
    }

    private void read(Bytes from, Optional<Bytes> to, int most, List<StateMap.Entry> sample, Deque<KeyRange> unread) {
        List<StateMap.Entry> found = take(index.map().range(from, to), most + 1);
        sample.addAll(found.subList(0, Math.min(most, found.size())));
        if (found.size() > most) {
            unread.add(new KeyRange(found.getLast().key(), to));
        }
    }

    private static List<StateMap.Entry> take(Iterable<StateMap.Entry> range, int most) {
        return StreamSupport.stream(range.spliterator(), false).limit(most).toList();
    }

    /** Reads the keys as numbers. Both begin with the same byte, which is positive. */
    private static Bytes middleOf(Bytes low, Bytes high) {
        int length = Math.max(low.length(), high.length());
        BigInteger sum = new BigInteger(Arrays.copyOf(low.unsafeArray(), length))
                .add(new BigInteger(Arrays.copyOf(high.unsafeArray(), length)));
        return Bytes.wrap(sum.shiftRight(1).toByteArray());
    }
}
