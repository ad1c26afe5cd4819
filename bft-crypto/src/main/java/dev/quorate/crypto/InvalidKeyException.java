package dev.quorate.crypto;

/** Thrown when a key is invalid for its scheme, or must not be used. */
public final class InvalidKeyException extends Exception {
    private static final long serialVersionUID = 1;

    public InvalidKeyException(String message) {
        super(message);
    }
}
