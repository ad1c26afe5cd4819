package dev.quorate.core.backup;

import dev.quorate.core.ConfigException;
import dev.quorate.core.InvalidBackupException;
import dev.quorate.core.message.Message;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Verifies the frames that follow the state in backups. Correct stores hold the same batches, so a frame that several files have is
 * verified and held once, and all files share one budget. Not thread-safe.
 */
public final class Tails {
    /** What the objects around a short frame take, as a number of bytes of a long one. */
    private static final int FRAME_OVERHEAD = 256;
    /** A tail stays on the heap, where it takes about three times its length. */
    private static final int HEAP_SHARE = 4;

    private final Path usig;
    /** The valid frames, by the fingerprint of the configuration in which they are valid. */
    private final Map<Digest, Map<Bytes, Verified<? extends Message>>> known = new HashMap<>();

    /** How many more bytes it takes. A faulty replica can sign any number of valid frames. */
    private long room;

    public Tails(Trust trust) {
        this(trust, Runtime.getRuntime().maxMemory());
    }

    Tails(Trust trust, long heapBytes) {
        usig = trust.usig();
        room = heapBytes / HEAP_SHARE;
    }

    /** Where the frames of one file come from. */
    @FunctionalInterface
    interface Frames {
        /** Empty after the last one. */
        Optional<Bytes> next() throws IOException;
    }

    /** Reads the tail of one file. Throws {@link InvalidBackupException} for a frame that no replica would accept. */
    Tail read(BackupHead head, Frames frames) throws IOException {
        Map<Bytes, Verified<? extends Message>> valid =
                known.computeIfAbsent(head.config().fingerprint(), key -> new HashMap<>());
        Tail tail = new Tail(head.config(), usig);
        tail.add(head.certificate());
        for (Optional<Bytes> frame = frames.next(); frame.isPresent(); frame = frames.next()) {
            Verified<? extends Message> message = valid.get(frame.get());
            if (message == null) {
                message = validate(tail, frame.get());
                valid.put(frame.get(), message);
            }
            tail.add(message);
        }
        return tail;
    }

    private Verified<? extends Message> validate(Tail tail, Bytes frame) throws IOException {
        room -= frame.length() + FRAME_OVERHEAD;
        if (room < 0) {
            throw new InvalidBackupException(
                    "the backup's tail does not fit into the heap: raise Java's -Xmx to that of a replica."
                            + " If that is not enough, distrust the file");
        }
        Validation validation;
        try {
            validation = tail.validate(frame);
        } catch (ConfigException e) {
            // The file has named the USIG, and the message may quote its settings.
            throw new InvalidBackupException("cannot verify the messages after the backup's checkpoint: "
                    + e.getMessage().replaceAll("[^ -~]", "?"));
        }
        if (validation instanceof Validation.Rejected rejected) {
            throw new InvalidBackupException(
                    "a message after the backup's checkpoint is not valid: " + rejected.reason());
        }
        return ((Validation.Accepted) validation).message();
    }
}
