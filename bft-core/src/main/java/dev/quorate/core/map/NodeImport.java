package dev.quorate.core.map;

import dev.quorate.core.storage.StateEngine;
import dev.quorate.core.storage.StoreException;
import dev.quorate.crypto.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Completes one tree in an engine, from the root down (Castro and Liskov 2002, section 5.3). It skips every subtree that the engine
 * has, takes what it can from partial nodes and from records that were set aside, and asks for the rest. All progress is in the
 * engine, so an import of the same tree or a newer one resumes where this one ends. Not thread-safe.
 *
 * <p>Bound: it goes depth first, and so holds the children of only as many nodes on each level as it may ask for at a time.
 */
public final class NodeImport {
    /** What one step may read from the engine, in the units of {@link #cost}. Checkpoints wait for a step. */
    private static final long STEP_COST = 16 << 20;

    /**
     * The result of a step.
     *
     * @param wanted the nodes to fetch from peers
     * @param hasMore whether another step would find something to do, even if no node arrives
     * @param isWhole whether the whole tree is durable now
     */
    public record Progress(List<NodeId> wanted, boolean hasMore, boolean isWhole) {
        static final Progress BUSY = new Progress(List.of(), true, false);

        public Progress {
            wanted = List.copyOf(wanted);
        }
    }

    /** A node whose subtree is not known to be whole. */
    private static final class Open {
        private final NodeId id;

        /** Null for the root. */
        private final Open parent;

        private Bytes content;
        private int openChildren;

        private Open(NodeId id, Open parent) {
            this.id = id;
            this.parent = parent;
        }
    }

    private final NodeTable nodes;
    private final Deque<Open> unexamined = new ArrayDeque<>();
    private final Map<NodeId, Open> asked = new HashMap<>();
    private boolean isWhole;
    private long salvagedBytes;

    NodeImport(NodeTable nodes, NodeId root) {
        this.nodes = nodes;
        unexamined.push(new Open(root, null));
    }

    /** What a node in flight takes of the fetcher's memory, in bytes: itself, and the children that it will name. */
    public static int cost(NodeId id) {
        return id.length() + (id.hasChildren() ? 8 << 10 : 256);
    }

    /**
     * Takes the nodes that have arrived, and looks for more that are missing. The caller has to write {@code changes} before the
     * next step.
     *
     * @param arrived checked against their ids; those that were not asked for are ignored
     * @param room the total {@link #cost} of the nodes to ask for; the last one may exceed it
     */
    Progress step(Map<NodeId, Bytes> arrived, long room, List<StateEngine.Change> changes) throws StoreException {
        arrived.forEach((id, content) -> {
            Open node = asked.remove(id);
            if (node != null) {
                accept(node, content, changes);
            }
        });
        List<NodeId> wanted = new ArrayList<>();
        long left = room;
        for (long spent = 0; spent < STEP_COST && left > 0 && !unexamined.isEmpty(); ) {
            Open node = unexamined.pop();
            spent += cost(node.id);
            if (!findLocally(node, changes)) {
                asked.put(node.id, node);
                wanted.add(node.id);
                left -= cost(node.id);
            }
        }
        return new Progress(wanted, !unexamined.isEmpty(), isWhole);
    }

    /** How far an import of this tree has got: all that lies before this key is whole. */
    static Bytes firstMissingKey(NodeTable nodes, NodeId root) throws StoreException {
        Optional<Node> node = nodes.partial(root).map(Node::parse);
        for (int entry = 0; node.isPresent() && entry < node.get().count(); entry++) {
            if (node.get().isChild(entry)
                    && nodes.whole(node.get().childId(entry)).isEmpty()) {
                Bytes below = firstMissingKey(nodes, node.get().childId(entry));
                return below.isEmpty() ? node.get().key(entry) : below;
            }
        }
        return Bytes.EMPTY;
    }

    /** How many bytes came from the records that were set aside, since the last call. */
    long takeSalvagedBytes() {
        long bytes = salvagedBytes;
        salvagedBytes = 0;
        return bytes;
    }

    private boolean findLocally(Open node, List<StateEngine.Change> changes) throws StoreException {
        if (nodes.whole(node.id).isPresent()) {
            onWhole(node, changes);
            return true;
        }
        Optional<Bytes> content = nodes.partial(node.id);
        if (content.isEmpty()) {
            content = nodes.salvage(node.id);
            salvagedBytes += content.map(Bytes::length).orElse(0);
        }
        content.ifPresent(found -> accept(node, found, changes));
        return content.isPresent();
    }

    private void accept(Open node, Bytes content, List<StateEngine.Change> changes) {
        if (!node.id.hasChildren()) {
            changes.add(NodeTable.putWhole(node.id, content));
            onWhole(node, changes);
            return;
        }
        node.content = content.compact();
        changes.add(NodeTable.putPartial(node.id, node.content));
        List<NodeId> children = Node.parse(node.content).childIds();
        node.openChildren = children.size();
        for (int i = children.size() - 1; i >= 0; i--) {
            unexamined.push(new Open(children.get(i), node));
        }
    }

    /** A parent becomes whole with its last child. */
    private void onWhole(Open node, List<StateEngine.Change> changes) {
        Open parent = node.parent;
        if (parent == null) {
            isWhole = true;
        } else if (--parent.openChildren == 0) {
            changes.add(NodeTable.putWhole(parent.id, parent.content));
            changes.add(NodeTable.deletePartial(parent.id));
            onWhole(parent, changes);
        }
    }
}
