package dev.quorate.usig.tpm;

import dev.quorate.crypto.Digest;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.crypto.files.UserFiles;
import dev.quorate.usig.UsigStateException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A small file that is replaced atomically and synced. It holds a magic number (4 bytes), a version (1), the content, and the
 * SHA-256 of all that.
 *
 * @param remedy what to do if it is damaged, as a sentence
 */
record CheckedFile(String name, int magic, String remedy) {
    private static final int VERSION = 1;
    private static final int MAX_BYTES = 64 * 1024;

    interface Parser<T> {
        T parse(In content) throws IOException;
    }

    void write(Path directory, Out content) throws IOException {
        Out out = new Out().u32(magic).u8(VERSION).bytes(content.toArray());
        PrivateFiles.replace(directory.resolve(name), out.bytes(out.sha256()).toArray());
    }

    /** Empty if there is no such file. */
    <T> Optional<T> read(Path directory, Parser<T> parser) throws IOException {
        Path file = directory.resolve(name);
        if (!PrivateFiles.exists(file)) {
            return Optional.empty();
        }
        byte[] bytes = UserFiles.read(file, MAX_BYTES);
        try {
            In whole = new In(bytes, file.toString());
            byte[] checked = whole.bytes(bytes.length - Digest.LENGTH);
            whole.require(Digest.of(whole.rest()).equals(Digest.sha256(checked)), "its checksum is wrong");
            In in = new In(checked, file.toString());
            in.require(in.u32() == magic, "it is another kind of file");
            if (in.u8() != VERSION) {
                throw new UsigStateException(
                        UsigStateException.Reason.MISMATCH, file + " was written by a later version. Upgrade Quorate");
            }
            T parsed = parser.parse(in);
            in.end();
            return Optional.of(parsed);
        } catch (In.MalformedException | IllegalArgumentException e) {
            throw new UsigStateException(
                    UsigStateException.Reason.CORRUPT, file + " is damaged (" + e.getMessage() + "). " + remedy);
        }
    }

    void delete(Path directory) throws IOException {
        Files.deleteIfExists(directory.resolve(name));
        PrivateFiles.syncDirectory(directory);
    }
}
