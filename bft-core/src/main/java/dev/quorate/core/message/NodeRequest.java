package dev.quorate.core.message;

import dev.quorate.core.map.Node;
import dev.quorate.core.map.NodeId;
import java.util.List;

/** A message that may ask for nodes of a map. */
public sealed interface NodeRequest permits FetchState, FetchBackup {
    /** The nodes that make up the part; none for the manifest and the chunks. */
    List<NodeId> nodes();

    /** A copy of {@code nodes}. Throws {@link IllegalArgumentException} if they do not fit into one part. */
    static List<NodeId> bounded(List<NodeId> nodes) {
        long bytes = nodes.stream().mapToLong(NodeId::length).sum();
        if (nodes.size() > FetchState.MAX_NODES || bytes > Node.MAX_BYTES) {
            throw new IllegalArgumentException("a part of " + nodes.size() + " nodes and " + bytes + " bytes");
        }
        return List.copyOf(nodes);
    }
}
