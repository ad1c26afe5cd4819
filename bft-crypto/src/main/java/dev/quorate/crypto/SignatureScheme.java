package dev.quorate.crypto;

import java.security.SecureRandom;
import java.util.Optional;

/**
 * One implementation of one signature algorithm, named so that a whole cluster can agree on it.
 *
 * <p>Implementations of the same algorithm disagree about crafted signatures and keys (for Ed25519: cofactored or not,
 * small-order and non-canonical points). A Byzantine signer could craft a certificate that is valid for some replicas only. Hence
 * the name stands for the verdicts of one <em>implementation</em>, and is part of the cluster configuration. Others plug in
 * through {@link java.util.ServiceLoader}.
 *
 * <p>Thread-safe.
 */
public interface SignatureScheme {
    /** The name of the default scheme, {@link Ed25519Bc}. */
    String DEFAULT = Ed25519Bc.NAME;

    /** Returns the scheme's name, which must be unique and stable because configurations contain it. */
    String name();

    /** Returns the length of every signature of this scheme, in bytes. */
    int signatureLength();

    PrivateKey generate(SecureRandom random);

    /** Returns the public key of {@code key}; throws {@link InvalidKeyException} if the key is not one of this scheme. */
    PublicKey publicKey(PrivateKey key) throws InvalidKeyException;

    Signer signer(PrivateKey key) throws InvalidKeyException;

    /** Creates a verifier, validating the key fully once. A point of small order or in a non-canonical encoding is refused. */
    SignatureVerifier verifier(PublicKey key) throws InvalidKeyException;

    /**
     * Derives the secret that the owner of {@code own} shares with the owner of {@code other}, who gets the same one from the
     * other halves of the two key pairs. Returns empty if the scheme's keys do not support this, in which case everything is
     * authenticated by signatures.
     */
    default Optional<SharedKey> sharedKey(PrivateKey own, PublicKey other) throws InvalidKeyException {
        return Optional.empty();
    }

    /** Returns the scheme with the given name, or throws an {@link IllegalArgumentException} that lists the known schemes. */
    static SignatureScheme named(String name) {
        if (name.equals(Ed25519Bc.NAME)) {
            return Ed25519Bc.INSTANCE;
        }
        return ServiceLoaderSchemes.named(name);
    }
}
