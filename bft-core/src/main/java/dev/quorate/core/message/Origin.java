package dev.quorate.core.message;

import dev.quorate.core.Operation;
import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;

/**
 * Identifies the execution of a call that a {@link Statement} describes. Its encoding, big-endian and with sizes in
 * parentheses: position (8), index (4), agreed time in ms (8), service version (4), length (1) and UTF-8 of the
 * client's name.
 */
public record Origin(
        SequenceNumber position, int index, Instant time, int serviceVersion, Optional<String> clientName) {
    private static final int FIXED_BYTES = 2 * Long.BYTES + 2 * Integer.BYTES + 1;
    static final int MAX_BYTES = FIXED_BYTES + 255;

    public static Origin of(Operation call) {
        return new Origin(call.sequenceNumber(), call.index(), call.time(), call.serviceVersion(), call.clientName());
    }

    public byte[] encode() {
        byte[] name = clientName.orElse("").getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(FIXED_BYTES + name.length)
                .putLong(position.value())
                .putInt(index)
                .putLong(time.toEpochMilli())
                .putInt(serviceVersion)
                .put((byte) name.length)
                .put(name)
                .array();
    }

    public static Origin read(ByteBuffer in) {
        return new Origin(
                new SequenceNumber(in.getLong()),
                in.getInt(),
                Instant.ofEpochMilli(in.getLong()),
                in.getInt(),
                readName(in));
    }

    private static Optional<String> readName(ByteBuffer in) {
        Bytes name = Bytes.read(in, Byte.toUnsignedInt(in.get()));
        return name.isEmpty() ? Optional.empty() : Optional.of(new String(name.unsafeArray(), StandardCharsets.UTF_8));
    }
}
