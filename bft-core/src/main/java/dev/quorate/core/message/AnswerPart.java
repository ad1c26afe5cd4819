package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;
import dev.quorate.crypto.Bytes;

/**
 * ANSWER-PART: a part of the frame of a large answer, which the replica holds for its client (docs/internals/large-answers.md). A part without
 * content is an <i>offer</i>. Only sessions that have granted a {@link Credit} get these.
 */
public record AnswerPart(ReplicaId replica, HeldAnswer answer, int offset, Bytes content) implements ReplicaMessage {
    public static final int MAX_BYTES = 256 << 10;

    public AnswerPart {
        answer.requireRange(offset, content.length());
    }

    public static AnswerPart offer(ReplicaId replica, HeldAnswer answer) {
        return new AnswerPart(replica, answer, 0, Bytes.EMPTY);
    }

    /** Tells the client that the replica no longer holds the answer. */
    public static AnswerPart withdrawal(ReplicaId replica, HeldAnswer answer) {
        return new AnswerPart(replica, answer, answer.bytes(), Bytes.EMPTY);
    }

    public boolean isOffer() {
        return content.isEmpty() && offset == 0;
    }

    @Override
    public MessageType type() {
        return MessageType.ANSWER_PART;
    }
}
