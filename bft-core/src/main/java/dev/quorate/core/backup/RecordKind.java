package dev.quorate.core.backup;

import dev.quorate.core.message.MessageSizes;
import dev.quorate.crypto.Digest;
import java.util.Locale;

/** The kinds of records in a backup file, in the order in which they come. */
enum RecordKind {
    CONFIGURATION(1, 16 << 20),
    HANDOVER(2, 2 << 20),
    CERTIFICATE(3, 2 << 20),
    SERVICE_FILE(4, BackupHead.MAX_FILE_BYTES + 256),
    STATE(5, 4 << 20),
    TAIL(6, MessageSizes.MAX_RECORD_BYTES),
    END(7, Long.BYTES + Digest.LENGTH);

    private final byte code;
    private final int maxBytes;

    RecordKind(int code, int maxBytes) {
        this.code = (byte) code;
        this.maxBytes = maxBytes;
    }

    /** The longest content. */
    int maxBytes() {
        return maxBytes;
    }

    byte code() {
        return code;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
