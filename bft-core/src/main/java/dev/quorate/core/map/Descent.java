package dev.quorate.core.map;

import dev.quorate.crypto.Bytes;
import java.util.Optional;

/**
 * The nodes on the way from one node down to a key. A write often follows a lookup of its key, and then needs no second search.
 *
 * @param floor see {@link Node#floor}
 * @param below null at a leaf, and if the key precedes all of this node's
 */
record Descent(Bytes key, Link link, Node node, int floor, Descent below) {
    static Descent of(Bytes key, Link link, NodeSource source) {
        Node node = link.follow(source);
        int floor = node.floor(key);
        boolean goesOn = floor >= 0 && node.level() > Node.LEAF;
        return new Descent(key, link, node, floor, goesOn ? of(key, node.child(floor), source) : null);
    }

    /** Whether this leaf has the key. */
    boolean isAtKey() {
        return floor >= 0 && node.hasKey(floor, key);
    }

    Optional<Bytes> value(NodeSource source) {
        if (below != null) {
            return below.value(source);
        }
        return isAtKey() ? Optional.of(node.value(floor, source)) : Optional.empty();
    }
}
