package dev.quorate.crypto;

import org.jspecify.annotations.Nullable;

/** Thrown when an {@linkplain ExternalKey external key}'s signer fails, misses its deadline, or returns an invalid signature. */
public final class SignerException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /**
     * Names the key by its reference.
     *
     * @since 3.0
     */
    public SignerException(String reference, String problem, @Nullable Throwable cause) {
        super("the external key " + reference + " cannot sign: " + problem, cause);
    }
}
