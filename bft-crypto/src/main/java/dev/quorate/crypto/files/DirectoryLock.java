package dev.quorate.crypto.files;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Function;

/**
 * A lock on a directory. A directory that holds a replica's votes must have only one writer. Any thread may use the lock.
 *
 * <p>File locks work across processes, and are released with the process, however it ends. Within this process a system
 * property for each directory is checked first, and not only for a better message: on POSIX systems, closing any
 * channel to the file, even after a failed attempt, would release the holder's lock. A static field would not do: two
 * applications in one server each have their own copy of this class.
 */
public final class DirectoryLock implements Closeable {
    /** What the name of a directory's property starts with; the path of the locked file follows. */
    private static final String HELD = "dev.quorate.lock:";

    private final HeldFile file;
    private final FileChannel channel;

    private DirectoryLock(HeldFile file, FileChannel channel) {
        this.file = file;
        this.channel = channel;
    }

    /**
     * Locks an existing directory.
     *
     * @param name the name of the lock file, which is created if missing and never deleted
     * @param inUse creates the exception for a lock that is already held; its argument names the holder, worded to
     *     start a sentence
     * @throws IOException if the lock is already held, or the file cannot be created
     */
    public static DirectoryLock take(Path directory, String name, Function<String, ? extends IOException> inUse)
            throws IOException {
        return take(directory, name, false, inUse);
    }

    /** Takes a read lock, which other processes may share. The lock file has to exist. Writes nothing. */
    public static DirectoryLock takeToRead(Path directory, String name, Function<String, ? extends IOException> inUse)
            throws IOException {
        return take(directory, name, true, inUse);
    }

    private static DirectoryLock take(
            Path directory, String name, boolean toRead, Function<String, ? extends IOException> inUse)
            throws IOException {
        Path file = directory.toRealPath().resolve(name);
        if (System.getProperties().putIfAbsent(HELD + file, "held") != null) {
            throw inUse.apply("this process");
        }
        try {
            return lock(file, toRead, inUse);
        } catch (IOException | RuntimeException e) {
            System.clearProperty(HELD + file);
            throw e;
        }
    }

    /** The channel holds the lock, and gives it up when it is closed. */
    @SuppressWarnings("resource")
    private static DirectoryLock lock(Path file, boolean toRead, Function<String, ? extends IOException> inUse)
            throws IOException {
        FileChannel channel = toRead
                ? FileChannel.open(file, StandardOpenOption.READ)
                : FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (channel.tryLock(0, Long.MAX_VALUE, toRead) == null) {
                throw inUse.apply("another process");
            }
            return new DirectoryLock(new HeldFile(file), channel);
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    /** Throws a {@link java.nio.file.NoSuchFileException} if the lock file is gone, or the whole directory. */
    public void requireHeld() throws IOException {
        file.requireInPlace("Without this lock, a second process could use the directory");
    }

    /** Releases the lock. Further calls do nothing. */
    @Override
    public void close() throws IOException {
        if (channel.isOpen()) {
            channel.close();
            System.clearProperty(HELD + file.path());
        }
    }
}
