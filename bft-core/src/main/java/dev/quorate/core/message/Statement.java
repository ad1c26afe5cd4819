package dev.quorate.core.message;

import dev.quorate.core.ClientId;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The statement that replicas sign for a receipt. It is kept in place of the call's result, so a repeated request and a
 * replica that has fetched the state yield the same statement. Its encoding: the {@link Origin}, client (4), digest of
 * the call (32), outcome (1), the result's value.
 */
public record Statement(Origin origin, ClientId client, Digest call, Result result) {
    private static final int FIXED_BYTES = Integer.BYTES + Digest.LENGTH + 1;

    /** By how much a statement may be longer than its result. */
    public static final int MAX_EXTRA_BYTES = Origin.MAX_BYTES + FIXED_BYTES;

    private static final byte[] DOMAIN = "quorate-statement\0".getBytes(StandardCharsets.US_ASCII);

    public Result toResult() {
        byte[] head = origin.encode();
        ByteBuffer out =
                ByteBuffer.allocate(head.length + FIXED_BYTES + result.value().length());
        out.put(head).putInt(client.value()).put(call.toArray()).put((byte)
                result.outcome().code());
        return new Result(
                Result.Outcome.STATED,
                Bytes.wrap(out.put(result.value().unsafeBuffer()).array()));
    }

    /** Throws an {@link IllegalArgumentException} or a {@link java.nio.BufferUnderflowException} unless this is the value of {@link #toResult}. */
    public static Statement decode(Bytes value) {
        ByteBuffer in = value.unsafeBuffer();
        return new Statement(
                Origin.read(in),
                new ClientId(in.getInt()),
                Digest.of(Bytes.read(in, Digest.LENGTH).toArray()),
                new Result(Result.Outcome.ofCode(in.get()), value.last(in.remaining())));
    }

    /** The result that a call would have had without a receipt. */
    public static Result plain(Result result) {
        return result.outcome() == Result.Outcome.STATED
                ? decode(result.value()).result()
                : result;
    }

    /**
     * The bytes that a replica's signature covers.
     *
     * @param epoch the number of the configuration under which the replica signs. The call may have run under an
     *     earlier one
     * @param answer the {@linkplain Answer#digest digest} of {@link #toResult}
     */
    public static byte[] signedBytes(Bytes clusterId, long epoch, Digest answer) {
        return ByteBuffer.allocate(DOMAIN.length + clusterId.length() + Integer.BYTES + Digest.LENGTH)
                .put(DOMAIN)
                .put(clusterId.unsafeBuffer())
                .putInt((int) epoch)
                .put(answer.toArray())
                .array();
    }
}
