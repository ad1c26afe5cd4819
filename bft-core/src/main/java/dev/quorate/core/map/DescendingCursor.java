package dev.quorate.core.map;

import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;

/** Walks over a range of a {@link Tree} from its end. Like a {@link Cursor}, it reads a large value only when that is taken. */
final class DescendingCursor implements Iterator<StateMap.Entry> {
    /** A node on the current path, and its next entry; -1 after its first. */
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

    DescendingCursor(Node root, Bytes from, Optional<Bytes> to, NodeSource source) {
        this.from = from;
        this.to = to;
        this.source = source;
        enter(root);
    }

    private void enter(Node node) {
        int last = to.map(node::floor).orElse(node.count() - 1);
        boolean isAtEnd = last >= 0 && to.isPresent() && node.key(last).equals(to.get());
        path.push(new Place(node, isAtEnd ? last - 1 : last));
    }

    @Override
    public boolean hasNext() {
        while (!path.isEmpty()) {
            Place place = path.peek();
            if (place.next < 0) {
                path.pop();
            } else if (place.node.level() > Node.LEAF) {
                enter(place.node.child(place.next--).follow(source));
            } else if (place.node.key(place.next).compareTo(from) >= 0) {
                return true;
            } else {
                path.clear();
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
        int entry = leaf.next--;
        return new StateMap.Entry(leaf.node.key(entry).compact(), leaf.node.value(entry, source));
    }
}
