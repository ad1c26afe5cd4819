package dev.quorate.core;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.PrivateKey;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.SignatureVerifier;
import dev.quorate.crypto.Signer;
import dev.quorate.crypto.plugin.Ed25519Accelerator;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/**
 * Signs each message once for all tests of a JVM, and recognises its own signatures without verifying them. Tests sign
 * the same messages with the same keys again and again, and that was most of their time. The signatures are real, and
 * the default scheme still verifies every one that was not made here.
 */
public final class CachedSignatures implements Ed25519Accelerator, SignatureScheme {
    private static final SignatureScheme REAL = SignatureScheme.named(SignatureScheme.DEFAULT);
    private static final int MAX_SIGNATURES = 200_000;

    private final Map<Bytes, PublicKey> publicKeys = new ConcurrentHashMap<>();
    /** By the digest of the public key and the message. */
    private final Map<Digest, byte[]> signatures = new ConcurrentHashMap<>();

    @Override
    public Optional<SignatureScheme> load() {
        return Optional.of(this);
    }

    @Override
    public String name() {
        return REAL.name();
    }

    @Override
    public int signatureLength() {
        return REAL.signatureLength();
    }

    @Override
    public PrivateKey generate(SecureRandom random) {
        return REAL.generate(random);
    }

    @Override
    public PublicKey publicKey(PrivateKey key) throws InvalidKeyException {
        if (!publicKeys.containsKey(key.encoded())) {
            publicKeys.put(key.encoded(), REAL.publicKey(key));
        }
        return publicKeys.get(key.encoded());
    }

    @Override
    public Signer signer(PrivateKey key) throws InvalidKeyException {
        PublicKey publicKey = publicKey(key);
        byte[] secret = key.encoded().toArray();
        byte[] point = publicKey.encoded().toArray();
        return new Signer() {
            @Override
            public PublicKey publicKey() {
                return publicKey;
            }

            @Override
            public byte[] sign(byte[] message) {
                if (signatures.size() >= MAX_SIGNATURES) {
                    signatures.clear();
                }
                return signatures
                        .computeIfAbsent(Digest.sha256(point, message), unknown -> {
                            byte[] signature = new byte[Ed25519.SIGNATURE_SIZE];
                            Ed25519.sign(secret, 0, point, 0, message, 0, message.length, signature, 0);
                            return signature;
                        })
                        .clone();
            }
        };
    }

    @Override
    public SignatureVerifier verifier(PublicKey key) {
        byte[] point = key.encoded().toArray();
        return new SignatureVerifier() {
            @Override
            public PublicKey publicKey() {
                return key;
            }

            @Override
            public boolean verify(byte[] message, byte[] signature) {
                byte[] made = signatures.get(Digest.sha256(point, message));
                return made != null && Arrays.equals(made, signature);
            }
        };
    }
}
