package dev.quorate.core.map;

/** An assertion of the library that stops the replica. One of the service only fails its call. */
public final class UncontainedError extends AssertionError {
    private static final long serialVersionUID = 1;

    public UncontainedError(String message) {
        super(message);
    }

    public UncontainedError(String message, Throwable cause) {
        super(message, cause);
    }
}
