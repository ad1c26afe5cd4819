package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Digest;
import java.util.List;
import java.util.Optional;

/**
 * CHECKPOINT: a replica's state after executing up to a sequence number (Castro and Liskov 1999, section 4.3).
 *
 * @param root stands for the whole state: the service's and the replica's bookkeeping
 * @param streams in MinBFT, for each replica in the order of the ids, from where on its messages still matter; need not
 *     be the same in the CHECKPOINTs of different replicas. Empty in PBFT, and where the epoch ends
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

    /** One at which the epoch does not end. */
    public Checkpoint(ReplicaId replica, SequenceNumber sequenceNumber, Digest root, List<StreamPosition> streams) {
        this(replica, sequenceNumber, root, streams, Optional.empty());
    }

    /** A CHECKPOINT of PBFT. */
    public Checkpoint(ReplicaId replica, SequenceNumber sequenceNumber, Digest root) {
        this(replica, sequenceNumber, root, List.of());
    }

    /** This CHECKPOINT at the end of the epoch: where the streams stand is of no interest any more. */
    public Checkpoint endingWith(Digest configuration) {
        return new Checkpoint(replica, sequenceNumber, root, List.of(), Optional.of(configuration));
    }

    /** Whether both vouch for the same state, and for the same end of the epoch if it is one. */
    public boolean vouchesForSame(Checkpoint that) {
        return root.equals(that.root) && next.equals(that.next);
    }

    @Override
    public MessageType type() {
        return MessageType.CHECKPOINT;
    }
}
