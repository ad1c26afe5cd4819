package dev.quorate.core.map;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;

/**
 * One version of a map. Immutable: a write returns another tree, which shares all nodes but those on one path.
 *
 * <p>The shape follows from the sequence of writes and their positions alone: see {@link Edit}. It does not depend on the engine, on
 * when nodes were written, or on restarts. So replicas that have executed the same operations have the same {@link MapRoot}.
 */
public final class Tree {
    private final NodeSource source;

    /** Null if the map is empty. */
    private final Link root;

    private final long size;
    private final long bytes;
    private final long changedBytes;
    private final Totals tally;

    private Tree(NodeSource source, Link root, long size, long bytes, long changedBytes, Totals tally) {
        this.source = source;
        this.root = root;
        this.size = size;
        this.bytes = bytes;
        this.changedBytes = changedBytes;
        this.tally = tally;
    }

    public static Tree empty(NodeSource source) {
        return new Tree(source, null, 0, 0, 0, Totals.NONE);
    }

    /** The map with this root. Reads nothing yet. */
    public static Tree of(MapRoot root, NodeSource source) {
        return new Tree(source, new Link(root.node()), root.size(), root.bytes(), 0, Totals.NONE);
    }

    /** This tree, which finds its nodes in {@code other} once they are stored. */
    Tree on(NodeSource other) {
        return new Tree(other, root, size, bytes, changedBytes, tally);
    }

    /** The number of entries. */
    public long size() {
        return size;
    }

    /** The length of all keys and values. */
    public long bytes() {
        return bytes;
    }

    /** Grows with each write by about the memory that the write occupies until it is stored. */
    long changedBytes() {
        return changedBytes;
    }

    /** What the {@linkplain #tallyingSince tallied} writes have added since this map was loaded. It is no part of the state. */
    Totals tally() {
        return tally;
    }

    /** This tree, whose tally includes what it has gained over an earlier one. */
    Tree tallyingSince(Tree earlier) {
        Totals gained = new Totals(size - earlier.size, bytes - earlier.bytes);
        return new Tree(source, root, size, bytes, changedBytes, tally.plus(gained));
    }

    /** Visits only the nodes on the path to {@code key}. */
    public Optional<Bytes> get(Bytes key) {
        return valueAt(descend(key));
    }

    /** Null if the map is empty. */
    Descent descend(Bytes key) {
        return root == null ? null : Descent.of(key.compact(), root, source); // Each node would copy a slice.
    }

    Optional<Bytes> valueAt(Descent descent) {
        return descent == null ? Optional.empty() : descent.value(source);
    }

    /** See {@link StateMap#range} and {@link Cursor}. */
    public Iterator<StateMap.Entry> range(Bytes from, Optional<Bytes> to) {
        return root == null ? Collections.emptyIterator() : Cursor.ascending(root.follow(source), from, to, source);
    }

    /** See {@link StateMap#descending}. */
    Iterator<StateMap.Entry> descending(Bytes from, Optional<Bytes> to) {
        return root == null ? Collections.emptyIterator() : Cursor.descending(root.follow(source), from, to, source);
    }

    /** The caller checks the lengths of key and value. */
    public Tree put(Bytes key, Bytes value, SequenceNumber at) {
        return write(key, descend(key), Optional.of(value), at, Budget.unlimited());
    }

    /** Returns this tree if the key is absent. */
    public Tree delete(Bytes key, SequenceNumber at) {
        return write(key, descend(key), Optional.empty(), at, Budget.unlimited());
    }

    /** A put, or without a value a delete. The descent is this tree's to that key. */
    Tree write(Bytes key, Descent descent, Optional<Bytes> value, SequenceNumber at, Budget budget) {
        Edit edit = new Edit(source, at, key.compact(), value, budget);
        Link next = edit.applyTo(descent);
        return edit.hasChanged()
                ? new Tree(
                        source,
                        next,
                        size + edit.addedEntries(),
                        bytes + edit.addedBytes(),
                        changedBytes + edit.changedBytes(),
                        tally)
                : this;
    }

    /** Another thread will write this tree. Until then it keeps its nodes on the heap, so later copies of them count as changed bytes. */
    void onHandedOver() {
        if (root != null) {
            root.onHandedOver();
        }
    }

    /** Hashes the unwritten nodes, and adds them to {@code encoded}, children first. Returns empty for an empty map. */
    Optional<MapRoot> seal(Map<Link, Bytes> encoded) {
        return Optional.ofNullable(root).map(link -> new MapRoot(link.seal(encoded), size, bytes));
    }
}
