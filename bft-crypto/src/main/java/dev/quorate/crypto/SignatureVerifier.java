package dev.quorate.crypto;

/** Verifies signatures of one public key, whose decoding and checking is done once, beforehand. Thread-safe. */
public interface SignatureVerifier {
    PublicKey publicKey();

    /** Returns whether {@code signature} is valid for {@code message}. Malformed input yields false, never an exception. */
    boolean verify(byte[] message, byte[] signature);
}
