package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Digest;
import java.util.List;
import java.util.Optional;

/**
 * CHECKPOINT: a replica's state after executing up to a sequence number (Castro and Liskov 1999, section 4.3).
 *
 * @param root the digest of the whole state: the service's data and the replica's bookkeeping
 * @param streams in MinBFT, the first message of each stream that still matters, in order of replica id; may differ
 *     between signers. Empty in PBFT, and where the epoch ends
 * @param next the digest of the next configuration, if the epoch ends here
 */
public record Checkpoint(
        ReplicaId replica,
        SequenceNumber sequenceNumber,
        Digest root,
        List<StreamPosition> streams,
        Optional<Digest> next)
        implements ReplicaMessage {
    public Checkpoint {
        streams = List.copyOf(streams);
    }

    /** A CHECKPOINT that does not end the epoch. */
    public Checkpoint(ReplicaId replica, SequenceNumber sequenceNumber, Digest root, List<StreamPosition> streams) {
        this(replica, sequenceNumber, root, streams, Optional.empty());
    }

    /** A CHECKPOINT of PBFT. */
    public Checkpoint(ReplicaId replica, SequenceNumber sequenceNumber, Digest root) {
        this(replica, sequenceNumber, root, List.of());
    }

    /** A copy of this CHECKPOINT that ends the epoch. It omits the stream positions, which no longer matter. */
    public Checkpoint endingWith(Digest configuration) {
        return new Checkpoint(replica, sequenceNumber, root, List.of(), Optional.of(configuration));
    }

    /** Whether both CHECKPOINTs vouch for the same state and the same next configuration, if any. */
    public boolean vouchesForSame(Checkpoint that) {
        return root.equals(that.root) && next.equals(that.next);
    }

    @Override
    public MessageType type() {
        return MessageType.CHECKPOINT;
    }
}
