package dev.quorate.core.map;

import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Bytes;
import java.util.Map;

/**
 * A pointer to a node. It holds a new node until that is written, and only its id afterwards, so the heap holds only what has
 * changed. Any thread may follow a link while one thread writes it.
 */
final class Link {
    /** Null if the link was read from a stored node. */
    private final SequenceNumber changedAt;

    /** Stands for the call that made the node; null if the link was read from a stored node. */
    private final Budget author;

    /** Null once it is stored. */
    private volatile Node unwritten;

    /** Set before {@link #unwritten} is cleared. */
    private volatile NodeId id;

    /** Whether the node belongs to a spill or a checkpoint, written or not. Only for the service's thread. */
    private boolean isHandedOver;

    Link(NodeId stored) {
        isHandedOver = true;
        changedAt = null;
        author = null;
        id = stored;
    }

    Link(Node node, SequenceNumber changedAt, Budget author) {
        this.author = author;
        this.changedAt = changedAt;
        unwritten = node;
    }

    Node follow(NodeSource source) {
        Node node = unwritten;
        return node != null ? node : source.load(id);
    }

    /** The length of the node in bytes. */
    int length() {
        Node node = unwritten;
        return node != null ? node.length() : id.length();
    }

    boolean isMadeBy(Budget call) {
        return call.equals(author);
    }

    boolean isHandedOver() {
        return isHandedOver;
    }

    void onHandedOver() {
        Node node = unwritten;
        if (node != null && !isHandedOver) {
            node.forEachChanged(Link::onHandedOver);
        }
        isHandedOver = true;
    }

    /** Hashes the unwritten nodes from here down, and adds each with its link to {@code encoded}. Returns this node's id. */
    NodeId seal(Map<Link, Bytes> encoded) {
        Node node = unwritten;
        if (node != null) {
            Bytes content = node.encode(child -> child.seal(encoded));
            id = NodeId.of(changedAt, content, node.hasChildren());
            encoded.put(this, content);
        }
        return id;
    }

    /** The id of a node that is sealed or stored. */
    NodeId id() {
        return id;
    }

    /** The sealed node is in the engine now. */
    void onStored() {
        unwritten = null;
    }
}
