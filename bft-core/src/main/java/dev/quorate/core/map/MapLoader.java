package dev.quorate.core.map;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.storage.StateEngine;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Copies one tree into an empty engine, with bounded memory. Unlike a {@link NodeImport}, it cannot be resumed: after a failure, the
 * engine has to be deleted.
 */
public final class MapLoader {
    private static final int WRITE_BYTES = 4 << 20;

    /** Is asked for each node before its children, and for these from left to right. */
    @FunctionalInterface
    public interface Source {
        /** The content of that node, checked against its id. */
        Bytes read(NodeId id) throws IOException;
    }

    private MapLoader() {}

    /** Returns when the engine durably holds the tree as that of the checkpoint at {@code at}. */
    public static void load(StateEngine engine, SequenceNumber at, MapRoot root, Source source) throws IOException {
        List<StateEngine.Change> changes = new ArrayList<>();
        long unwrittenBytes = 0;
        Deque<NodeId> next = new ArrayDeque<>(List.of(root.node()));
        while (!next.isEmpty()) {
            NodeId id = next.pop();
            Bytes content = source.read(id);
            List<NodeId> children = id.hasChildren() ? Node.parse(content).childIds() : List.of();
            for (int i = children.size() - 1; i >= 0; i--) {
                next.push(children.get(i));
            }
            changes.add(NodeTable.putWhole(id, content));
            unwrittenBytes += NodeId.BYTES + content.length();
            if (unwrittenBytes >= WRITE_BYTES) {
                engine.write(changes, false);
                changes = new ArrayList<>();
                unwrittenBytes = 0;
            }
        }
        Roots roots = new Roots();
        roots.put(new Roots.Root(at, root.node()), Roots.Status.WHOLE);
        changes.add(roots.change());
        engine.write(changes, true);
    }
}
