package dev.quorate.core.message;

import dev.quorate.crypto.Bytes;
import java.util.Optional;

/**
 * How many bytes of large answers a replica may send to a session unasked, from now on. It {@linkplain AnswerPart offers} the rest. A
 * credit travels as the operation of a {@linkplain RequestId#QUESTION question}, which earlier releases ignore.
 *
 * @param bytes rounded down to a multiple of 16 KiB, and to at most 512 KiB
 */
public record Credit(long bytes) {

    public static final Credit FIRST = new Credit(64 << 10);

    /** Answers up to this size need no credit. */
    public static final int FREE_BYTES = 2 << 10;

    private static final int UNIT_BYTES = 16 << 10;
    private static final int MAX_BYTES = 512 << 10;

    public Credit {
        bytes = Math.min(bytes, MAX_BYTES) / UNIT_BYTES * UNIT_BYTES;
    }

    /** Whether an answer is <i>large</i>. Answers to questions never are, because later answers must not overtake them. */
    public static boolean isNeeded(RequestId call, int frameBytes) {
        return frameBytes > FREE_BYTES && !call.isQuestion();
    }

    /** One byte, which fits any {@code maxOperationBytes}. */
    public Bytes encode() {
        return Bytes.wrap(new byte[] {(byte) (bytes / UNIT_BYTES)});
    }

    public static Optional<Credit> in(Request question) {
        return question.operation().length() == 1
                ? Optional.of(
                        new Credit(Byte.toUnsignedLong(question.operation().at(0)) * UNIT_BYTES))
                : Optional.empty();
    }
}
