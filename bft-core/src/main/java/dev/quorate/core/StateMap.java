package dev.quorate.core;

import dev.quorate.crypto.Bytes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * The state of a {@link MapService}: a map of byte strings, in unsigned lexicographic key order. It may be larger than the heap.
 *
 * <p>An operation sees its own writes. If it throws, they are all rolled back. If it exceeds one of the limits here or its
 * budget, it is refused, and its client gets the reason. No argument may be null. Use the map only during the call that received
 * it, on that thread.
 */
public interface StateMap {
    /** The maximum length of a key. The empty key is allowed. */
    int MAX_KEY_BYTES = 2 << 10;

    /** The maximum length of a value. */
    int MAX_VALUE_BYTES = 1 << 20;

    /** How many puts and deletes one operation may make. */
    int MAX_WRITES = 10_000;

    /** How many bytes of keys and values one operation may write. */
    int MAX_WRITE_BYTES = 8 << 20;

    /** A key with its value. */
    record Entry(Bytes key, Bytes value) {}

    /** Returns the value of a key, or empty if the key is absent. */
    Optional<Bytes> get(Bytes key);

    /**
     * Sets the value of a key.
     *
     * @throws IllegalStateException outside of {@link MapService#execute(Operation, StateMap)}
     */
    void put(Bytes key, Bytes value);

    /**
     * Removes a key, and returns whether it was there.
     *
     * @throws IllegalStateException outside of {@link MapService#execute(Operation, StateMap)}
     */
    boolean delete(Bytes key);

    /**
     * Returns the entries of a range in key order. Later writes are not visible. Entries are read lazily, so a loop that ends
     * early pays only for those it has seen.
     *
     * @param from the first key, inclusive
     * @param to the end, exclusive; empty for the end of the map
     */
    Iterable<Entry> range(Bytes from, Optional<Bytes> to);

    /**
     * Returns the entries of {@link #range} in reverse order. A replica's map reads them lazily, whereas this default
     * implementation reads them all.
     */
    default Iterable<Entry> descending(Bytes from, Optional<Bytes> to) {
        Deque<Entry> reversed = new ArrayDeque<>();
        range(from, to).forEach(reversed::push);
        return reversed;
    }

    /** Returns the entries whose keys begin with {@code prefix}: see {@link #range}. */
    default Iterable<Entry> withPrefix(Bytes prefix) {
        return range(prefix, KeyRange.endOfPrefix(prefix));
    }

    /** Returns the number of entries. Takes constant time. */
    long size();

    /** Returns the total length of all keys and values. Takes constant time. */
    long bytes();
}
