package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;

/** FETCH-COMMITTED: a replica asks what is committed after a position; {@link Committed} answers. */
public record FetchCommitted(ReplicaId replica, SequenceNumber after) implements ReplicaMessage {
    /** No cluster gets this far, so every release answers a question beyond it at once, with no digests. */
    static final long PROBES = 1L << 61;

    /** A question that only measures a round trip. */
    public static FetchCommitted probe(ReplicaId replica, long name) {
        return new FetchCommitted(replica, new SequenceNumber(PROBES + name));
    }

    public boolean isProbe() {
        return after.value() >= PROBES;
    }

    @Override
    public MessageType type() {
        return MessageType.FETCH_COMMITTED;
    }
}
