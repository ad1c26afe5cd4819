package dev.quorate.usig.tpm;

import dev.quorate.crypto.Bytes;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigStateException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * What a USIG's directory knows about its objects in the TPM. It holds no secret.
 *
 * @param keyHandle the persistent handle of the key
 * @param firstValue the counter's value when it was defined, from which writes are counted
 * @param isReady false while the objects are being made. The state is written first, so that a crash leaks none of them
 */
record State(TpmIdentity identity, int keyHandle, long firstValue, boolean isReady) {
    /** The magic number is "QTPS". */
    static final CheckedFile FILE = new CheckedFile(
            "tpm-state",
            0x51545053,
            "Restore this file from any backup, and start the replica again. Without a backup, replace the replica with"
                    + " a new card: see docs/operate/tpm-maintenance.md");

    Layout layout() {
        return identity.layout();
    }

    void write(Path directory) throws IOException {
        write(FILE, directory);
    }

    /** Keeps this state beside the one that replaces it. */
    void setAside(Path directory) throws IOException {
        write(new CheckedFile(FILE.name() + ".earlier", FILE.magic(), FILE.remedy()), directory);
    }

    private void write(CheckedFile file, Path directory) throws IOException {
        file.write(
                directory,
                new Out()
                        .sized(identity.encode().encode().toArray())
                        .u32(keyHandle)
                        .u64(firstValue)
                        .u8(isReady ? 1 : 0));
    }

    static Optional<State> read(Path directory) throws IOException {
        return FILE.read(
                directory,
                in -> new State(
                        TpmIdentity.of(UsigIdentity.decode(Bytes.wrap(in.sized()))), in.u32(), in.u64(), in.u8() == 1));
    }

    /** The state of a USIG that has been made completely. */
    static State require(Path directory) throws IOException {
        return read(directory)
                .filter(State::isReady)
                .orElseThrow(() -> new UsigStateException(
                        UsigStateException.Reason.NOT_INITIALISED,
                        "there is no USIG 'tpm' in " + directory + ". Create one on this machine with 'kv card' or"
                                + " 'kv keys usig', or repeat that command if it was interrupted"));
    }
}
