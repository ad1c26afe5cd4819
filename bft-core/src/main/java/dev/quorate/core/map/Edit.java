package dev.quorate.core.map;

import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Bytes;
import java.util.Optional;

/**
 * One put or delete: copies the path to its leaf, and splits or merges the nodes on it as in any B+ tree.
 *
 * <p>These rules and numbers decide the digest of every state, so they must never change. Only sizes decide where a node is split,
 * so clients cannot make a tree deep by their choice of keys. Long keys make an inner node as large as 66 KiB.
 */
final class Edit {
    /** A longer value gets a node of its own, so that changing its neighbors does not copy or hash it. */
    static final int MAX_INLINE_BYTES = 1 << 10;

    /** A longer leaf is split, unless it has a single entry. */
    static final int MAX_LEAF_BYTES = 4 << 10;

    static final int MAX_CHILDREN = 32;

    private final NodeSource source;
    private final SequenceNumber at;
    private final Budget budget;
    private final Bytes key;

    /** Empty for a delete. */
    private final Optional<Bytes> value;

    private boolean hasChanged;
    private int addedEntries;
    private long addedBytes;
    private long changedBytes;
    private long copiedBytes;

    Edit(NodeSource source, SequenceNumber at, Bytes key, Optional<Bytes> value, Budget budget) {
        this.budget = budget;
        this.source = source;
        this.at = at;
        this.key = key;
        this.value = value;
    }

    boolean hasChanged() {
        return hasChanged;
    }

    int addedEntries() {
        return addedEntries;
    }

    long addedBytes() {
        return addedBytes;
    }

    /** The bytes of the new entry, and of the nodes that were copied for the first time since the last spill or checkpoint. */
    long changedBytes() {
        return changedBytes;
    }

    /** Returns the new root, if anything {@linkplain #hasChanged has changed}. Null stands for an empty map. */
    Link applyTo(Descent root) {
        Node edited = root == null ? editLeaf(Node.empty(Node.LEAF), -1, false) : edit(root);
        if (!hasChanged) {
            return null;
        }
        budget.onCopied(copiedBytes);
        if (edited.count() == 0) {
            return null;
        }
        if (isTooLarge(edited)) {
            return new Link(parentOf(edited), at, budget);
        }
        return edited.level() > Node.LEAF && edited.count() == 1 ? edited.child(0) : new Link(edited, at, budget);
    }

    private Node open(Link link) {
        Node node = link.follow(source);
        countCopy(link, node);
        return node;
    }

    private void countCopy(Link link, Node node) {
        changedBytes += link.isHandedOver() ? node.length() : 0;
        copiedBytes += link.isMadeBy(budget) ? 0 : node.length();
    }

    /** Returns the node after the write. It may be too large or too small, which its parent corrects. */
    private Node edit(Descent step) {
        Node node = step.node();
        countCopy(step.link(), node);
        if (node.level() == Node.LEAF) {
            return editLeaf(node, step.floor(), step.isAtKey());
        }
        int from = Math.max(0, step.floor());
        int to = from + 1;
        Node child = edit(step.below() != null ? step.below() : Descent.of(key, node.child(from), source));
        if (!hasChanged) {
            return node;
        }
        if (isTooSmall(child)) { // Every inner node has two children or more, so there is a sibling.
            child = to < node.count()
                    ? child.append(open(node.child(to++)))
                    : open(node.child(--from)).append(child);
        } else if (!isTooLarge(child) && node.hasFirstKeyOf(from, child)) {
            return node.withChild(from, new Link(child, at, budget));
        }
        return node.replace(from, to, parentOf(child));
    }

    private Node editLeaf(Node leaf, int floor, boolean exists) {
        hasChanged = exists || value.isPresent();
        int entryBytes = value.map(bytes -> key.length() + bytes.length()).orElse(0);
        addedEntries = (value.isPresent() ? 1 : 0) - (exists ? 1 : 0);
        addedBytes = (long) entryBytes - (exists ? leaf.entryBytes(floor) : 0);
        changedBytes += entryBytes;
        return leaf.replace(exists ? floor : floor + 1, floor + 1, newEntry());
    }

    private Node newEntry() {
        if (value.isEmpty()) {
            return Node.empty(Node.LEAF);
        }
        return value.get().length() <= MAX_INLINE_BYTES
                ? Node.of(Node.LEAF, key, value.get())
                : Node.of(Node.LEAF, key, new Link(Node.of(Node.VALUE, key, value.get()), at, budget));
    }

    /** The entries that stand for {@code node} in its parent: one, or more if it has to be split. */
    private Node parentOf(Node node) {
        if (!isTooLarge(node)) {
            return Node.of(node.level() + 1, node.key(0), new Link(node, at, budget));
        }
        int middle = middle(node);
        return parentOf(node.slice(0, middle)).append(parentOf(node.slice(middle, node.count())));
    }

    /** Halves a leaf by bytes, and an inner node by children. */
    private static int middle(Node node) {
        if (node.level() > Node.LEAF) {
            return node.count() / 2;
        }
        return Math.clamp(node.middleByBytes(), 1, node.count() - 1);
    }

    private static boolean isTooLarge(Node node) {
        return node.level() == Node.LEAF
                ? node.length() > MAX_LEAF_BYTES && node.count() > 1
                : node.count() > MAX_CHILDREN;
    }

    private static boolean isTooSmall(Node node) {
        return node.level() == Node.LEAF ? node.length() < MAX_LEAF_BYTES / 4 : node.count() < MAX_CHILDREN / 4;
    }
}
