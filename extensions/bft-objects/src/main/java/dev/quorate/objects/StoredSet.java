package dev.quorate.objects;

import java.util.stream.Stream;

/** A sorted set that lives in the replica's store. Its elements follow the rules for the keys of a {@link StoredMap}. */
public final class StoredSet<E> extends StoredCollection<E, Boolean> {
    /** Creates a set that no client may watch. */
    public StoredSet() {
        this(WatchRule.nobody());
    }

    public StoredSet(WatchRule<E> rule) {
        super(rule);
    }

    public boolean contains(E element) {
        return table().contains(element);
    }

    /** Adds an element. Returns whether it was absent. */
    public boolean add(E element) {
        return table().putIfAbsent(element, true);
    }

    /** Removes an element. Returns whether it was present. */
    public boolean remove(E element) {
        return table().remove(element);
    }

    /** Returns the number of elements. Takes constant time. */
    public long size() {
        return table().size();
    }

    public boolean isEmpty() {
        return size() == 0;
    }

    /** Returns the elements in a span, in ascending order: see {@link StoredMap#entries}. */
    public Stream<E> elements(Span<E> span) {
        return table().keys(span);
    }

    /** Returns the elements in a span that have the given prefix, in ascending order. */
    public Stream<E> elements(Prefix<E> prefix, Span<E> span) {
        return table().keys(prefix.bytes(), span, false);
    }

    /** Returns the elements in a span, in descending order. */
    public Stream<E> descending(Span<E> span) {
        return descending(Prefix.empty(), span);
    }

    /** Returns the elements in a span that have the given prefix, in descending order. */
    public Stream<E> descending(Prefix<E> prefix, Span<E> span) {
        return table().keys(prefix.bytes(), span, true);
    }
}
