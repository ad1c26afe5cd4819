package dev.quorate.core.client.link;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import java.util.Optional;

/**
 * The latest position that a session has learnt from reads and watches in this epoch. No later read may return an older state. Only
 * {@code f+1} replicas or a trusted one can raise it, because a false position would block local reads.
 */
public final class Seen {
    /** A position that only a trusted replica has reported. The others may not have executed it yet. */
    public record Lead(ReplicaId replica, SequenceNumber position) {}

    private SequenceNumber vouched = SequenceNumber.ZERO;
    private Optional<Lead> lead = Optional.empty();

    /** An epoch's first state includes everything that was seen before. */
    void startOver() {
        vouched = SequenceNumber.ZERO;
        lead = Optional.empty();
    }

    /** A reply quorum has executed this position. */
    public void onVouched(SequenceNumber position) {
        vouched = position.isAfter(vouched) ? position : vouched;
        lead = lead.filter(ahead -> ahead.position().isAfter(vouched));
    }

    public void onLocalAnswer(ReplicaId replica, SequenceNumber position) {
        if (position.isAfter(position())) {
            lead = Optional.of(new Lead(replica, position));
        }
    }

    public SequenceNumber position() {
        return lead.map(Lead::position).orElse(vouched);
    }

    public Optional<Lead> lead() {
        return lead;
    }
}
