package dev.quorate.core.map;

import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Bytes;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/** A map with these entries, as an engine would hold it. */
public final class SealedMap implements NodeSource {

    private final Map<NodeId, Bytes> nodes = new TreeMap<>();
    private final MapRoot root;

    /** @param entries at least one */
    public SealedMap(Map<Bytes, Bytes> entries) {
        Tree tree = Tree.empty(NodeSource.NONE);
        for (Map.Entry<Bytes, Bytes> entry : entries.entrySet()) {
            tree = tree.put(entry.getKey(), entry.getValue(), new SequenceNumber(1));
        }
        Map<Link, Bytes> encoded = new LinkedHashMap<>();
        root = tree.seal(encoded).orElseThrow();
        encoded.forEach((link, content) -> nodes.put(link.id(), content));
    }

    /** The root of a map that consists of one node, whatever its bytes are. */
    public static MapRoot rootOf(Bytes node) {
        return new MapRoot(NodeId.of(new SequenceNumber(1), node, false), 1, 1);
    }

    public MapRoot root() {
        return root;
    }

    @Override
    public Node load(NodeId id) {
        return Node.parse(nodes.get(id));
    }
}
