package dev.quorate.core.backup;

import dev.quorate.core.InvalidBackupException;
import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Bytes;
import java.io.IOException;

/** Verifies the frames that follow the state in a backup. The reader compares its result with the file's end mark. */
public interface TailCheck {

    /** Takes the next frame. Throws {@link InvalidBackupException} if it is not valid there. */
    void accept(Bytes frame) throws IOException;

    /** No frame follows. Returns the last position that the frames prove, or the checkpoint if there were none. */
    SequenceNumber end() throws IOException;

    /** The check that {@link BackupReader#verify} uses. */
    static TailCheck of(BackupHead head) {
        return new TailCheck() {
            @Override
            public void accept(Bytes frame) throws InvalidBackupException {
                throw new InvalidBackupException("this release cannot verify batches after a backup's checkpoint");
            }

            @Override
            public SequenceNumber end() {
                return head.checkpoint();
            }
        };
    }
}
