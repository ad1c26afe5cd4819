package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;

/** REQ-CHECKPOINT: a replica is about to stop, and asks the primary for a checkpoint that covers {@code sequenceNumber}. */
public record ReqCheckpoint(ReplicaId replica, SequenceNumber sequenceNumber) implements ReplicaMessage {
    @Override
    public MessageType type() {
        return MessageType.REQ_CHECKPOINT;
    }
}
