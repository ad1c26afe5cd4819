package dev.quorate.core.map;

import dev.quorate.core.KeyRange;
import dev.quorate.crypto.Bytes;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * The keys that one batch has changed.
 *
 * @param keys in any order, perhaps repeated
 * @param isComplete false if there were too many to remember: then any key may have changed
 */
public record ChangedKeys(List<Bytes> keys, boolean isComplete) {
    public static final ChangedKeys NONE = new ChangedKeys(List.of(), true);
    public static final ChangedKeys UNKNOWN = new ChangedKeys(List.of(), false);

    public ChangedKeys {
        keys = List.copyOf(keys);
    }

    /** Sorts the keys, and returns a test of whether a range may have changed. Each test is one binary search. */
    public Predicate<KeyRange> index() {
        Bytes[] sorted = keys.toArray(Bytes[]::new);
        Arrays.sort(sorted);
        return range -> {
            int found = Arrays.binarySearch(sorted, range.from());
            int first = found >= 0 ? found : -found - 1;
            return !isComplete || (first < sorted.length && range.contains(sorted[first]));
        };
    }
}
