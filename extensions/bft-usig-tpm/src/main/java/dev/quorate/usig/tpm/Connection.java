package dev.quorate.usig.tpm;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;

/** Carries commands to a TPM, one at a time. Connections are short, because swtpm serves only one at a time. */
interface Connection extends Closeable {
    /** Opens connections. */
    interface Factory {
        Connection open(Path device) throws IOException;
    }

    /** Sends a command. Returns the answer, which has a whole header and the length that the header states. */
    byte[] transmit(byte[] command) throws IOException;

    /**
     * True for swtpm's socket: no other program is connected, and sessions outlive their connection. On a device, other
     * programs run at the same time, and the kernel flushes the sessions of each when it ends, except those that it has saved.
     */
    boolean isExclusive();
}
