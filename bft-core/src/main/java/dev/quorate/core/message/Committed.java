package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Digest;
import java.util.List;
import java.util.OptionalLong;

/**
 * COMMITTED: the digests of the batches that a replica has seen committed at {@code from} and the positions that follow
 * it, leaving out the void ones after a {@linkplain Batch#MARKER marker}. A receiver in any view treats a position as
 * committed once {@code f+1} replicas report the same digest, because one of them is correct.
 */
public record Committed(ReplicaId replica, SequenceNumber from, List<Digest> digests) implements ReplicaMessage {
    public Committed {
        digests = List.copyOf(digests);
    }

    /** The id of the {@linkplain FetchCommitted#probe probe} that this answers, if any. */
    public OptionalLong probe() {
        long name = from.value() - 1 - FetchCommitted.PROBES;
        return name < 0 ? OptionalLong.empty() : OptionalLong.of(name);
    }

    @Override
    public MessageType type() {
        return MessageType.COMMITTED;
    }
}
