package dev.quorate.simulator.trace;

import dev.quorate.core.ClientId;
import dev.quorate.core.ReplicaId;

/**
 * The replica, client or network at which an event occurs.
 *
 * @deprecated use {@link dev.quorate.trace.TraceNode}
 */
@Deprecated
public record TraceNode(Kind kind, int id) implements Comparable<TraceNode> {
    /** The node for events that concern no single member, such as a partition. */
    public static final TraceNode NETWORK = new TraceNode(Kind.NETWORK, 0);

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
        return Renamed.now(this).compareTo(Renamed.now(that));
    }

    @Override
    public String toString() {
        return Renamed.now(this).toString();
    }
}
