package dev.quorate.objects.journal.store;

import dev.quorate.crypto.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Reads exports for a replay. {@code bft-operator} provides this through {@link java.util.ServiceLoader}, because it needs a JSON parser. */
public interface ExportFormat {
    /** Consecutive entries of one export. */
    interface Cursor extends Closeable {
        /** Returns the number after the file's last entry. */
        long end();

        /** Returns the epoch of the file's last head. No entry is from a later one. */
        long epoch();

        /** Skips to an entry after the last one read. Throws an exception that names a remedy if the file lacks its content. */
        StoredEntry read(long number) throws IOException;
    }

    /** Checks that the whole file is an unbroken export of this cluster, but verifies no signature. */
    Cursor open(Path file, Bytes clusterId, Consumer<String> progress) throws IOException;
}
