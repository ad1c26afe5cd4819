package dev.quorate.core.storage.disk;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.quorate.crypto.files.HeldFile;
import dev.quorate.crypto.files.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A file of the machine's own file system. One thread may call {@link #saveIfDeleted} while another uses the file. */
final class ChannelFile implements DiskFile {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryDisk.class);

    private final Consumer<ChannelFile> onClose;
    private HeldFile held;
    private FileChannel channel;
    /** What this object has made of the file. A shorter one was emptied by another program, and its content is gone. */
    private long length;

    /** Takes over a channel that was just opened at that path. */
    ChannelFile(Path path, FileChannel channel, Consumer<ChannelFile> onClose) throws IOException {
        this.channel = channel;
        this.onClose = onClose;
        try {
            held = new HeldFile(path);
            length = channel.size();
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /** Opens an empty file that only its owner may read, in the place of any other. */
    static FileChannel create(Path path) throws IOException {
        return FileChannel.open(
                path, Set.of(CREATE, TRUNCATE_EXISTING, READ, WRITE), PrivateFiles.ownerOnly(path, "rw-------"));
    }

    /** Whether the path still leads to this file, and nobody has cut it short. */
    synchronized boolean isIntact() throws IOException {
        return held.isInPlace(length);
    }

    /** If the path no longer leads to this file, puts a durable copy there, and goes on with the copy. */
    synchronized void saveIfDeleted() throws IOException {
        requireLength();
        if (held.isInPlace()) {
            return;
        }
        Path path = held.path();
        Path aside = path.resolveSibling(path.getFileName() + Disk.NEXT);
        FileChannel copy = create(aside);
        try (FileChannel deleted = channel) {
            channel = copy;
            Channels.newInputStream(deleted.position(0)).transferTo(Channels.newOutputStream(copy));
        }
        sync();
        Files.move(aside, path, StandardCopyOption.ATOMIC_MOVE);
        PrivateFiles.syncDirectory(path.getParent());
        held = new HeldFile(path);
        LOG.warn(HeldFile.saved(path));
    }

    private void requireLength() throws IOException {
        if (channel.size() < length) {
            throw new NoSuchFileException(held.path().toString(), null, "it was emptied while it was open");
        }
    }

    @Override
    public synchronized long size() throws IOException {
        return channel.size();
    }

    @Override
    public synchronized int read(long position, ByteBuffer into) throws IOException {
        int total = 0;
        while (into.hasRemaining()) {
            int count = channel.read(into, position + total);
            if (count < 0) {
                break;
            }
            total += count;
        }
        return total;
    }

    @Override
    public synchronized void write(long position, ByteBuffer from) throws IOException {
        if (position + from.remaining() > length) {
            requireLength(); // This write would hide the loss.
            length = position + from.remaining();
        }
        long at = position;
        while (from.hasRemaining()) {
            at += channel.write(from, at);
        }
    }

    @Override
    public synchronized void truncate(long size) throws IOException {
        channel.truncate(size);
        length = Math.min(length, size);
    }

    @Override
    public synchronized void sync() throws IOException {
        // The length of a file that grew is synced too: only times and the like are not.
        channel.force(false);
    }

    @Override
    public synchronized void close() throws IOException {
        onClose.accept(this);
        channel.close();
    }
}
