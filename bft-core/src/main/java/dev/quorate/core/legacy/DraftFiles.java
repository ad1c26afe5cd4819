package dev.quorate.core.legacy;

import dev.quorate.core.storage.ReplicaStore;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.files.PrivateFiles;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/** The two files beside a USIG in which earlier releases kept the drafts of their last messages. Drafts are in the log now. */
public final class DraftFiles {
    /** Of a replica that has no files. */
    public static final DraftFiles NONE = new DraftFiles(List.of());

    private final List<Path> files;

    private DraftFiles(List<Path> files) {
        this.files = files;
    }

    public static DraftFiles in(Path usigDirectory) {
        return new DraftFiles(List.of(usigDirectory.resolve("drafts-0"), usigDirectory.resolve("drafts-1")));
    }

    /** Reads each file up to its end, or to the record at which a killed process left off. */
    public void forEach(Consumer<Bytes> drafts) throws IOException {
        for (Path file : files) {
            if (PrivateFiles.exists(file)) {
                try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
                    for (Optional<Bytes> draft = next(in); draft.isPresent(); draft = next(in)) {
                        drafts.accept(draft.get());
                    }
                }
            }
        }
    }

    /** A record is its length, its CRC-32C, and the draft. */
    private static Optional<Bytes> next(DataInputStream in) throws IOException {
        try {
            int length = in.readInt();
            int checksum = in.readInt();
            // Not the limit of the configuration: that may have been lowered since.
            if (length < 0 || length > ReplicaStore.MAX_RECORD_BYTES) {
                return Optional.empty();
            }
            byte[] bytes = in.readNBytes(length);
            CRC32C found = new CRC32C();
            found.update(bytes);
            return bytes.length == length && checksum == (int) found.getValue()
                    ? Optional.of(Bytes.wrap(bytes))
                    : Optional.empty();
        } catch (EOFException e) {
            return Optional.empty();
        }
    }

    /** To be called once the log has all messages that the USIG has certified. */
    public void delete() throws IOException {
        for (Path file : files) {
            Files.deleteIfExists(file);
        }
    }
}
