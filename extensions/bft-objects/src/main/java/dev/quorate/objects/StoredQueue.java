package dev.quorate.objects;

import dev.quorate.crypto.Bytes;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A queue or a list that lives in the replica's store. Its elements follow the rules for the values of a {@link StoredMap}.
 *
 * <p>Elements are numbered from 0 as they are added. An element keeps its number, and no number is used twice. So in a queue from
 * which nothing is removed, the number is the index.
 */
public final class StoredQueue<E> extends StoredCollection<Long, E> {
    /** Creates a queue that no client may watch. */
    public StoredQueue() {
        this(WatchRule.nobody());
    }

    public StoredQueue(WatchRule<Long> rule) {
        super(rule);
    }

    /** Adds an element at the end, and returns its number. */
    public long add(E element) {
        long number = nextNumber();
        table().put(number, element);
        return number;
    }

    /** Returns the number that the next element will get. */
    public long nextNumber() {
        return table().added();
    }

    /** Returns the element with this number; empty if there is none. */
    public Optional<E> get(long number) {
        return table().get(number);
    }

    /** Replaces the element with this number. Returns false if there is none. */
    public boolean set(long number, E element) {
        boolean isThere = table().contains(number);
        if (isThere) {
            table().put(number, element);
        }
        return isThere;
    }

    /** Removes the element with this number. Returns whether it was present. */
    public boolean remove(long number) {
        return table().remove(number);
    }

    /** Returns the oldest element; empty if there is none. */
    public Optional<E> peek() {
        return entries(Span.all()).findFirst().map(Map.Entry::getValue);
    }

    /** Removes and returns the oldest element, or returns empty if there is none. */
    public Optional<E> poll() {
        Optional<Map.Entry<Long, E>> oldest = entries(Span.all()).findFirst();
        oldest.ifPresent(entry -> remove(entry.getKey()));
        return oldest.map(Map.Entry::getValue);
    }

    /** Returns the number of elements. Takes constant time. */
    public long size() {
        return table().size();
    }

    public boolean isEmpty() {
        return size() == 0;
    }

    /** Returns the elements of a span with their numbers, oldest first: see {@link StoredMap#entries}. */
    public Stream<Map.Entry<Long, E>> entries(Span<Long> span) {
        return table().entries(span);
    }

    /** Returns the elements of a span with their numbers, newest first. */
    public Stream<Map.Entry<Long, E>> descending(Span<Long> span) {
        return table().entries(Bytes.EMPTY, span, true);
    }
}
