package dev.quorate.sample.kv;

/** Thrown when bytes are not a valid encoding of an operation or result. */
public final class FormatException extends Exception {
    private static final long serialVersionUID = 1;

    public FormatException(String message) {
        super(message);
    }

    public FormatException(String message, Throwable cause) {
        super(message, cause);
    }
}
