package dev.quorate.crypto;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.bouncycastle.math.ec.rfc7748.X25519;
import org.bouncycastle.math.ec.rfc7748.X25519Field;

/**
 * X25519 (RFC 7748) between the owners of Ed25519 keys. Both curves are the same one in different coordinates, and an Ed25519
 * secret is the hash of a seed, as RFC 8032 has it. The shared key is a hash over the secret and both public keys.
 *
 * <p>One key pair both signs and agrees here. No attack on that is known, but no proof covers it. Thormarker, "On using the
 * same key pair for Ed25519 and an X25519 based KEM" (2021), treats a related case: a KEM with an ephemeral key, not an
 * agreement of two fixed keys.
 */
final class Ed25519Agreement {
    private static final byte[] DOMAIN = "quorate-shared\0".getBytes(StandardCharsets.US_ASCII);

    private Ed25519Agreement() {}

    /**
     * The key that both derive.
     *
     * @param ownPublic of {@code own}
     * @param other checked: a point of the large group
     */
    static SharedKey sharedKey(PrivateKey own, PublicKey ownPublic, PublicKey other) throws InvalidKeyException {
        byte[] secret = new byte[X25519.POINT_SIZE];
        byte[] scalar = sha512(own.encoded().toArray());
        if (!X25519.calculateAgreement(scalar, 0, montgomery(other.encoded()), 0, secret, 0)) {
            throw new InvalidKeyException("no secret can be shared with the owner of " + other);
        }
        Bytes one = ownPublic.encoded();
        Bytes two = other.encoded();
        boolean inOrder = one.compareTo(two) < 0;
        return new SharedKey(
                Digest.sha256(DOMAIN, secret, (inOrder ? one : two).toArray(), (inOrder ? two : one).toArray()));
    }

    /** The u-coordinate of a point given by its y-coordinate: (1 + y) / (1 - y), as in RFC 7748, section 4.1. */
    private static byte[] montgomery(Bytes point) {
        int[] y = X25519Field.create();
        X25519Field.decode255(point.toArray(), y);
        int[] one = X25519Field.create();
        X25519Field.one(one);
        int[] above = X25519Field.create();
        int[] below = X25519Field.create();
        X25519Field.add(one, y, above);
        X25519Field.sub(one, y, below);
        X25519Field.carry(above);
        X25519Field.carry(below);
        X25519Field.inv(below, below);
        X25519Field.mul(above, below, above);
        X25519Field.normalize(above);
        byte[] u = new byte[X25519.POINT_SIZE];
        X25519Field.encode(above, u);
        return u;
    }

    private static byte[] sha512(byte[] seed) {
        try {
            return MessageDigest.getInstance("SHA-512").digest(seed);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-512", e);
        }
    }
}
