package dev.quorate.sample.kv;

import org.jspecify.annotations.Nullable;

/** Thrown when bytes are not a valid encoding of an operation or result. */
public final class FormatException extends Exception {
    private static final long serialVersionUID = 1;

    public FormatException(String message) {
        super(message);
    }

    public FormatException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
