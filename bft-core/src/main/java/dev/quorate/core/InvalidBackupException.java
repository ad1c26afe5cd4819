package dev.quorate.core;

import java.io.IOException;

/** A {@link Backup} was refused: it is cut short, damaged or forged, or the checker's configuration cannot prove it. */
public final class InvalidBackupException extends IOException {

    private static final long serialVersionUID = 1;

    /** @param message the cause, without text from the file */
    public InvalidBackupException(String message) {
        super(message);
    }
}
