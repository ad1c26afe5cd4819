package dev.quorate.core.keyed;

import dev.quorate.core.message.Origin;
import dev.quorate.core.message.Result;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * What is stored of the first call with a key. No outcome begins with a negative byte, because times are positive.
 *
 * <pre>
 * SHA-256 of the call's normal form (32)
 * for a call with a receipt             -1, SHA-256 of its exact bytes (32), its {@link Origin}
 * from level 9 on, if it has written    -2, the digest of its writes (8)
 * the {@linkplain OutcomeFormat outcome}
 * </pre>
 *
 * @param writes see {@link Result#writes}
 */
public record KeptOutcome(Bytes call, Optional<Receipted> receipt, long writes, Bytes outcome) {
    private static final byte HAS_ORIGIN = -1;
    private static final byte HAS_WRITES = -2;

    public record Receipted(Bytes exactCall, Origin origin) {}

    byte[] encode() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(call.unsafeArray());
        receipt.ifPresent(first -> {
            out.write(HAS_ORIGIN);
            out.writeBytes(first.exactCall().unsafeArray());
            out.writeBytes(first.origin().encode());
        });
        if (writes != Result.NO_WRITES) {
            out.write(HAS_WRITES);
            out.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(writes).array());
        }
        out.writeBytes(outcome.unsafeArray());
        return out.toByteArray();
    }

    /** How much of the encoding is due to the digest of writes. */
    int bytesOfWrites() {
        return writes == Result.NO_WRITES ? 0 : 1 + Long.BYTES;
    }

    static KeptOutcome decode(Bytes stored) {
        ByteBuffer in = stored.unsafeBuffer();
        Bytes call = Bytes.read(in, Digest.LENGTH);
        Optional<Receipted> receipt = skips(in, HAS_ORIGIN)
                ? Optional.of(new Receipted(Bytes.read(in, Digest.LENGTH), Origin.read(in)))
                : Optional.empty();
        long writes = skips(in, HAS_WRITES) ? in.getLong() : Result.NO_WRITES;
        return new KeptOutcome(call, receipt, writes, stored.last(in.remaining()));
    }

    private static boolean skips(ByteBuffer in, byte mark) {
        boolean isNext = in.get(in.position()) == mark;
        in.position(in.position() + (isNext ? 1 : 0));
        return isNext;
    }
}
