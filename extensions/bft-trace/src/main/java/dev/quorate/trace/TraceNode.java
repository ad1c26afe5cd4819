package dev.quorate.trace;

import dev.quorate.core.ClientId;
import dev.quorate.core.ReplicaId;
import java.util.Comparator;

/**
 * The node at which an event occurs. Nodes sort in diagram order: the network, then clients, then replicas.
 *
 * @param id at least 0; 0 for the network
 */
public record TraceNode(Kind kind, int id) implements Comparable<TraceNode> {
    /** The location of events that concern no single node, such as a partition. */
    public static final TraceNode NETWORK = new TraceNode(Kind.NETWORK, 0);

    private static final Comparator<TraceNode> ORDER =
            Comparator.comparing(TraceNode::kind).thenComparingInt(TraceNode::id);

    /** The kinds of node. */
    public enum Kind {
        NETWORK,
        CLIENT,
        REPLICA
    }

    public static TraceNode of(ReplicaId replica) {
        return new TraceNode(Kind.REPLICA, replica.value());
    }

    public static TraceNode of(ClientId client) {
        return new TraceNode(Kind.CLIENT, client.value());
    }

    @Override
    public int compareTo(TraceNode that) {
        return ORDER.compare(this, that);
    }

    @Override
    public String toString() {
        return switch (kind) {
            case NETWORK -> "network";
            case CLIENT -> "client " + id;
            case REPLICA -> "replica " + id;
        };
    }
}
