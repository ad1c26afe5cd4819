package dev.quorate.crypto;

/** Signs with one secret key. Thread-safe and deterministic: the same message always gives the same signature. */
public interface Signer {
    /** Returns the public key that verifies what this signer signs. */
    PublicKey publicKey();

    /** Returns the signature of {@code message}. Neither may be null. */
    byte[] sign(byte[] message);
}
