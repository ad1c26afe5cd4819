package dev.quorate.core.message;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.crypto.Digest;

/**
 * Names a large answer that travels in {@linkplain AnswerPart parts}.
 *
 * @param call the request, read or watch that it answers
 * @param digest differs between frames, so that parts of different answers are never combined
 * @param bytes the length of its frame
 */
public record HeldAnswer(MessageType type, RequestId call, Digest digest, int bytes) {
    /** An upper bound on the bytes that a frame adds to its result. */
    private static final int OVERHEAD_BYTES = 2 << 10;

    public HeldAnswer {
        if (!type.isAnswer() || bytes < 1) {
            throw new IllegalArgumentException("a held " + type + " of " + bytes + " bytes");
        }
    }

    /** The length of the longest answer. */
    public static int maxBytes(Limits limits) {
        return Math.max(limits.get(Limit.MAX_RESULT_BYTES), MessageSizes.MAX_QUERY_ANSWER_BYTES) + OVERHEAD_BYTES;
    }

    void requireRange(int offset, int length) {
        if (offset < 0 || length < 0 || length > Math.min(AnswerPart.MAX_BYTES, bytes - offset)) {
            throw new IllegalArgumentException(length + " bytes at " + offset + " of " + bytes);
        }
    }
}
