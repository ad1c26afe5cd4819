package dev.quorate.core;

import java.io.IOException;

/** Thrown if a {@link Backup} is truncated, damaged or forged, or cannot be proven from the verifier's configuration. */
public final class InvalidBackupException extends IOException {

    private static final long serialVersionUID = 1;

    /** @param message the cause, without text from the file */
    public InvalidBackupException(String message) {
        super(message);
    }
}
