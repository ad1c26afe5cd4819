package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;

/**
 * BATCH-BODY: the answer to {@link FetchBatch}. The batch is checked against its digest, so the sender need not be
 * trusted.
 */
public record BatchBody(ReplicaId replica, SequenceNumber sequenceNumber, Batch batch) implements ReplicaMessage {
    @Override
    public MessageType type() {
        return MessageType.BATCH_BODY;
    }
}
