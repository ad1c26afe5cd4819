package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Digest;
import java.util.List;
import java.util.OptionalLong;

/**
 * COMMITTED: what a replica has seen committed at {@code from} and the positions that follow it, leaving out the void ones
 * after a {@linkplain Batch#MARKER marker}. {@code f+1} replicas that say the same of a position commit it at whoever hears them,
 * in any view: one of them is correct.
 */
public record Committed(ReplicaId replica, SequenceNumber from, List<Digest> digests) implements ReplicaMessage {
    public Committed {
        digests = List.copyOf(digests);
    }

    /** The name of the {@linkplain FetchCommitted#probe probe} that this answers, if any. */
    public OptionalLong probe() {
        long name = from.value() - 1 - FetchCommitted.PROBES;
        return name < 0 ? OptionalLong.empty() : OptionalLong.of(name);
    }

    @Override
    public MessageType type() {
        return MessageType.COMMITTED;
    }
}
