package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;
import dev.quorate.crypto.Bytes;
import java.util.List;

/**
 * BACKUP-PART: the answer to a {@link FetchBackup}. The client verifies the content, so it need not believe the sender.
 *
 * @param isBusy whether the replica holds a checkpoint for another session instead
 * @param content the frame of a STABLE, or a part of the state; empty if the replica cannot give it now
 * @param handovers beside a STABLE, the frames that lead to this epoch, the oldest first
 */
public record BackupPart(ReplicaId replica, RequestId fetch, boolean isBusy, Bytes content, List<Bytes> handovers)
        implements ReplicaMessage {

    /** Replicas keep half as many. */
    public static final int MAX_HANDOVERS = 64;

    public BackupPart {
        handovers = List.copyOf(handovers);
    }

    /** A part of the state, or nothing. */
    public BackupPart(ReplicaId replica, RequestId fetch, Bytes content) {
        this(replica, fetch, false, content, List.of());
    }

    @Override
    public MessageType type() {
        return MessageType.BACKUP_PART;
    }

    @Override
    public <R> R accept(MessageVisitor<R> visitor) {
        return visitor.visit(this);
    }
}
