package dev.quorate.crypto.files;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A temporary directory that only its user may enter. Closing it deletes it. If its process dies first, the next scratch with the
 * same parent, suffix and user deletes it. Thread-safe.
 *
 * <p>The process holds a lock on a marker in the directory. The marker is named after the directory, so a directory that somebody
 * has renamed or copied is no longer a scratch.
 */
public final class Scratch implements Closeable {
    /** Five digits leave room for a socket's path. A name that is taken adds a digit. */
    private static final long FIRST_NUMBER = 10_000;

    private static final long LAST_NUMBER = Long.MAX_VALUE / 10;

    private final Path path;
    private final Closeable lock;
    private final Thread atExit = new Thread(this::closeIfPossible, "quorate-scratch");
    private boolean isReleased;

    /** Looks at the scratch of a dead process before it is deleted. */
    @FunctionalInterface
    interface Heir {
        void inherit(Path abandoned) throws IOException;
    }

    private Scratch(Path path, Closeable lock) {
        this.path = path;
        this.lock = lock;
    }

    /** Creates a scratch in {@code java.io.tmpdir}. */
    public static Scratch temporary(String prefix) throws IOException {
        return in(Path.of(System.getProperty("java.io.tmpdir")), prefix, "");
    }

    /** Creates a scratch whose name has a number between the prefix and the suffix. */
    public static Scratch in(Path parent, String prefix, String suffix) throws IOException {
        return in(parent, prefix, suffix, abandoned -> {});
    }

    /** Creates a scratch, and shows each abandoned one to {@code heir}. */
    static Scratch in(Path parent, String prefix, String suffix, Heir heir) throws IOException {
        for (long least = FIRST_NUMBER; ; least *= 10) {
            Path path = parent.resolve(prefix + ThreadLocalRandom.current().nextLong(least, 10 * least) + suffix);
            try {
                Files.createDirectory(path, PrivateFiles.ownerOnly(path, "rwx------"));
                Scratch made = new Scratch(path, lock(path));
                ifPossible(() -> made.sweep(parent, prefix, suffix, heir));
                return made;
            } catch (FileAlreadyExistsException | NoSuchFileException e) {
                // The name is taken, or another process has swept the directory before it was locked.
                if (least > LAST_NUMBER / 10 || !Files.isDirectory(parent)) {
                    throw e;
                }
            }
        }
    }

    private static Closeable lock(Path path) throws IOException {
        Closeable lock;
        try {
            lock = DirectoryLock.take(path, name(marker(path)), holder -> new NoSuchFileException(path.toString()));
        } catch (NoSuchFileException e) {
            throw e;
        } catch (IOException e) {
            Files.deleteIfExists(marker(path));
            return () -> {}; // A file system without locks is good enough for a backup. Nothing is swept there.
        }
        if (!Files.exists(marker(path))) {
            lock.close();
            throw new NoSuchFileException(path.toString());
        }
        return lock;
    }

    private void sweep(Path parent, String prefix, String suffix, Heir heir) throws IOException {
        if (!Files.exists(marker(path))) {
            return;
        }
        String ending = "\\d{5,}" + Pattern.quote(suffix);
        Pattern names = Pattern.compile(".*" + ending);
        for (Path other : list(parent)) {
            ifPossible(() -> {
                if (!names.matcher(name(other)).matches() || !isOfSameUser(other)) {
                    return;
                }
                if (Files.isRegularFile(marker(other), NOFOLLOW_LINKS)) {
                    try (Closeable held = DirectoryLock.takeToRead(other, name(marker(other)), IOException::new)) {
                        heir.inherit(other);
                        delete(other, held);
                    }
                } else if (name(other).matches(Pattern.quote(prefix) + ending)) {
                    Files.delete(other); // Only if it is empty: its process died before it made the marker.
                }
            });
        }
    }

    private boolean isOfSameUser(Path other) throws IOException {
        return Files.isDirectory(other, NOFOLLOW_LINKS)
                && Files.getOwner(other, NOFOLLOW_LINKS).equals(Files.getOwner(path));
    }

    public Path path() {
        return path;
    }

    /** Also deletes the directory at Ctrl-C and SIGTERM, while other threads may still use it. Returns this. */
    public Scratch closedAtExit() {
        unlessExiting(() -> Runtime.getRuntime().addShutdownHook(atExit));
        return this;
    }

    /** Leaves the directory to the user: nothing deletes it any more. */
    public synchronized void keep() throws IOException {
        isReleased = true;
        try (lock) {
            Files.deleteIfExists(marker(path));
        }
    }

    @Override
    public synchronized void close() throws IOException {
        try (lock) {
            if (!isReleased && Files.exists(path)) {
                delete(path, lock);
            }
        } finally {
            isReleased = true;
            unlessExiting(() -> Runtime.getRuntime().removeShutdownHook(atExit));
        }
    }

    /** Closes it, and leaves what cannot be deleted now to the next scratch. */
    public void closeIfPossible() {
        ifPossible(this);
    }

    /** The marker goes last, so that an interrupted deletion is resumed. */
    private static void delete(Path path, Closeable lock) throws IOException {
        for (Path file : list(path)) {
            if (!file.equals(marker(path))) {
                deleteTree(file);
            }
        }
        Files.deleteIfExists(marker(path));
        lock.close(); // NFS keeps a deleted file in its directory while it is open.
        deleteTree(path);
    }

    /** Deletes a file, or a directory with its contents, if it exists. Follows no links. */
    public static void deleteTree(Path path) throws IOException {
        if (Files.isDirectory(path, NOFOLLOW_LINKS)) {
            for (Path child : list(path)) {
                deleteTree(child);
            }
        }
        Files.deleteIfExists(path);
    }

    /** The entries of a directory; none if it is gone. */
    static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private static Path marker(Path directory) {
        return directory.resolve("." + name(directory) + ".quorate");
    }

    private static String name(Path file) {
        return file.getFileName().toString();
    }

    static void ifPossible(Closeable cleanUp) {
        try {
            cleanUp.close();
        } catch (IOException | InvalidPathException e) {
            // It is in use, may not be deleted, or has a name outside the locale. No command should fail for that.
        }
    }

    private static void unlessExiting(Runnable changeOfHooks) {
        try {
            changeOfHooks.run();
        } catch (IllegalStateException e) {
            // The process is ending, and its hooks run already.
        }
    }
}
