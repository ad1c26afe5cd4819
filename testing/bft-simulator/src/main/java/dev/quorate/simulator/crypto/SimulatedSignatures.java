package dev.quorate.simulator.crypto;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.PrivateKey;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.SharedKey;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.SignatureVerifier;
import dev.quorate.crypto.Signer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Optional;

/**
 * Signatures for simulations: a hundred times faster than real ones. Within a process nobody can sign without the
 * private key, because nobody but this class knows the secret that goes into every signature. <strong>Outside of a
 * simulation they protect nothing</strong>: whoever has this class can forge them. So the class is in the simulator,
 * never in what a production system needs.
 *
 * <p>The secret is a constant rather than random, so that a seed gives the same bytes everywhere.
 */
public sealed class SimulatedSignatures implements SignatureScheme {
    /** The name to use in a configuration. */
    public static final String NAME = "simulated";

    private static final byte[] SECRET = "known to this class alone".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] PUBLIC = "public key".getBytes(StandardCharsets.US_ASCII);
    private static final int KEY_BYTES = 32;

    /** Pads each signature to the length of Ed25519's, for runs that measure bytes. */
    public static final class Padded extends SimulatedSignatures {
        public static final String PADDED_NAME = "simulated-padded";

        @Override
        public String name() {
            return PADDED_NAME;
        }

        @Override
        public int signatureLength() {
            return 2 * Digest.LENGTH;
        }
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public int signatureLength() {
        return Digest.LENGTH;
    }

    @Override
    public PrivateKey generate(SecureRandom random) {
        byte[] key = new byte[KEY_BYTES];
        random.nextBytes(key);
        return new PrivateKey(name(), Bytes.wrap(key));
    }

    @Override
    public PublicKey publicKey(PrivateKey key) throws InvalidKeyException {
        require(key.scheme(), key.encoded());
        return new PublicKey(
                name(), Digest.sha256(PUBLIC, key.encoded().unsafeArray()).toBytes());
    }

    @Override
    public Signer signer(PrivateKey key) throws InvalidKeyException {
        PublicKey publicKey = publicKey(key);
        byte[] signingKey = signingKey(publicKey);
        return new Signer() {
            @Override
            public PublicKey publicKey() {
                return publicKey;
            }

            @Override
            public byte[] sign(byte[] message) {
                return signature(signingKey, message);
            }

            // A quarter of all keys, so that runs mix both forms of signatures.
            @Override
            public boolean isExternal() {
                return key.encoded().at(0) % 4 == 0;
            }
        };
    }

    @Override
    public SignatureVerifier verifier(PublicKey key) throws InvalidKeyException {
        require(key.scheme(), key.encoded());
        byte[] signingKey = signingKey(key);
        return new SignatureVerifier() {
            @Override
            public PublicKey publicKey() {
                return key;
            }

            @Override
            public boolean verify(byte[] message, byte[] signature) {
                return Arrays.equals(signature, signature(signingKey, message));
            }
        };
    }

    @Override
    public Optional<SharedKey> sharedKey(PrivateKey own, PublicKey other) throws InvalidKeyException {
        require(other.scheme(), other.encoded());
        Bytes self = publicKey(own).encoded();
        boolean isFirst = self.compareTo(other.encoded()) < 0;
        return Optional.of(new SharedKey(Digest.sha256(
                SECRET,
                (isFirst ? self : other.encoded()).unsafeArray(),
                (isFirst ? other.encoded() : self).unsafeArray())));
    }

    /** A key like this one whose signer is external. */
    public static PrivateKey external(PrivateKey key) {
        byte[] bytes = key.encoded().toArray();
        bytes[0] = 0;
        return new PrivateKey(key.scheme(), Bytes.wrap(bytes));
    }

    private static byte[] signingKey(PublicKey key) {
        return Digest.sha256(SECRET, key.encoded().unsafeArray()).toArray();
    }

    private byte[] signature(byte[] signingKey, byte[] message) {
        return Arrays.copyOf(Digest.sha256(signingKey, message).toArray(), signatureLength());
    }

    private void require(String scheme, Bytes encoded) throws InvalidKeyException {
        if (!scheme.equals(name()) || encoded.length() != KEY_BYTES) {
            throw new InvalidKeyException("not a key for simulated signatures: " + scheme);
        }
    }
}
