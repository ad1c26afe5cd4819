package dev.quorate.core.message;

import dev.quorate.core.ClientId;
import dev.quorate.core.ReplicaId;
import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * BACKUP-PART: the answer to a {@link FetchBackup}. The client verifies the content, so it need not trust the sender.
 *
 * @param isBusy whether the replica holds a checkpoint for another session instead
 * @param content the frame of a STABLE, or a part of the state; empty if the replica cannot supply it now. If it is
 *     busy, the id of that session's client (4 bytes)
 * @param handovers with a STABLE, the HANDOVER frames that lead to this epoch, oldest first
 */
public record BackupPart(ReplicaId replica, RequestId fetch, boolean isBusy, Bytes content, List<Bytes> handovers)
        implements ReplicaMessage {

    /** Twice the number of HANDOVERs that a replica keeps. */
    public static final int MAX_HANDOVERS = 64;

    public BackupPart {
        handovers = List.copyOf(handovers);
    }

    /** Creates an answer with a part of the state, or with empty content. */
    public BackupPart(ReplicaId replica, RequestId fetch, Bytes content) {
        this(replica, fetch, false, content, List.of());
    }

    /** The answer of a replica that holds a checkpoint for another session, which belongs to {@code holder}. */
    public static BackupPart busy(ReplicaId replica, RequestId fetch, ClientId holder) {
        Bytes id = Bytes.wrap(
                ByteBuffer.allocate(Integer.BYTES).putInt(holder.value()).array());
        return new BackupPart(replica, fetch, true, id, List.of());
    }

    /** The client that a busy replica names. */
    public Optional<ClientId> holder() {
        return Optional.of(content)
                .filter(id -> isBusy && id.length() == Integer.BYTES)
                .map(id -> id.unsafeBuffer().getInt())
                .filter(id -> id >= 0)
                .map(ClientId::new);
    }

    @Override
    public MessageType type() {
        return MessageType.BACKUP_PART;
    }
}
