package dev.quorate.core.keyed;

import dev.quorate.core.CallKey;
import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The bytes of a keyed call's outcome: agreed time in ms (8), kind (1), length (1) and name of the method, the value. */
public final class OutcomeFormat {
    private static final int LONGEST_METHOD = 255;

    /** In the order of their codes. */
    private static final List<CallKey.Outcome.Kind> KINDS = List.of(
            CallKey.Outcome.Kind.RETURNED,
            CallKey.Outcome.Kind.REFUSED,
            CallKey.Outcome.Kind.FAILED,
            CallKey.Outcome.Kind.TOO_LARGE);

    private OutcomeFormat() {}

    public static byte[] encode(CallKey.Outcome outcome) {
        byte[] method = outcome.method().getBytes(StandardCharsets.UTF_8);
        int length = Math.min(method.length, LONGEST_METHOD);
        return ByteBuffer.allocate(Long.BYTES + 2 + length + outcome.value().length())
                .putLong(outcome.time().toEpochMilli())
                .put((byte) KINDS.indexOf(outcome.kind()))
                .put((byte) length)
                .put(method, 0, length)
                .put(outcome.value().unsafeBuffer())
                .array();
    }

    public static Optional<CallKey.Outcome> answer(byte[] answer) {
        if (answer.length == 0) {
            return Optional.empty();
        }
        ByteBuffer in = ByteBuffer.wrap(answer);
        Instant time = Instant.ofEpochMilli(in.getLong());
        CallKey.Outcome.Kind kind = KINDS.get(in.get());
        byte[] method = new byte[Byte.toUnsignedInt(in.get())];
        in.get(method);
        return Optional.of(new CallKey.Outcome(
                new String(method, StandardCharsets.UTF_8),
                time,
                kind,
                Bytes.wrap(answer, in.position(), in.remaining())));
    }
}
