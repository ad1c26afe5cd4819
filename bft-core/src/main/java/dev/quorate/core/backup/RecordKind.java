package dev.quorate.core.backup;

import dev.quorate.core.MessageSizes;
import dev.quorate.crypto.Digest;
import java.util.Locale;

/** The kinds of records in a backup file, in the order in which they come. */
enum RecordKind {
    CONFIGURATION(16 << 20),
    HANDOVER(2 << 20),
    CERTIFICATE(2 << 20),
    SERVICE_FILE(BackupHead.MAX_FILE_BYTES + 256),
    STATE(4 << 20),
    TAIL(MessageSizes.MAX_RECORD_BYTES),
    END(Long.BYTES + Digest.LENGTH);

    private final int maxBytes;

    RecordKind(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** The longest content. */
    int maxBytes() {
        return maxBytes;
    }

    byte code() {
        return switch (this) {
            case CONFIGURATION -> 1;
            case HANDOVER -> 2;
            case CERTIFICATE -> 3;
            case SERVICE_FILE -> 4;
            case STATE -> 5;
            case TAIL -> 6;
            case END -> 7;
        };
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
