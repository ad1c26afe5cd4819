package dev.quorate.crypto.hash;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.ByteBuffer;
import org.bouncycastle.crypto.digests.SHA256Digest;

/**
 * The end of a message, with the state of SHA-256 in place of all that precedes it. It shows that the message with a certain
 * digest ends with these bytes, and hides the rest. Another suffix with the same digest would be a collision of SHA-256's
 * compression function. This is an internal helper, not for applications.
 *
 * @param omittedBytes the length of the hidden part, in whole blocks of 64 bytes
 * @param state the intermediate hash value after that part (FIPS 180-4, section 6.2.2)
 */
public record Sha256Suffix(int omittedBytes, Digest state, Bytes suffix) {
    private static final int BLOCK_BYTES = 64;

    // Offsets in Bouncy Castle's encoded state.
    private static final int LENGTH_OFFSET = 8;
    private static final int STATE_OFFSET = 16;

    public Sha256Suffix {
        if (omittedBytes < 0 || omittedBytes % BLOCK_BYTES != 0) {
            throw new IllegalArgumentException(omittedBytes + " bytes are not a whole number of blocks");
        }
    }

    /** Creates a suffix that reveals the last {@code length} bytes of a message, and fewer than 64 bytes before them. */
    public static Sha256Suffix of(Bytes message, int length) {
        int omitted = (message.length() - length) / BLOCK_BYTES * BLOCK_BYTES;
        SHA256Digest hash = new SHA256Digest();
        hash.update(message.unsafeArray(), 0, omitted);
        Bytes state = Bytes.wrap(hash.getEncodedState(), STATE_OFFSET, Digest.LENGTH);
        return new Sha256Suffix(omitted, Digest.of(state.toArray()), message.last(message.length() - omitted));
    }

    /** Returns whether this suffix reveals no whole block before its last {@code length} bytes. */
    public boolean isShortestWith(int length) {
        return suffix.length() - length < BLOCK_BYTES;
    }

    /** Returns the SHA-256 of the whole message. */
    public Digest digest() {
        SHA256Digest hash = new SHA256Digest(ByteBuffer.wrap(new SHA256Digest().getEncodedState())
                .putLong(LENGTH_OFFSET, omittedBytes)
                .put(STATE_OFFSET, state.toArray())
                .array());
        hash.update(suffix.unsafeArray(), 0, suffix.length());
        byte[] digest = new byte[Digest.LENGTH];
        hash.doFinal(digest, 0);
        return Digest.of(digest);
    }
}
