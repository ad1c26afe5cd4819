package dev.quorate.core.map;

import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;

/**
 * Walks over a range of a {@link Tree}. It visits each node once, parents first, and none that begins at or beyond the end of the
 * range. It reads a large value only when that is taken. So the nodes that it has visited prove what it has returned.
 */
final class Cursor implements Iterator<StateMap.Entry> {
    /** A node on the current path, and its next entry. */
    private static final class Place {
        private final Node node;
        private int next;

        private Place(Node node, int next) {
            this.node = node;
            this.next = next;
        }
    }

    private final Deque<Place> path = new ArrayDeque<>();
    private final Bytes from;
    private final Optional<Bytes> to;
    private final NodeSource source;

    Cursor(Node root, Bytes from, Optional<Bytes> to, NodeSource source) {
        this.from = from;
        this.to = to;
        this.source = source;
        enter(root);
    }

    private void enter(Node node) {
        int floor = node.floor(from);
        boolean isBefore =
                floor < 0 || (node.level() == Node.LEAF && !node.key(floor).equals(from));
        path.push(new Place(node, isBefore ? floor + 1 : floor));
    }

    @Override
    public boolean hasNext() {
        while (!path.isEmpty()) {
            Place place = path.peek();
            if (place.next == place.node.count()) {
                path.pop();
            } else if (to.isPresent() && place.node.key(place.next).compareTo(to.get()) >= 0) {
                path.clear();
            } else if (place.node.level() == Node.LEAF) {
                return true;
            } else {
                enter(place.node.child(place.next++).follow(source));
            }
        }
        return false;
    }

    @Override
    public StateMap.Entry next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        Place leaf = path.peek();
        int entry = leaf.next++;
        return new StateMap.Entry(leaf.node.key(entry).compact(), leaf.node.value(entry, source));
    }
}
