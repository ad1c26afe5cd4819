package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import java.util.Optional;

/**
 * READ-REPLY: the result of a read on the replica's latest executed state.
 *
 * @param stamp the position at which the data last changed, if the service reports it; otherwise the last executed
 *     position. Matching results alone are not enough, because a value may change and then change back. For a local read,
 *     always the last executed position
 * @param obstacle why a local read has no answer
 */
public record ReadReply(
        ReplicaId replica, RequestId read, SequenceNumber stamp, Answer answer, Optional<Obstacle> obstacle)
        implements ReplicaMessage {
    public ReadReply(ReplicaId replica, RequestId read, SequenceNumber stamp, Answer answer) {
        this(replica, read, stamp, answer, Optional.empty());
    }

    public static ReadReply refusing(ReplicaId replica, RequestId read, Obstacle obstacle) {
        Answer none = Answer.whole(Result.error(Result.Outcome.SERVICE_FAILED));
        return new ReadReply(replica, read, SequenceNumber.ZERO, none, Optional.of(obstacle));
    }

    @Override
    public MessageType type() {
        return MessageType.READ_REPLY;
    }
}
