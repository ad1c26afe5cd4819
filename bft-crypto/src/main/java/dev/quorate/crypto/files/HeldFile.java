package dev.quorate.crypto.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;

/**
 * Tells whether a path still leads to a file that this process holds open. Writes, syncs and locks all succeed on a file that was
 * deleted, moved or replaced, but no later process sees them. Immutable.
 */
public final class HeldFile {
    private final Path path;
    /** The device and inode, which no other file gets while this one is open. Null on Windows, which protects open files. */
    private final Object key;

    /** Call this just after opening the file. */
    public HeldFile(Path path) throws IOException {
        this.path = path;
        this.key = Files.readAttributes(path, BasicFileAttributes.class).fileKey();
    }

    public Path path() {
        return path;
    }

    public boolean isInPlace() throws IOException {
        return isInPlace(0);
    }

    /** Whether it is in place, and has at least that length. */
    public boolean isInPlace(long length) throws IOException {
        try {
            BasicFileAttributes found = Files.readAttributes(path, BasicFileAttributes.class);
            return Objects.equals(key, found.fileKey()) && found.size() >= length;
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /** Throws a {@link NoSuchFileException} unless the file is in place. Its message ends with {@code remedy}. */
    public void requireInPlace(String remedy) throws IOException {
        if (!isInPlace()) {
            throw new NoSuchFileException(
                    path.toString(), null, "it was deleted, moved or replaced while it was open. " + remedy);
        }
    }

    /** The warning for a file whose content could be saved. */
    public static String saved(Path path) {
        return path
                + " was deleted or replaced while the replica used it. The replica has saved its content again, so nothing"
                + " is lost. Find the job that did this, such as a log clean-up, and keep it out of the store";
    }
}
