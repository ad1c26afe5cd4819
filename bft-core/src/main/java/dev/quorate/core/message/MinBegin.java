package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;
import java.util.List;

/**
 * BEGIN of MinBFT: the beginning of a view, signed by {@code f+1} replicas, of which one is correct. Any replica may pass it
 * on.
 *
 * @param accepts in the order of their senders' ids
 */
public record MinBegin(ReplicaId replica, Beginning beginning, List<Signed<MinAccept>> accepts)
        implements ReplicaMessage {
    public MinBegin {
        accepts = List.copyOf(accepts);
    }

    @Override
    public MessageType type() {
        return MessageType.MIN_BEGIN;
    }
}
