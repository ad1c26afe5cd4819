package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;

/**
 * READ-REPLY: the result of a read on the replica's latest executed state.
 *
 * @param stamp the position at which the data last changed, if the service reports it; otherwise the last executed
 *     position. Matching results alone are not enough, because a value may change and then change back
 */
public record ReadReply(ReplicaId replica, RequestId read, SequenceNumber stamp, Answer answer)
        implements ReplicaMessage {
    @Override
    public MessageType type() {
        return MessageType.READ_REPLY;
    }
}
