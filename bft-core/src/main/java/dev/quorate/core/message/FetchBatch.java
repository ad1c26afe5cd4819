package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Digest;

/** FETCH-BATCH: a replica requests a batch of which it knows only the digest. */
public record FetchBatch(ReplicaId replica, SequenceNumber sequenceNumber, Digest digest) implements ReplicaMessage {
    @Override
    public MessageType type() {
        return MessageType.FETCH_BATCH;
    }
}
