package dev.quorate.core.backup;

import dev.quorate.core.ConfigException;
import dev.quorate.core.InvalidBackupException;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.util.Optional;

/** Verifies the frames that follow the state in a backup. The reader compares its result with the file's end mark. */
public final class TailCheck {
    /** What the objects around a short frame take, as a number of bytes of a long one. */
    private static final int FRAME_OVERHEAD = 256;

    /** A tail stays on the heap, where it takes about three times its length. */
    private static final int HEAP_SHARE = 4;

    private final SequenceNumber checkpoint;
    private final Tail tail;

    /** How many more bytes it takes. A faulty replica can sign any number of valid frames. */
    private long room;

    public TailCheck(BackupHead head, Trust trust) {
        this(head, trust, Runtime.getRuntime().maxMemory());
    }

    TailCheck(BackupHead head, Trust trust, long heapBytes) {
        room = heapBytes / HEAP_SHARE;
        checkpoint = head.checkpoint();
        tail = new Tail(head.config(), trust.usig());
        tail.add(head.certificate());
    }

    /** Takes the next frame. Throws {@link InvalidBackupException} if no replica would accept it. */
    void accept(Bytes frame) throws IOException {
        room -= frame.length() + FRAME_OVERHEAD;
        if (room < 0) {
            throw new InvalidBackupException(
                    "the backup's tail does not fit into the heap: raise Java's -Xmx to that of a replica."
                            + " If that is not enough, distrust the file");
        }
        Optional<RejectionReason> rejected;
        try {
            rejected = tail.add(frame);
        } catch (ConfigException e) {
            // The file has named the USIG, and the message may quote its settings.
            throw new InvalidBackupException("cannot verify the messages after the backup's checkpoint: "
                    + e.getMessage().replaceAll("[^ -~]", "?"));
        }
        if (rejected.isPresent()) {
            throw new InvalidBackupException("a message after the backup's checkpoint is not valid: " + rejected.get());
        }
    }

    /** No frame follows. Returns the last position that the frames prove, or the checkpoint if there were none. */
    SequenceNumber end() {
        return tail.end(checkpoint);
    }

    Tail tail() {
        return tail;
    }
}
