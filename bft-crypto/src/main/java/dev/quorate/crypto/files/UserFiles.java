package dev.quorate.crypto.files;

import java.io.BufferedInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/**
 * Reads a file that a user names. It may be a pipe, a directory, or a wrong file of any size. Every exception names it.
 * {@link TextFiles} decodes the bytes.
 */
public final class UserFiles {
    /** The most that is read into memory at once. Decoding and parsing make several copies of it. */
    public static final int HEAP_SHARE_BYTES =
            (int) Math.min(Runtime.getRuntime().maxMemory() / 12, 1 << 30);

    private UserFiles() {}

    /** Thrown when a file is too large, or is not text. The message names the file and says what to do. */
    public static final class RefusedException extends IOException {
        private static final long serialVersionUID = 1;

        RefusedException(String message) {
            super(message);
        }
    }

    /** Opens a file or a pipe. */
    public static InputStream open(Path file) throws IOException {
        BasicFileAttributes kind = Files.readAttributes(file, BasicFileAttributes.class);
        if (kind.isDirectory()) {
            // A container engine creates one in the place of a mounted file that is missing.
            throw new FileSystemException(file.toString(), null, "it is a directory, but a file is needed");
        }
        // Without the buffer, either stream tries to seek, which a pipe refuses.
        return kind.isOther()
                ? new BufferedInputStream(new FileInputStream(file.toFile()))
                : Files.newInputStream(file);
    }

    /** Reads a whole file or pipe, unless it exceeds {@code maxBytes} or {@link #HEAP_SHARE_BYTES}. */
    public static byte[] read(Path file, int maxBytes) throws IOException {
        try (InputStream in = open(file)) {
            requireRoom(file.toString(), Files.size(file), maxBytes);
            return read(in, file.toString(), maxBytes);
        }
    }

    /** Reads the rest of a stream in the same way, and leaves it open. */
    public static byte[] read(InputStream in, String name, int maxBytes) throws IOException {
        byte[] bytes;
        try {
            bytes = in.readNBytes(Math.min(maxBytes, HEAP_SHARE_BYTES) + 1);
        } catch (IOException e) {
            throw new IOException("cannot read " + name + ": " + e.getMessage(), e);
        }
        requireRoom(name, bytes.length, maxBytes);
        return bytes;
    }

    private static void requireRoom(String name, long bytes, int maxBytes) throws RefusedException {
        if (bytes > maxBytes) {
            throw new RefusedException(name + " is too large: more than " + maxBytes + " bytes");
        } else if (bytes > HEAP_SHARE_BYTES) {
            throw new RefusedException(name + " is too large for this heap: more than " + HEAP_SHARE_BYTES
                    + " bytes. If it is the right file, raise Java's -Xmx to 13 times its size");
        }
    }
}
