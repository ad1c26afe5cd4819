package dev.quorate.usig;

import dev.quorate.crypto.Digest;

/** Verifies the identifiers of one USIG in one generation. Thread-safe. */
public interface UsigVerifier {
    /**
     * Returns whether {@code ui} was issued for {@code message}, in the generation of this verifier's identity. Malformed input
     * yields false, never an exception. Neither argument may be null.
     *
     * @param message the digest that {@link Usig#createUi} was called with
     */
    boolean verify(Digest message, UniqueIdentifier ui);
}
