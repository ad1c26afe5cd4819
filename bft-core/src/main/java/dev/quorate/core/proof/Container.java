package dev.quorate.core.proof;

import dev.quorate.core.InvalidProofException;
import dev.quorate.core.RejectionReason;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * What surrounds the content of a proof or a receipt: "quorate-", the noun and a zero byte, the version (2), the length of the whole
 * (4), the content, and the SHA-256 of all that precedes it (32). This checksum finds accidents in what no signature covers. It is no
 * defense against forgery.
 */
record Container(String noun, int maxBytes) {
    private static final int VERSION = 1;

    private byte[] magic() {
        return ("quorate-" + noun + "\0").getBytes(StandardCharsets.US_ASCII);
    }

    private int headerBytes() {
        return magic().length + Short.BYTES + Integer.BYTES;
    }

    /** The length of the whole. */
    int length(int contentBytes) {
        return headerBytes() + contentBytes + Digest.LENGTH;
    }

    /** @param length that of the whole */
    Bytes write(int length, Consumer<ByteBuffer> content) {
        ByteBuffer out =
                ByteBuffer.allocate(length).put(magic()).putChar((char) VERSION).putInt(length);
        content.accept(out);
        return Bytes.wrap(out.put(Digest.sha256(Bytes.wrap(out.array(), 0, out.position()))
                        .toArray())
                .array());
    }

    /** @param content throws an {@link IllegalArgumentException} that says what is malformed */
    <T> T read(Bytes encoded, Function<ByteBuffer, T> content) throws InvalidProofException {
        requireHeader(encoded);
        byte[] bytes = encoded.unsafeArray();
        int end = bytes.length - Digest.LENGTH;
        if (!Digest.sha256(Bytes.wrap(bytes, 0, end)).toBytes().equals(encoded.last(Digest.LENGTH))) {
            throw new InvalidProofException(
                    RejectionReason.WRONG_DIGEST, "the " + noun + " is damaged: its checksum does not match");
        }
        try {
            return content.apply(ByteBuffer.wrap(bytes, headerBytes(), end - headerBytes()));
        } catch (BufferUnderflowException e) {
            throw malformed("the " + noun + " is malformed: a part reaches beyond its end");
        } catch (IllegalArgumentException e) {
            throw malformed("the " + noun + " is malformed: " + e.getMessage());
        }
    }

    private void requireHeader(Bytes encoded) throws InvalidProofException {
        if (encoded.length() > maxBytes) {
            throw new InvalidProofException(
                    RejectionReason.OVERSIZE, "too large: a " + noun + " has at most " + maxBytes + " bytes");
        }
        ByteBuffer in = encoded.unsafeBuffer();
        if (!in.hasRemaining()) {
            throw malformed("not a " + noun + ": it is empty");
        }
        for (byte expected : magic()) {
            if (in.hasRemaining() && in.get() != expected) {
                throw malformed("not a " + noun + ": it has no line BEGIN-QUORATE-" + noun.toUpperCase(Locale.ROOT)
                        + ", and does not begin with \"quorate-" + noun + "\" and a zero byte");
            }
        }
        if (encoded.length() < length(0)) {
            throw malformed("the " + noun + " is cut short: it has only " + encoded.length() + " bytes");
        }
        int version = in.getChar();
        if (version != VERSION) {
            throw new InvalidProofException(
                    RejectionReason.UNKNOWN_TYPE,
                    "the " + noun + " has version " + version + ", but this release reads version " + VERSION);
        }
        long length = Integer.toUnsignedLong(in.getInt());
        if (length != encoded.length()) {
            throw malformed("the " + noun + (length > encoded.length() ? " is cut short" : " has extra bytes")
                    + ": it has " + encoded.length() + " bytes, but its header says " + length);
        }
    }

    private static InvalidProofException malformed(String message) {
        return new InvalidProofException(RejectionReason.MALFORMED, message);
    }
}
