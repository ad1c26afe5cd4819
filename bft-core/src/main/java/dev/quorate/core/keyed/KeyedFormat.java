package dev.quorate.core.keyed;

import dev.quorate.core.KeyedCalls;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.Versions;
import dev.quorate.core.service.KeyProbe;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * The bytes of keyed calls. Numbers are big-endian, and their sizes are in parentheses.
 *
 * <pre>
 * call       mark (16), 1, SHA-256 of the key (32), the operation
 * question   mark (16), 2, SHA-256 of the key (32)
 * answer     nothing, or an {@linkplain OutcomeFormat outcome}
 * </pre>
 */
public final class KeyedFormat {
    /** Random bytes, with which no service's own operations begin. */
    private static final Bytes MARK = Bytes.fromHex("e7a41c90d35b6f28b1c4097e5ad2f386");

    private static final byte CALL = 1;
    private static final byte QUESTION = 2;

    /** What a key adds to a call. */
    public static final int HEADER_BYTES = MARK.length() + 1 + Digest.LENGTH;

    /** A keyed call, or without a {@code call} the question for its outcome. */
    public record Request(Bytes key, Optional<Bytes> call) {}

    private KeyedFormat() {}

    public static byte[] call(Digest key, byte[] operation) {
        return request(CALL, key, operation);
    }

    public static byte[] question(Digest key) {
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
    public static Optional<Request> request(Bytes operation) {
        if (operation.length() < HEADER_BYTES || !operation.startsWith(MARK)) {
            return Optional.empty();
        }
        Bytes key = operation.first(HEADER_BYTES).last(Digest.LENGTH);
        Bytes rest = operation.last(operation.length() - HEADER_BYTES);
        return switch (operation.at(MARK.length())) {
            case CALL -> Optional.of(new Request(key, Optional.of(rest)));
            case QUESTION -> Optional.of(new Request(key, Optional.empty())).filter(question -> rest.isEmpty());
            default -> Optional.empty();
        };
    }

    /** What a service sees of an operation from level 9. That is nothing for a question, and for a call with a second key. */
    public static Bytes visiblePart(Bytes operation) {
        return request(operation)
                .map(keyed ->
                        keyed.call().filter(call -> request(call).isEmpty()).orElse(Bytes.EMPTY))
                .orElse(operation);
    }

    /** Also empty below the level that has keys. */
    public static Optional<Request> request(Operation operation) {
        return operation.rules().has(Versions.Feature.KEYED_CALLS) ? request(operation.asSent()) : Optional.empty();
    }

    /** Not in {@link KeyedCalls}: the protocols know {@link ReplicatedService}, and must not reach clients and stores through it. */
    public static void warnOfLostOutcome(Operation refused, OperationRefusedException refusal) {
        if (request(refused).flatMap(Request::call).isPresent() && !(refusal instanceof KeyProbe)) {
            LoggerFactory.getLogger("dev.quorate.core.KeyedCalls")
                    .warn(
                            "The refused call of {} at {} has an idempotency key, but the service stores no outcome, so a retry may run it. A wrapper must forward answerRefused",
                            refused.client(),
                            refused.sequenceNumber());
        }
    }
}
