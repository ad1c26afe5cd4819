package dev.quorate.crypto.files;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Files and directories that survive a power failure, and that only their owner may read.
 */
public final class PrivateFiles {
    private static final Integer ROOT = 0;
    private static final int WRITABLE_BY_OTHERS = 0b000_010_010;
    private static final int STICKY = 0b1_000_000_000;

    private PrivateFiles() {}

    /** A path as one writes it in a shell. */
    public static String quote(Path path) {
        String text = path.toString().startsWith("-") ? "./" + path : path.toString();
        return text.matches("[A-Za-z0-9_./:@%+-][A-Za-z0-9_./:@%+=~-]*")
                ? text
                : "'" + text.replace("'", "'\\''") + "'";
    }

    /**
     * Returns whether a file or a directory exists. Unlike {@link Files#exists}, it throws if the answer is unknown, after a disk
     * error or without permission to look: a file mistaken for missing might be recreated.
     */
    public static boolean exists(Path path) throws IOException {
        try {
            Files.readAttributes(path, BasicFileAttributes.class);
            return true;
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /** Returns the entries of a directory, sorted by name. For internal use only. */
    public static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }

    /**
     * Replaces the content of {@code file} atomically: after a crash it has either the old content or {@code bytes}.
     */
    public static void replace(Path file, byte[] bytes) throws IOException {
        DurableWrite.OWN_SECRET.replace(file, bytes);
    }

    /** Syncs a file that was written without {@link DurableWrite}, and its directory entry. */
    public static void sync(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
        syncDirectory(file.toAbsolutePath().getParent());
    }

    /** Creates a directory and its parents, unless they exist. */
    public static void createDirectory(Path directory) throws IOException {
        createDirectory(directory, ownerOnly(directory, "rwx------"));
    }

    static void createDirectory(Path directory, FileAttribute<?>[] attributes) throws IOException {
        if (!exists(directory)) {
            Path parent = directory.toAbsolutePath().getParent();
            createDirectory(parent, attributes);
            Files.createDirectories(directory, attributes);
            syncDirectory(parent);
        }
    }

    /**
     * Syncs a directory, so that its new, changed and deleted entries survive a power failure. Windows neither needs nor allows
     * this.
     */
    public static void syncDirectory(Path directory) throws IOException {
        if (!hasPermissions(directory)) {
            return;
        }
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        } catch (FileSystemException e) {
            throw e;
        } catch (IOException e) {
            // Some network and shared file systems answer "Invalid argument". The text depends on the locale.
            throw new IOException(
                    "syncing the directory " + directory + " failed (" + e.getMessage()
                            + "). If that happens every time,"
                            + " its file system does not support it, and is unsuitable: use one like ext4 or XFS",
                    e);
        }
    }

    /**
     * Transfers a file or directory tree that root has created to the owner of its parent directory. The program that runs there
     * could not read it otherwise. Does nothing for other users' files, or if there is no such file.
     */
    public static void giveToFolderOwner(Path made) throws IOException {
        if (!hasPermissions(made) || !exists(made)) {
            return;
        }
        Map<String, Object> folder = Files.readAttributes(made.toAbsolutePath().getParent(), "unix:uid,gid");
        if (!folder.get("uid").equals(ROOT)) {
            give(made, folder);
        }
    }

    /** Contents first, and no links: the directory's owner must not be able to swap in another of root's files. */
    private static void give(Path path, Map<String, Object> owner) throws IOException {
        if (path.endsWith("lost+found")) {
            return; // It belongs to the file system, and only root may list it.
        }
        if (Files.isDirectory(path, NOFOLLOW_LINKS)) {
            for (Path file : list(path)) {
                give(file, owner);
            }
        }
        Map<String, Object> own = Files.readAttributes(path, "unix:uid,nlink,isDirectory", NOFOLLOW_LINKS);
        // The owner of a symbolic link has no rights by that, and only root could change it.
        if (own.get("uid").equals(ROOT)
                && !Files.isSymbolicLink(path)
                && (own.get("nlink").equals(1) || own.get("isDirectory").equals(true))) {
            Files.setAttribute(path, "unix:gid", owner.get("gid"), NOFOLLOW_LINKS);
            Files.setAttribute(path, "unix:uid", owner.get("uid"), NOFOLLOW_LINKS);
        }
    }

    /** Returns the file to which a symbolic link leads. Throws if another user could direct a write through that link. */
    static Path targetOf(Path link) throws IOException {
        var _ = exists(link); // Throws if links form a loop.
        return hasPermissions(link) ? follow(link.toAbsolutePath(), true, ownUid(), link) : link.toRealPath();
    }

    private static Path follow(Path path, boolean isLast, Object self, Path link) throws IOException {
        if (path.getParent() == null) {
            return path;
        }
        Path step = follow(path.getParent(), false, self, link)
                .resolve(path.getFileName())
                .normalize();
        if (isLast && !Files.isSymbolicLink(step)) {
            return step; // Renaming a file to this name follows no link.
        }
        Map<String, Object> own = Files.readAttributes(step, "unix:uid,mode,isSymbolicLink", NOFOLLOW_LINKS);
        boolean isLink = own.get("isSymbolicLink").equals(true);
        boolean isForeign = !own.get("uid").equals(ROOT) && !own.get("uid").equals(self);
        // Whoever may change a directory could rename root's links in it, or swap its entries after this check.
        int mode = (int) own.get("mode");
        boolean isOpen = (mode & WRITABLE_BY_OTHERS) != 0 && (mode & STICKY) == 0;
        if (isLink ? isForeign : self.equals(ROOT) && (isForeign || isOpen)) {
            throw new IOException(
                    link + " is a symbolic link, and is not followed because " + step
                            + " belongs to another user, or others may write to it. Run this as that user, or replace the link with a copy of its target");
        }
        return isLink ? follow(step.resolveSibling(Files.readSymbolicLink(step)), isLast, self, link) : step;
    }

    /** The module java.base tells only the user's name, which a container may lack. */
    private static Object ownUid() throws IOException {
        Path probe = Files.createTempFile("quorate-uid", "");
        try {
            return Files.getAttribute(probe, "unix:uid", NOFOLLOW_LINKS);
        } finally {
            Files.deleteIfExists(probe);
        }
    }

    /**
     * Creates a directory to replace {@code model}, unless it exists. It grants other users no more access than the model does
     * and, if root creates it, gets the model's owner.
     */
    public static void createFolderLike(Path folder, Path model) throws IOException {
        if (exists(folder)) {
            return;
        }
        Path parent = Files.createDirectories(folder.toAbsolutePath().getParent());
        if (hasPermissions(folder)) {
            String ofOthers = PosixFilePermissions.toString(Files.getPosixFilePermissions(model))
                    .substring(3);
            Files.createDirectories(folder, ownerOnly(folder, "rwx" + ofOthers));
            give(folder, Files.readAttributes(model, "unix:uid,gid"));
        } else {
            Files.createDirectories(folder);
        }
        syncDirectory(parent);
    }

    /**
     * Returns the attributes that set a file's or directory's permissions on creation; empty if the file system has no
     * permissions.
     */
    public static FileAttribute<?>[] ownerOnly(Path path, String permissions) {
        return hasPermissions(path)
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }

    /** Whether it is a POSIX system. Asking the mounted volume instead would fail in a chroot, which does not list it. */
    static boolean hasPermissions(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /** Returns a human-readable description of the error: the message of many exceptions is only a file name. */
    public static String explain(IOException e) {
        if (e instanceof AccessDeniedException denied) {
            return "access to " + denied.getFile() + " was denied to user " + System.getProperty("user.name")
                    + ": check its owner and permissions, and those of its parent directories";
        }
        if (e instanceof NoSuchFileException missing && missing.getReason() == null) {
            return missing.getFile() + ": no such file or directory";
        }
        if (e instanceof FileSystemException file && file.getReason() == null) {
            return e.getClass().getSimpleName().replace("Exception", "") + ": " + file.getFile();
        }
        return e.getMessage() == null ? e.toString() : e.getMessage();
    }
}
