package dev.quorate.usig;

import dev.quorate.crypto.Bytes;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * The public identity of a USIG in one generation: what other replicas need to verify its identifiers.
 *
 * @param provider the name of its {@link UsigProvider}, which knows how to read the rest: 1 to 64 of a–z, 0–9 and
 *     hyphens, not beginning with a hyphen
 * @param epoch the USIG's generation; see {@link UniqueIdentifier#epoch()}
 * @param key what verifies its certificates: a public key, or the name of a shared secret; 1 to
 *     {@value #MAX_KEY_BYTES} bytes
 * @param attestation proof that the key lives in a trusted counter, by a third party or by the USIG that the other
 *     replicas already know; empty where there is none, at most {@value #MAX_ATTESTATION_BYTES} bytes
 */
public record UsigIdentity(String provider, long epoch, Bytes key, Bytes attestation) {
    public static final int MAX_KEY_BYTES = 4096;
    public static final int MAX_ATTESTATION_BYTES = 32 * 1024;
    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9-]{0,63}");

    /** Throws {@link IllegalArgumentException} for anything outside the bounds above. */
    public UsigIdentity {
        if (!NAME.matcher(provider).matches()) {
            throw new IllegalArgumentException("not a name for a USIG provider: a-z, 0-9 and hyphens, at most 64");
        }
        if (epoch < 0) {
            // At level 1, these messages enter the result of a refused reconfiguration, so they must not change.
            throw new IllegalArgumentException("epoch " + epoch);
        }
        if (key.isEmpty() || key.length() > MAX_KEY_BYTES || attestation.length() > MAX_ATTESTATION_BYTES) {
            throw new IllegalArgumentException("a USIG's key has 1 to " + MAX_KEY_BYTES + " bytes, not " + key.length()
                    + ", and its attestation at most " + MAX_ATTESTATION_BYTES + ", not " + attestation.length());
        }
    }

    /**
     * Returns the canonical encoding of this identity, for messages and, in hexadecimal, for configurations: length and name of
     * the provider (1 byte, ASCII), generation (8), length and bytes of the key (2), length and bytes of the attestation (2);
     * numbers are big-endian.
     */
    public Bytes encode() {
        byte[] name = provider.getBytes(StandardCharsets.US_ASCII);
        ByteBuffer out = ByteBuffer.allocate(1 + name.length + 8 + 2 + key.length() + 2 + attestation.length());
        out.put((byte) name.length).put(name).putLong(epoch);
        out.putShort((short) key.length()).put(key.toArray());
        out.putShort((short) attestation.length()).put(attestation.toArray());
        return Bytes.wrap(out.array());
    }

    /** Decodes the output of {@link #encode}; throws {@link IllegalArgumentException} for any other bytes. */
    public static UsigIdentity decode(Bytes encoded) {
        ByteBuffer in = ByteBuffer.wrap(encoded.toArray());
        try {
            String provider =
                    new String(Bytes.read(in, Byte.toUnsignedInt(in.get())).toArray(), StandardCharsets.ISO_8859_1);
            long epoch = in.getLong();
            Bytes key = Bytes.read(in, Short.toUnsignedInt(in.getShort()));
            Bytes attestation = Bytes.read(in, Short.toUnsignedInt(in.getShort()));
            UsigIdentity identity = new UsigIdentity(provider, epoch, key, attestation);
            if (in.hasRemaining()) {
                throw new IllegalArgumentException(in.remaining() + " bytes too many for a USIG identity");
            }
            return identity;
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("a USIG identity that is cut off", e);
        }
    }
}
