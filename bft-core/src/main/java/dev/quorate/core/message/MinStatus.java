package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import java.util.List;

/**
 * STATUS of MinBFT: a replica's progress, from which its peers learn which messages they lack.
 *
 * @param waiting whether the replica has moved to {@code view} but not yet entered it
 * @param handled for each stream, in order of replica id, the counter up to which the replica has every message
 */
public record MinStatus(
        ReplicaId replica,
        View view,
        boolean waiting,
        SequenceNumber stable,
        SequenceNumber executed,
        List<Long> handled)
        implements ReplicaMessage {
    public MinStatus {
        handled = List.copyOf(handled);
    }

    @Override
    public MessageType type() {
        return MessageType.MIN_STATUS;
    }
}
