package dev.quorate.core.storage.disk;

import java.io.IOException;

/** Thrown if a directory is already locked. */
public final class DiskInUseException extends IOException {
    private static final long serialVersionUID = 1;

    /** @param holder names the lock's holder, worded to start a sentence */
    public DiskInUseException(String holder) {
        super(holder);
    }
}
