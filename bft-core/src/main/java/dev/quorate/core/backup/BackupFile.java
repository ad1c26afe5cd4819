package dev.quorate.core.backup;

import dev.quorate.core.Backup;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.crypto.files.Scratch;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;

/**
 * A backup on its way to a file. It stays in a {@link Scratch} until it is complete, synced and verified, and only its owner may read it.
 * It never replaces a file. Closing it, or the end of the process, deletes what was not published. Not thread-safe.
 */
public final class BackupFile implements BackupTarget {
    private final Path target;
    private final Path temporary;
    private final FileChannel channel;
    private final Scratch scratch;

    /** Creates the temporary file beside {@code target}. Throws {@link FileAlreadyExistsException} if {@code target} exists. */
    public BackupFile(Path target) throws IOException {
        this.target = target;
        requireAbsent();
        Path directory = target.toAbsolutePath().getParent();
        if (!Files.isDirectory(directory)) {
            throw new NoSuchFileException(directory.toString(), null, "there is no such directory");
        }
        scratch = Scratch.in(directory, target.getFileName() + ".", ".partial").closedAtExit();
        temporary = scratch.path().resolve("data");
        try {
            channel = FileChannel.open(
                    temporary,
                    Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                    PrivateFiles.ownerOnly(target, "rw-------"));
        } catch (IOException e) {
            scratch.closeIfPossible();
            throw e;
        }
    }

    @Override
    public BackupWriter begin(BackupHead head) throws IOException {
        channel.truncate(0);
        return new BackupWriter(Channels.newOutputStream(channel), head);
    }

    /** After {@link BackupWriter#finish}: syncs the file, reads and verifies all of it, and gives it its name. */
    @Override
    public Backup publish(Trust trust) throws IOException {
        channel.force(true);
        channel.close();
        Backup backup = BackupReader.verify(temporary, trust);
        requireAbsent();
        Files.move(temporary, target);
        scratch.closeIfPossible();
        PrivateFiles.syncDirectory(target.toAbsolutePath().getParent());
        return backup;
    }

    private void requireAbsent() throws FileAlreadyExistsException {
        if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            throw new FileAlreadyExistsException(
                    target.toString(),
                    null,
                    "it already exists, and a backup never overwrites a file: choose another name");
        }
    }

    @Override
    public void close() throws IOException {
        try (scratch) {
            channel.close();
        }
    }
}
