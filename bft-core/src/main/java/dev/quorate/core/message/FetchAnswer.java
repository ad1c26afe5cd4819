package dev.quorate.core.message;

import dev.quorate.core.ClientId;

/**
 * FETCH-ANSWER: a client asks for one {@link AnswerPart} of an answer that the replica has offered.
 *
 * @param length 0 to release the answer
 * @param millisLeft until the call's deadline, if the transfer is slow and should wait for a slot; otherwise 0
 */
public record FetchAnswer(HeldAnswer answer, int offset, int length, int millisLeft) implements ClientMessage {
    public FetchAnswer {
        answer.requireRange(offset, length);
        if (millisLeft < 0) {
            throw new IllegalArgumentException(millisLeft + " ms left");
        }
    }

    public static FetchAnswer release(HeldAnswer answer) {
        return new FetchAnswer(answer, 0, 0, 0);
    }

    @Override
    public ClientId client() {
        return answer.call().client();
    }

    @Override
    public MessageType type() {
        return MessageType.FETCH_ANSWER;
    }
}
