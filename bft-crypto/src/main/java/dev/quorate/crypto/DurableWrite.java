package dev.quorate.crypto;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Set;
import java.util.UUID;

/**
 * Writes a whole file so that it survives a loss of power, with its mode and its owner. Each constant is a kind of file.
 * Where root writes, the last two kinds get {@linkplain PrivateFiles#giveToFolderOwner the folder's owner}.
 */
public enum DurableWrite {
    /** Only the user who writes it may read it. One process writes it at a time. */
    OWN_SECRET,
    /** Only the folder's owner may read it. One process writes it at a time. */
    FOLDER_SECRET,
    /** It keeps the mode of the file that it replaces, or gets the usual one. Several processes may replace it at once. */
    FOLDER_FILE;

    /** Writes a new file; throws if there is one already. A crash may leave a part of it. */
    public void create(Path file, byte[] bytes) throws IOException {
        write(file, bytes, Set.of());
        syncName(file);
    }

    /** Makes or replaces a file atomically: after a crash it has either the old content or {@code bytes}. */
    public void replace(Path file, byte[] bytes) throws IOException {
        // A fixed name, where possible, lets the next write remove what a crash has left.
        String ending = this == FOLDER_FILE ? "." + UUID.randomUUID() : ".new";
        Path aside = file.resolveSibling(file.getFileName() + ending);
        Files.deleteIfExists(aside);
        try {
            write(aside, bytes, modeToKeep(file));
            Files.move(aside, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } finally {
            Files.deleteIfExists(aside);
        }
        syncName(file);
    }

    /** Makes or replaces a file atomically with a text, in UTF-8. */
    public void replace(Path file, String text) throws IOException {
        replace(file, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Empty if there is none. */
    private Set<PosixFilePermission> modeToKeep(Path file) throws IOException {
        boolean isKept = this == FOLDER_FILE && PrivateFiles.hasPermissions(file) && PrivateFiles.exists(file);
        return isKept ? Files.getPosixFilePermissions(file) : Set.of();
    }

    private void write(Path file, byte[] bytes, Set<PosixFilePermission> mode) throws IOException {
        FileAttribute<?>[] attributes = this == FOLDER_FILE && mode.isEmpty()
                ? new FileAttribute<?>[0]
                : PrivateFiles.ownerOnly(file, "rw-------");
        try (FileChannel channel =
                FileChannel.open(file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), attributes)) {
            ByteBuffer from = ByteBuffer.wrap(bytes);
            while (from.hasRemaining()) {
                channel.write(from);
            }
            if (!mode.isEmpty()) {
                // No links: the folder's owner must not be able to have root change the mode of another file.
                Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                        .setPermissions(mode);
            }
            if (this != OWN_SECRET) {
                PrivateFiles.giveToFolderOwner(file);
            }
            channel.force(true);
        }
    }

    private static void syncName(Path file) throws IOException {
        PrivateFiles.syncDirectory(file.toAbsolutePath().getParent());
    }
}
