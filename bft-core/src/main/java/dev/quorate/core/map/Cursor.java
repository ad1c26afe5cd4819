package dev.quorate.core.map;

import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;

/** Walks over a range of a {@link Tree}, in either direction. It reads a large value only when that is taken. */
abstract sealed class Cursor implements Iterator<StateMap.Entry> {
    /** A node on the current path, and its next entry. */
    private static final class Place {
        private final Node node;
        private int next;

        private Place(Node node, int next) {
            this.node = node;
            this.next = next;
        }
    }

    final Bytes from;
    final Optional<Bytes> to;

    private final Deque<Place> path = new ArrayDeque<>();
    private final NodeSource source;
    private final int step;

    private Cursor(Bytes from, Optional<Bytes> to, NodeSource source, int step) {
        this.from = from;
        this.to = to;
        this.source = source;
        this.step = step;
    }

    /**
     * Visits each node once, parents first, and none that begins at or beyond the end of the range. So the nodes that it has
     * visited prove what it has returned.
     */
    static Cursor ascending(Node root, Bytes from, Optional<Bytes> to, NodeSource source) {
        return new Ascending(from, to, source).enter(root);
    }

    static Cursor descending(Node root, Bytes from, Optional<Bytes> to, NodeSource source) {
        return new Descending(from, to, source).enter(root);
    }

    /** The entry at which the walk through a node begins. It may be one beyond the node's ends. */
    abstract int first(Node node);

    /** Whether the walk has left the range when it comes to this entry. */
    abstract boolean isBeyond(Node node, int entry);

    final Cursor enter(Node node) {
        path.push(new Place(node, first(node)));
        return this;
    }

    @Override
    public final boolean hasNext() {
        while (!path.isEmpty()) {
            Place place = path.peek();
            if (place.next < 0 || place.next == place.node.count()) {
                path.pop();
            } else if (isBeyond(place.node, place.next)) {
                path.clear();
            } else if (place.node.level() == Node.LEAF) {
                return true;
            } else {
                enter(place.node.child(advance(place)).follow(source));
            }
        }
        return false;
    }

    @Override
    public final StateMap.Entry next() {
        Place leaf = nextLeaf();
        int entry = advance(leaf);
        return new StateMap.Entry(leaf.node.key(entry).compact(), leaf.node.value(entry, source));
    }

    /** Reads the nodes that {@link #next} would read, but copies nothing. */
    final void skip() {
        Place leaf = nextLeaf();
        int entry = advance(leaf);
        if (leaf.node.isChild(entry)) {
            leaf.node.child(entry).follow(source);
        }
    }

    /** The key of the entry that {@link #next} would return, which shares its leaf's memory. */
    final Bytes nextKey() {
        Place leaf = nextLeaf();
        return leaf.node.key(leaf.next);
    }

    /** The key of the entry that has just been skipped, which shares its leaf's memory. */
    final Bytes skippedKey() {
        Place leaf = path.element();
        return leaf.node.key(leaf.next - step);
    }

    private Place nextLeaf() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return path.peek();
    }

    private int advance(Place place) {
        int entry = place.next;
        place.next += step;
        return entry;
    }

    private static final class Ascending extends Cursor {
        Ascending(Bytes from, Optional<Bytes> to, NodeSource source) {
            super(from, to, source, 1);
        }

        @Override
        int first(Node node) {
            int floor = node.floor(from);
            boolean isBefore =
                    floor < 0 || (node.level() == Node.LEAF && !node.key(floor).equals(from));
            return isBefore ? floor + 1 : floor;
        }

        @Override
        boolean isBeyond(Node node, int entry) {
            return to.isPresent() && node.key(entry).compareTo(to.get()) >= 0;
        }
    }

    private static final class Descending extends Cursor {
        Descending(Bytes from, Optional<Bytes> to, NodeSource source) {
            super(from, to, source, -1);
        }

        @Override
        int first(Node node) {
            int last = to.map(node::floor).orElse(node.count() - 1);
            boolean isAtEnd = last >= 0 && to.isPresent() && node.key(last).equals(to.get());
            return isAtEnd ? last - 1 : last;
        }

        /** A child that begins before the range may still reach into it. */
        @Override
        boolean isBeyond(Node node, int entry) {
            return node.level() == Node.LEAF && node.key(entry).compareTo(from) < 0;
        }
    }
}
