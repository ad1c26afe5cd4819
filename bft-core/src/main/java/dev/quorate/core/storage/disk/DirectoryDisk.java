package dev.quorate.core.storage.disk;

import dev.quorate.crypto.files.DirectoryLock;
import dev.quorate.crypto.files.PrivateFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** A directory on the local file system. Only the owner can read the files it creates. Thread-safe. */
public final class DirectoryDisk implements Disk {
    private static final Path LINUX_BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    private final Path directory;

    /** Null unless this object holds the lock. */
    private volatile DirectoryLock lock;
    /** The files that {@link #open} has returned, by name, until they are closed. */
    private final Map<String, ChannelFile> inUse = new ConcurrentHashMap<>();

    /** @param directory need not exist */
    public DirectoryDisk(Path directory) {
        this.directory = directory.toAbsolutePath();
    }

    /** Returns the directory, as an absolute path. */
    public Path directory() {
        return directory;
    }

    @Override
    public List<String> list() throws IOException {
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                if (isFile(file)) {
                    names.add(file.getFileName().toString());
                }
            }
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        Collections.sort(names);
        return List.copyOf(names);
    }

    /** Throws if nobody can tell: a log whose files are taken for missing would be begun anew. */
    private static boolean isFile(Path file) throws IOException {
        try {
            return Files.readAttributes(file, BasicFileAttributes.class).isRegularFile();
        } catch (NoSuchFileException e) {
            return false; // It has been deleted since.
        }
    }

    @Override
    public DiskFile open(String name) throws IOException {
        Path path = directory.resolve(name);
        ChannelFile file = new ChannelFile(
                path,
                FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE),
                closed -> inUse.remove(name, closed));
        inUse.put(name, file);
        return file;
    }

    @Override
    public DiskFile openToRead(String name) throws IOException {
        Path path = directory.resolve(name);
        return new ChannelFile(path, FileChannel.open(path, StandardOpenOption.READ), closed -> {});
    }

    @Override
    public DiskFile create(String name) throws IOException {
        if (lock == null) {
            PrivateFiles.createDirectory(directory);
        }
        Path path = directory.resolve(name);
        return new ChannelFile(path, ChannelFile.create(path), closed -> {});
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Files.move(
                directory.resolve(from),
                directory.resolve(to),
                StandardCopyOption.ATOMIC_MOVE,
                StandardCopyOption.REPLACE_EXISTING);
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(directory.resolve(name));
    }

    @Override
    public void syncNames() throws IOException {
        PrivateFiles.syncDirectory(directory);
    }

    @Override
    public Closeable lock(String name) throws IOException {
        PrivateFiles.createDirectory(directory);
        DirectoryLock held = DirectoryLock.take(directory, name, DiskInUseException::new);
        lock = held;
        return () -> {
            lock = null;
            held.close();
        };
    }

    /** An open file is saved under its name again, provided that the directory is still the one that was locked. */
    @Override
    public void requirePresent(String name) throws IOException {
        ChannelFile file = inUse.get(name);
        if (file != null && file.isIntact()) {
            return; // The usual case after a sync. So the directory is the same, too.
        }
        DirectoryLock held = lock;
        // A job that deletes by age takes the lock, too. Open files are saved all the same, if this is still their
        // directory.
        if (held != null && (file == null || !hasIntactFile())) {
            held.requireHeld();
        }
        if (file == null) {
            directory.getFileSystem().provider().checkAccess(directory.resolve(name));
        } else {
            file.saveIfDeleted();
        }
    }

    private boolean hasIntactFile() throws IOException {
        for (ChannelFile file : inUse.values()) {
            if (file.isIntact()) {
                return true;
            }
        }
        return false;
    }

    /** Every user of the directory leaves the lock file behind, so a directory without that file is not in use. */
    @Override
    public Closeable lockToRead(String name) throws IOException {
        return PrivateFiles.exists(directory.resolve(name))
                ? DirectoryLock.takeToRead(directory, name, DiskInUseException::new)
                : () -> {};
    }

    @Override
    public String mountId() {
        return Mounts.id(directory);
    }

    @Override
    public String bootId() {
        try {
            return Files.readString(LINUX_BOOT_ID).strip();
        } catch (IOException e) {
            return ""; // Another system: then no restart of the process can be told from one of the machine.
        }
    }

    @Override
    public void fillRandom(byte[] bytes) {
        new SecureRandom().nextBytes(bytes);
    }

    @Override
    public String toString() {
        return directory.toString();
    }
}
