package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.NodeId;
import dev.quorate.crypto.Bytes;
import java.util.List;

/**
 * STATE-PART: the answer to {@link FetchState}. The sender need not be trusted, because every part is checked against
 * the root of the checkpoint.
 *
 * @param content empty if the sender no longer has the part
 * @param nodes as in the request, so that a late answer to an earlier request with this number is not taken for a lie
 */
public record StatePart(ReplicaId replica, SequenceNumber sequenceNumber, int part, Bytes content, List<NodeId> nodes)
        implements ReplicaMessage {
    /** The manifest or a chunk. */
    public StatePart(ReplicaId replica, SequenceNumber sequenceNumber, int part, Bytes content) {
        this(replica, sequenceNumber, part, content, List.of());
    }

    public StatePart {
        if (part < 0) {
            throw new IllegalArgumentException("part " + part);
        }
        nodes = List.copyOf(nodes);
    }

    @Override
    public MessageType type() {
        return MessageType.STATE_PART;
    }
}
