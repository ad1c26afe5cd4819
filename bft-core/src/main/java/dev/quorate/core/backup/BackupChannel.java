package dev.quorate.core.backup;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.BackupPart;
import dev.quorate.core.message.FetchBackup;
import dev.quorate.core.message.RequestId;
import java.util.Optional;

/** What a {@link RunningBackup} needs of a client's runtime. One thread uses it. */
public interface BackupChannel {
    /** The configuration in effect, as far as the client knows. */
    ClusterConfig cluster();

    /**
     * Has the replicas order a request for a backup, and waits for the checkpoint that they hold.
     *
     * @throws dev.quorate.core.InvocationException if they refuse, or do not answer in time
     */
    SequenceNumber order(ClusterConfig config) throws InterruptedException;

    /** An id of the client's session that was not used for a fetch before. */
    RequestId nextId();

    /** Sends a message, unless the epoch is over. It may get lost. */
    void send(Epoch epoch, ReplicaId to, FetchBackup fetch);

    /**
     * The next answer of any replica; empty if none arrives in that time.
     *
     * @throws dev.quorate.core.InvocationException if the client is closed
     */
    Optional<BackupPart> receive(long timeoutMillis) throws InterruptedException;

    /** A replica has sent something that cannot be right, so it is faulty. */
    void onWrongAnswer(ReplicaId replica);

    /** A clock that never goes back. */
    long nowMillis();
}
