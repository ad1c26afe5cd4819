package dev.quorate.core.smr.checkpoint;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.MapRoot;
import dev.quorate.core.map.NodeId;
import dev.quorate.core.map.NodeImport;
import dev.quorate.core.message.FetchState;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The parts of a {@link StateTransfer} that hold nodes of the map. Only the engine knows which nodes are missing, so it names them
 * step by step: see {@link NodeImport}. Here they are grouped into numbered parts, which are fetched like chunks.
 *
 * <p>Bound: one step is in progress at a time, and the nodes that are asked for or wait for a step cost about {@value #ROOM_BYTES}
 * bytes.
 */
final class MapFetch {
    private static final int ROOM_BYTES = 8 << 20;

    private final long number;
    private final SequenceNumber at;
    private final MapRoot root;
    private final Effects effects;

    /** The parts that have not arrived, by number. */
    private final Map<Integer, List<NodeId>> parts = new TreeMap<>();

    /** The nodes for the next step, in the order of their arrival. */
    private final Map<NodeId, Bytes> arrived = new LinkedHashMap<>();

    private int nextPart;
    private boolean isStepping;
    private boolean hasMore;
    private boolean isWhole;

    /**
     * Begins with the first step.
     *
     * @param number differs from that of earlier fetches, whose answers may still come
     * @param firstPart the number after those of the state's chunks
     */
    MapFetch(long number, SequenceNumber at, MapRoot root, int firstPart, Effects effects) {
        this.number = number;
        this.at = at;
        this.root = root;
        this.nextPart = firstPart;
        this.effects = effects;
        step(true);
    }

    long number() {
        return number;
    }

    /** Whether the whole map is in the engine. */
    boolean isWhole() {
        return isWhole;
    }

    /** The nodes of a part that has not arrived; none if it is not one of the map's. */
    List<NodeId> nodesOf(int part) {
        return parts.getOrDefault(part, List.of());
    }

    /** A step is done. Returns the numbers of the new parts. */
    List<Integer> onStep(NodeImport.Progress progress) {
        isStepping = false;
        hasMore = progress.hasMore();
        isWhole = progress.isWhole();
        List<Integer> added = new ArrayList<>();
        List<NodeId> part = null;
        long bytes = 0;
        for (NodeId id : progress.wanted()) {
            if (part == null || part.size() == FetchState.MAX_NODES || bytes + id.length() > StateImage.CHUNK_BYTES) {
                part = new ArrayList<>();
                bytes = 0;
                added.add(nextPart);
                parts.put(nextPart++, part);
            }
            part.add(id);
            bytes += id.length();
        }
        stepIfUseful();
        return added;
    }

    /** Takes the nodes of a part, one after the other in {@code content}. Returns false, and takes none, if one is wrong. */
    boolean accept(int part, Bytes content) {
        List<NodeId> ids = parts.get(part);
        if (content.length() != ids.stream().mapToLong(NodeId::length).sum()) {
            return false;
        }
        Map<NodeId, Bytes> nodes = new LinkedHashMap<>();
        byte[] all = content.unsafeArray();
        int offset = 0;
        for (NodeId id : ids) {
            Bytes node = Bytes.wrap(all, offset, id.length());
            if (!id.matches(node)) {
                return false;
            }
            nodes.put(id, node);
            offset += id.length();
        }
        parts.remove(part);
        arrived.putAll(nodes);
        stepIfUseful();
        return true;
    }

    private void stepIfUseful() {
        if (!isStepping && !isWhole && (!arrived.isEmpty() || (hasMore && room() > 0))) {
            step(false);
        }
    }

    private long room() {
        return ROOM_BYTES
                - parts.values().stream()
                        .flatMap(List::stream)
                        .mapToLong(NodeImport::cost)
                        .sum();
    }

    private void step(boolean isFirst) {
        effects.add(new Effect.ImportNodes(number, at, root, isFirst, arrived, room()));
        arrived.clear();
        isStepping = true;
    }
}
