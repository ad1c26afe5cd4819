package dev.quorate.core.proof;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ProofQuery;
import dev.quorate.core.ProvenEntries;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateMap;
import dev.quorate.core.map.MapRoot;
import dev.quorate.core.map.Node;
import dev.quorate.core.map.NodeId;
import dev.quorate.core.map.NodeSource;
import dev.quorate.core.map.Tree;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * One run of a query on a map, with the nodes that it has visited. The maker of a proof did the same, so the rule
 * that ends a range is part of the format: a replica could not end it earlier.
 */
final class QueryRun {

    /** A range ends with the entry that brings its nodes to this size. */
    private static final int RANGE_BYTES = 256 << 10;

    /** A smaller node counts as this many bytes. */
    private static final int LEAST_NODE_BYTES = 256;

    /** Those of a range, and as many again for the paths to its last entry and to the next. */
    static final int MAX_NODES = 2 * RANGE_BYTES / LEAST_NODE_BYTES;

    private final List<Node> visited = new ArrayList<>();
    private final List<StateMap.Entry> entries = new ArrayList<>();
    private final Optional<ProofQuery> rest;
    private long visitedBytes;

    /** Runs the query. Throws what {@code source} throws. */
    QueryRun(ProofQuery query, MapRoot map, NodeSource source) {
        Iterator<StateMap.Entry> range =
                Tree.of(map, id -> visit(source.load(id), id)).range(query.from(), query.to());
        boolean isFull = false;
        while (!isFull && range.hasNext()) {
            entries.add(range.next());
            isFull = entries.size() == query.limit() || visitedBytes >= RANGE_BYTES;
        }
        rest = range.hasNext() ? Optional.of(query.after(entries.getLast().key())) : Optional.empty();
    }

    private Node visit(Node node, NodeId id) {
        visited.add(node);
        visitedBytes += Math.max(id.length(), LEAST_NODE_BYTES);
        return node;
    }

    /** What the run has found, in a state that the replicas of {@code config} vouch for. */
    ProvenEntries proven(ClusterConfig config, SequenceNumber position, ProofQuery query) {
        return new ProvenEntries(
                config.epoch().number(),
                position,
                query,
                entries,
                rest,
                visited.get(0).firstKey(),
                config.versions().service());
    }
}
