package dev.quorate.sample.kv;

import org.jspecify.annotations.Nullable;

/** Thrown when the store refuses an operation or returns an invalid result. The message is not meant to be parsed. */
public final class KvException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public KvException(String message) {
        super(message);
    }

    public KvException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
