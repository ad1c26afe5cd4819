package dev.quorate.usig.software;

import dev.quorate.crypto.files.DirectoryLock;
import dev.quorate.crypto.files.HeldFile;
import dev.quorate.usig.UsigStateException;
import java.io.IOException;

/**
 * Notices that an open USIG has lost its state file, or the lock that keeps a second process out. Unlike a store, a USIG does not
 * save a deleted file again: that would leave a moved one behind as an outdated copy of the counter. Thread-safe.
 */
record StateWatch(HeldFile state, DirectoryLock lock) {
    void requirePresent() throws IOException {
        if (!state.isInPlace()) {
            throw UsigStateException.vanished(state.path());
        }
        lock.requireHeld();
    }
}
