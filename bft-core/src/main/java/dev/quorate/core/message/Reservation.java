package dev.quorate.core.message;

import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A session asks for its turn to send bulk data (docs/internals/admission.md). This travels as the operation of a
 * {@linkplain RequestId#QUESTION question}, whose answer the replica holds back until that turn. Releases that do not
 * know it answer at once.
 *
 * @param request the first new request, or the last one that the session would repeat
 */
public record Reservation(RequestId request, int bytes, boolean isRepetition) {
    /** The encoded length: session, number and bytes, big-endian, and one byte for the flag. */
    public static final int LENGTH = 2 * Long.BYTES + Integer.BYTES + 1;

    /** A reservation for new requests. */
    public Reservation(RequestId request, int bytes) {
        this(request, bytes, false);
    }

    public Bytes encode() {
        return Bytes.wrap(ByteBuffer.allocate(LENGTH)
                .putLong(request.session())
                .putLong(request.number())
                .putInt(bytes)
                .put((byte) (isRepetition ? 1 : 0))
                .array());
    }

    /** Empty if this is a plain question. */
    public static Optional<Reservation> in(Request question) {
        if (question.operation().length() != LENGTH) {
            return Optional.empty();
        }
        ByteBuffer in = question.operation().unsafeBuffer();
        long session = in.getLong();
        long number = in.getLong();
        int bytes = in.getInt();
        return session > 0 && number > 0 && bytes > 0
                ? Optional.of(new Reservation(new RequestId(question.client(), session, number), bytes, in.get() != 0))
                : Optional.empty();
    }
}
