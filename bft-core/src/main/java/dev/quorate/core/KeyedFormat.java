package dev.quorate.core;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The bytes of keyed calls. Numbers are big-endian, and their sizes are in parentheses.
 *
 * <pre>
 * call       mark (16), 1, SHA-256 of the key (32), the operation
 * question   mark (16), 2, SHA-256 of the key (32)
 * answer     nothing, or an outcome
 * outcome    agreed time in ms (8), kind (1), length (1) and name of the method, the value
 * </pre>
 */
final class KeyedFormat {
    /** Random bytes, with which no service's own operations begin. */
    private static final Bytes MARK = Bytes.fromHex("e7a41c90d35b6f28b1c4097e5ad2f386");

    private static final byte CALL = 1;
    private static final byte QUESTION = 2;
    private static final int HEADER_BYTES = MARK.length() + 1 + Digest.LENGTH;
    private static final int LONGEST_METHOD = 255;

    /** In the order of their codes. */
    private static final List<CallKey.Outcome.Kind> KINDS = List.of(
            CallKey.Outcome.Kind.RETURNED,
            CallKey.Outcome.Kind.REFUSED,
            CallKey.Outcome.Kind.FAILED,
            CallKey.Outcome.Kind.TOO_LARGE);

    /** @param call empty for a question */
    record Request(Bytes key, Optional<Bytes> call) {}

    private KeyedFormat() {}

    static byte[] call(Digest key, byte[] operation) {
        return request(CALL, key, operation);
    }

    static byte[] question(Digest key) {
        return request(QUESTION, key, new byte[0]);
    }

    private static byte[] request(byte kind, Digest key, byte[] rest) {
        return ByteBuffer.allocate(HEADER_BYTES + rest.length)
                .put(MARK.unsafeBuffer())
                .put(kind)
                .put(key.toArray())
                .put(rest)
                .array();
    }

    /** Empty for every other operation. */
    static Optional<Request> request(Bytes operation) {
        byte[] bytes = operation.unsafeArray();
        if (bytes.length < HEADER_BYTES || !Bytes.wrap(bytes, 0, MARK.length()).equals(MARK)) {
            return Optional.empty();
        }
        Bytes key = Bytes.wrap(bytes, MARK.length() + 1, Digest.LENGTH);
        Bytes rest = operation.last(bytes.length - HEADER_BYTES);
        return switch (bytes[MARK.length()]) {
            case CALL -> Optional.of(new Request(key, Optional.of(rest)));
            case QUESTION -> Optional.of(new Request(key, Optional.empty())).filter(question -> rest.isEmpty());
            default -> Optional.empty();
        };
    }

    static byte[] encode(CallKey.Outcome outcome) {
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

    static Optional<CallKey.Outcome> answer(byte[] answer) {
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
