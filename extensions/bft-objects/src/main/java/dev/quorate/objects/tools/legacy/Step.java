package dev.quorate.objects.tools.legacy;

import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/** What one call moves. The bounds are part of the protocol: all replicas must move the same. */
public final class Step {
    private static final int MAX_ENTRIES = 500;
    private static final int MAX_BYTES = 3 << 20;

    private final Successor successor;
    private int entries;
    private long bytes;

    public Step(Successor successor) {
        this.successor = successor;
    }

    boolean isOver() {
        return entries >= MAX_ENTRIES || bytes >= MAX_BYTES;
    }

    /**
     * Moves the first entries of a map, until the step is over.
     *
     * @param move returns what is left of the value if the step ended before all of it had moved
     */
    <K, V> void drain(Map<K, V> map, BiFunction<K, V, Optional<V>> move) {
        Iterator<Map.Entry<K, V>> all = map.entrySet().iterator();
        for (; !isOver() && all.hasNext(); entries++) {
            Map.Entry<K, V> entry = all.next();
            move.apply(entry.getKey(), entry.getValue()).ifPresentOrElse(entry::setValue, all::remove);
        }
    }

    /** Moves parts from the end of a value, and returns the rest. Unless the step is over then, that is only the first part. */
    byte[] cutTail(boolean isItem, long number, byte[] value) {
        if (value == null) {
            return new byte[0];
        }
        int length = value.length;
        while (length > Successor.PART_BYTES && !isOver()) {
            int index = (length - 1) / Successor.PART_BYTES;
            int start = index * Successor.PART_BYTES;
            successor.part(isItem, number, index, Arrays.copyOfRange(value, start, length));
            bytes += length - start;
            length = start;
        }
        bytes += Math.min(length, Successor.PART_BYTES);
        return Arrays.copyOf(value, length);
    }
}
