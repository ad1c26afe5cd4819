package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.NodeId;
import java.util.List;

/**
 * FETCH-STATE: a replica asks for a part of the state at a stable checkpoint (Castro and Liskov 2002, section 5.3).
 *
 * @param part 0 for the manifest, then the chunks from 1 on. For a part made of nodes, the requester chooses any number
 * @param nodes the nodes of the state's map that make up this part; none for the manifest and the chunks
 */
public record FetchState(ReplicaId replica, SequenceNumber sequenceNumber, int part, List<NodeId> nodes)
        implements ReplicaMessage, NodeRequest {
    /** The maximum number of nodes in one part. Their total size must not exceed the maximum size of one node. */
    public static final int MAX_NODES = 256;

    /** Asks for the manifest or a chunk. */
    public FetchState(ReplicaId replica, SequenceNumber sequenceNumber, int part) {
        this(replica, sequenceNumber, part, List.of());
    }

    public FetchState {
        if (part < 0) {
            throw new IllegalArgumentException("part " + part);
        }
        nodes = NodeRequest.bounded(nodes);
    }

    @Override
    public MessageType type() {
        return MessageType.FETCH_STATE;
    }
}
