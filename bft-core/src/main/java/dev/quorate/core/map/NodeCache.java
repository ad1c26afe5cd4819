package dev.quorate.core.map;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/** The nodes that were used last, up to a total size. Thread-safe. */
final class NodeCache {
    /** The heap that a cached node takes beside its bytes and offsets. */
    private static final int OVERHEAD_BYTES = 200;

    private final Map<NodeId, Node> nodes = new LinkedHashMap<>(16, 0.75f, true);
    private final long maxBytes;
    private long bytes;

    NodeCache(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Null if it is not there. */
    synchronized Node get(NodeId id) {
        return nodes.get(id);
    }

    synchronized void put(NodeId id, Node node) {
        if (node.length() > maxBytes / 16 || nodes.put(id, node) != null) {
            return;
        }
        bytes += weight(node);
        for (Iterator<Node> oldest = nodes.values().iterator(); bytes > maxBytes; oldest.remove()) {
            bytes -= weight(oldest.next());
        }
    }

    synchronized void remove(NodeId id) {
        Node removed = nodes.remove(id);
        bytes -= removed == null ? 0 : weight(removed);
    }

    synchronized void clear() {
        nodes.clear();
        bytes = 0;
    }

    private static long weight(Node node) {
        return OVERHEAD_BYTES + node.length() + (long) Integer.BYTES * node.count();
    }
}
