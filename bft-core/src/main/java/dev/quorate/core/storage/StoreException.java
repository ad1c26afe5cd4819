package dev.quorate.core.storage;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Thrown if a store cannot be opened or used. The message says what to do about it. */
public final class StoreException extends IOException {
    private static final long serialVersionUID = 1;

    /** The kind of failure. */
    public enum Reason {
        /** The store is already open, in this process or another. */
        IN_USE,
        /** The store belongs to another cluster or replica. */
        FOREIGN,
        /** The store was written by a later release. */
        UNKNOWN_VERSION,
        /** The disk failed or is full. The store refuses further work. */
        FAILED,
        /** Binding records were lost: {@link ReplicaStore#startOver} must be called first. */
        LOST,
        CLOSED,
        /** The files of a {@link StateEngine} are corrupt. The replica repairs its state from its peers. */
        DAMAGED
    }

    private final Reason reason;

    public StoreException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    public StoreException(Reason reason, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
