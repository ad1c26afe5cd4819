package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;

/** FETCH-COMMITTED: a replica asks what is committed after a position; {@link Committed} answers. */
public record FetchCommitted(ReplicaId replica, SequenceNumber after) implements ReplicaMessage {
    @Override
    public MessageType type() {
        return MessageType.FETCH_COMMITTED;
    }
}
