package dev.quorate.crypto;

/** Signs with one secret key. Thread-safe and deterministic: the same message always gives the same signature. */
public interface Signer {
    /** Returns the public key that verifies what this signer signs. */
    PublicKey publicKey();

    /** Returns the signature of {@code message}. Neither may be null. An external key may throw a {@link SignerException}. */
    byte[] sign(byte[] message);

    /** Returns whether the key is outside this process, and so should not be given long messages. */
    default boolean isExternal() {
        return false;
    }
}
