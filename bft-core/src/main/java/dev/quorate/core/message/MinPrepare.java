package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.crypto.Digest;
import java.util.Optional;

/**
 * PREPARE of MinBFT: the primary proposes a batch for a sequence number (Veronese et al. 2013, section 4.2). Carries
 * the primary's UI.
 *
 * @param newView 0; the UIs of earlier releases also cover the counter of a NEW-VIEW here
 * @param batch the batch, which must match {@code digest}; empty if this is only the header
 */
public record MinPrepare(
        ReplicaId replica, View view, SequenceNumber sequenceNumber, Digest digest, long newView, Optional<Batch> batch)
        implements ReplicaMessage, Proposal {
    public MinPrepare {
        if (batch.isPresent() && !batch.get().digest().equals(digest)) {
            throw new IllegalArgumentException("the batch is not the one that the header names");
        }
    }

    /** This PREPARE without its batch. */
    public MinPrepare header() {
        return new MinPrepare(replica, view, sequenceNumber, digest, newView, Optional.empty());
    }

    /** This PREPARE with its batch attached. */
    public MinPrepare with(Batch its) {
        return new MinPrepare(replica, view, sequenceNumber, digest, newView, Optional.of(its));
    }

    @Override
    public MessageType type() {
        return MessageType.MIN_PREPARE;
    }
}
