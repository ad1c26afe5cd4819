package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.crypto.Digest;
import java.util.Optional;

/**
 * PRE-PREPARE: the primary proposes a batch for a sequence number (Castro and Liskov 1999, section 4.2).
 *
 * @param digest the batch's digest, which the primary signs with the rest of the header
 * @param batch the batch, which must match {@code digest}; empty if this is only the header
 */
public record PrePrepare(
        ReplicaId replica, View view, SequenceNumber sequenceNumber, Digest digest, Optional<Batch> batch)
        implements ReplicaMessage, Proposal {
    public PrePrepare {
        if (batch.isPresent() && !batch.get().digest().equals(digest)) {
            throw new IllegalArgumentException("the batch is not the one that the header names");
        }
    }

    /** This proposal without its batch, as other messages quote it. */
    public PrePrepare header() {
        return new PrePrepare(replica, view, sequenceNumber, digest, Optional.empty());
    }

    /** This proposal with its batch attached. */
    public PrePrepare with(Batch its) {
        return new PrePrepare(replica, view, sequenceNumber, digest, Optional.of(its));
    }

    @Override
    public MessageType type() {
        return MessageType.PRE_PREPARE;
    }
}
