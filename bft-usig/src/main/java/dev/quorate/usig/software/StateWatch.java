package dev.quorate.usig.software;

import dev.quorate.usig.UsigStateException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;

/** Notices that the state file of an open USIG is no longer in its directory. Writes to an unlinked file succeed, and are lost. */
final class StateWatch {
    private final Path file;
    private final Object key;

    StateWatch(Path file) throws IOException {
        this.file = file;
        this.key = keyOf(file);
    }

    /** Thread-safe. */
    void requirePresent() throws IOException {
        try {
            if (Objects.equals(key, keyOf(file))) {
                return;
            }
        } catch (NoSuchFileException e) {
            // Reported below.
        }
        throw UsigStateException.vanished(file);
    }

    private static Object keyOf(Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    }
}
