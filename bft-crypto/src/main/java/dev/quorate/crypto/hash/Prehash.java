package dev.quorate.crypto.hash;

import dev.quorate.crypto.Digest;
import dev.quorate.crypto.SignatureVerifier;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The bytes that are signed in place of a long message, because hardware modules limit their input. Every other signed message
 * starts with a different tag, so none can pass for a prehash.
 */
public final class Prehash {
    /** The longest message that is signed whole. */
    public static final int MAX_WHOLE_BYTES = 1024;

    private static final byte[] DOMAIN = "quorate-digest\0".getBytes(StandardCharsets.US_ASCII);

    private Prehash() {}

    /** Returns a short message unchanged, and the tagged SHA-256 of a long one. */
    public static byte[] of(byte[] message) {
        return message.length <= MAX_WHOLE_BYTES
                ? message
                : ByteBuffer.allocate(DOMAIN.length + Digest.LENGTH)
                        .put(DOMAIN)
                        .put(Digest.sha256(message).toArray())
                        .array();
    }

    /** Accepts a signature of the prehash, or of the whole message, which earlier releases sign. */
    public static boolean verify(SignatureVerifier key, byte[] message, byte[] signature) {
        return key.verify(of(message), signature)
                || (message.length > MAX_WHOLE_BYTES && key.verify(message, signature));
    }
}
