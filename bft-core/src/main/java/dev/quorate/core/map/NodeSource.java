package dev.quorate.core.map;

/** Where a {@link Tree} finds the nodes that it knows only by id: an engine, or a proof. */
@FunctionalInterface
public interface NodeSource {
    /** For a tree that was built in memory and never written. */
    NodeSource NONE = id -> {
        throw new IllegalStateException(id + " belongs to a store, but the map has none");
    };

    /** The node with this id, checked against it. Throws an unchecked exception if it is missing or wrong. */
    Node load(NodeId id);
}
