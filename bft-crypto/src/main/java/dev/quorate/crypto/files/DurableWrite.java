package dev.quorate.crypto.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Writes a whole file so that it survives a power failure, with its mode and its owner. Each constant is a kind of file. When
 * written by root, the last two kinds get {@linkplain PrivateFiles#giveToFolderOwner the directory's owner}.
 */
public enum DurableWrite {
    /** A file that only the user who writes it may read. One process writes it at a time. */
    OWN_SECRET,
    /** A file that only the directory's owner may read. One process writes it at a time. */
    FOLDER_SECRET,
    /**
     * A file that keeps the mode of the one it replaces, or else gets the default mode. Several processes may replace it at once.
     * A symbolic link stays, and its target is replaced.
     */
    FOLDER_FILE;

    /** A {@link #FOLDER_FILE} before it gets its name. The groups are that name, and the id of the process that writes it. */
    private static final Pattern ASIDE = Pattern.compile("(.+)\\.(\\d{1,18})\\.[-0-9a-f]{36}\\.partial");

    /** To a writer in another container this process looks dead, so each such writer may delete its file once. */
    private static final int ATTEMPTS = 100;

    /** Writes a new file; throws if it already exists. A crash may leave it incomplete. */
    public void create(Path file, byte[] bytes) throws IOException {
        write(file, bytes, Set.of());
        syncName(file);
    }

    /** Creates or replaces a file atomically: after a crash it has either the old content or {@code bytes}. */
    public void replace(Path name, byte[] bytes) throws IOException {
        Path file = this == FOLDER_FILE && Files.isSymbolicLink(name) ? PrivateFiles.targetOf(name) : name;
        if (this == FOLDER_FILE) {
            Scratch.ifPossible(() -> deleteAbandoned(file.toAbsolutePath().getParent()));
            String ending = "." + ProcessHandle.current().pid() + "." + UUID.randomUUID() + ".partial";
            for (int left = ATTEMPTS; ; left--) {
                try {
                    replace(file, bytes, ending);
                    break;
                } catch (NoSuchFileException e) {
                    if (left == 1) {
                        throw e;
                    }
                }
            }
        } else {
            replace(file, bytes, ".new"); // A fixed name lets the next write remove what a crash has left.
        }
        syncName(file);
    }

    private void replace(Path file, byte[] bytes, String ending) throws IOException {
        Path aside = file.resolveSibling(file.getFileName() + ending);
        Files.deleteIfExists(aside);
        try {
            write(aside, bytes, modeToKeep(file));
            Files.move(aside, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } finally {
            Files.deleteIfExists(aside);
        }
    }

    /** Atomically creates or replaces a file with a string, encoded in UTF-8. */
    public void replace(Path file, String text) throws IOException {
        replace(file, text.getBytes(StandardCharsets.UTF_8));
    }

    /** The name that a file of this name gets when {@link #replace} has written it. */
    static String finalName(String name) {
        Matcher aside = ASIDE.matcher(name);
        return aside.matches() ? aside.group(1) : name.replaceFirst("\\.new$", "");
    }

    private static void deleteAbandoned(Path folder) throws IOException {
        for (Path file : Scratch.list(folder)) {
            Matcher aside = ASIDE.matcher(file.getFileName().toString());
            if (aside.matches()
                    && ProcessHandle.of(Long.parseLong(aside.group(2))).isEmpty()) {
                Files.deleteIfExists(file);
            }
        }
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
                // No links: the directory's owner must not be able to have root change the mode of another file.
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
