package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Digest;

/**
 * RESULTS: a digest of the service's results at a position. It is only stored, never sent. After a restart, the service
 * must reproduce them.
 *
 * @param digest of the results so far: those of a large batch are stored in several steps
 */
public record Results(ReplicaId replica, SequenceNumber sequenceNumber, Digest digest) implements ReplicaMessage {
    @Override
    public MessageType type() {
        return MessageType.RESULTS;
    }
}
