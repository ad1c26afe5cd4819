package dev.quorate.core;

import dev.quorate.core.receipt.Receipt;
import dev.quorate.core.runtime.RuntimeProvider;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A client of a cluster. Thread-safe.
 *
 * <p>Each client object has a session of its own. Its operations are executed in the order of the calls, each exactly
 * once; at most {@code requestsPerSession} are under way at a time, and further ones wait their turn. Large operations
 * also wait while the cluster is slow to answer, so that they do not pile up in the replicas.
 *
 * <p>Its futures complete on threads that all clients share. Waiting for one of them there throws an {@link IllegalStateException}.
 */
public interface BftClient extends AutoCloseable {
    /**
     * Has the cluster execute an operation.
     *
     * <p>The future completes with the result that at least one correct replica vouches for, or exceptionally with an
     * {@link InvocationException}: at the latest after {@code clientTimeoutMillis}. It completes on a thread of the client,
     * so callbacks have to return quickly. Cancelling it withdraws an operation that still waits in the client. One that has been
     * sent goes on, and the caller cannot tell which of the two happened.
     *
     * <p>{@link InvocationException.Reason#OVERLOADED} means that the operation was not sent. The client sheds load in three cases:
     *
     * <ul>
     *   <li>If 64 times {@code requestsPerSession} operations are queued besides those in flight, it refuses new ones at once.
     *   <li>If operations wait for half their timeout, and results arrive for {@code clientRetryMillis} without shortening the queue,
     *       it refuses those older than {@code clientRetryMillis} whenever newer ones wait, until the queue is empty. Meanwhile it
     *       refuses new operations if the queue holds as many as it recently sent in that time, and at least twice {@code
     *       requestsPerSession}, unless even the newest has waited for half of {@code clientRetryMillis}.
     *   <li>If its turn to send comes after more than {@code clientRetryMillis}, it refuses operations with less time left than the
     *       last call took, clamped to between one and three quarters of {@code clientTimeoutMillis}.
     * </ul>
     *
     * <p>Most refusals fail the future before this method returns, so they do not delay the results of accepted operations.
     *
     * @param operation not null, at most {@code maxOperationBytes} long; copied
     * @throws IllegalArgumentException if it is too long
     */
    CompletableFuture<byte[]> invoke(byte[] operation);

    /**
     * Has the cluster execute an operation as {@link #invoke} does, and sign its result. The receipt has been verified. A call that the
     * service refuses or fails has a receipt, too: see {@link Receipt#result}.
     *
     * <p>The future fails as that of {@link #invoke} does. {@link InvocationException.Reason#REFUSED} means that the cluster is below
     * level 4, or that the operation's {@link CallKey} allows no receipt.
     */
    default CompletableFuture<Receipt> invokeWithReceipt(byte[] operation) {
        throw new UnsupportedOperationException("this runtime cannot get receipts");
    }

    /** Like {@link #invokeWithReceipt}, for an operation that only reads. It is ordered, too, but ignores a {@link CallKey}. */
    default CompletableFuture<Receipt> readWithReceipt(byte[] operation) {
        return invokeWithReceipt(operation);
    }

    /**
     * Has the cluster answer an operation that only reads. In a cluster with {@code fastReads} the replicas answer at once,
     * without ordering it, and it is ordered like {@link #invoke} only if they do not agree (something was written
     * meanwhile, or a replica is faulty). Linearizable either way. Without {@code fastReads}, the same as {@link #invoke}.
     *
     * <p>Not ordered after this client's own operations that have not completed. If the replicas have forgotten the session or the
     * result, the client may repeat the operation, so it must not change anything.
     *
     * @param operation not null, at most {@code maxOperationBytes} long; copied
     * @throws IllegalArgumentException if it is too long
     */
    CompletableFuture<byte[]> read(byte[] operation);

    /**
     * Gets a proof of entries of a {@link MapService}'s map, which anybody who has the cluster's configuration can check. Its
     * checkpoint covers all earlier calls of {@link #invoke} on this client, and every operation of any client that had completed.
     *
     * <p>The proof has been verified with {@link #cluster()}. It also brings the handovers that the replicas still have, for
     * checkers with an earlier configuration. This client cannot verify those: if they matter, use {@link #prove(ProofQuery,
     * ClusterConfig)}.
     *
     * <p>The future fails as that of {@link #invoke} does. {@link InvocationException.Reason#REFUSED} means that the service does
     * not {@linkplain MapService#mayProve allow} the proof, or has an empty map or none. {@link
     * InvocationException.Reason#OVERLOADED} means that {@code requestsPerSession} proofs are open already.
     */
    default CompletableFuture<StateProof> prove(ProofQuery query) {
        throw new UnsupportedOperationException("this runtime cannot get proofs");
    }

    /**
     * Gets a proof, as {@link #prove(ProofQuery)} does, for a checker whose configuration is known. The proof has been verified
     * with that one, too, and brings no older handovers. It is refused if the replicas no longer have those that it takes.
     *
     * @throws IllegalArgumentException if {@code checker} is the configuration of another cluster
     */
    default CompletableFuture<StateProof> prove(ProofQuery query, ClusterConfig checker) {
        throw new UnsupportedOperationException("this runtime cannot get proofs");
    }

    /**
     * Gets a position from which to {@linkplain #watch(KeyRange, SequenceNumber, Duration) watch} a range. The result has no
     * changes. Every operation that is invoked after the future completes comes after its position. So call this, then read the
     * range, then watch: no change is missed, though the first changes may be ones that the read has already seen.
     *
     * <p>The future fails as that of the other method does.
     */
    default CompletableFuture<MapChanges> watch(KeyRange range) {
        throw new UnsupportedOperationException("this runtime cannot watch");
    }

    /**
     * Waits for changes in a range of a {@link MapService}'s map. Nothing is ordered for this. At least one correct replica vouches
     * for the result. To keep watching, call again with the result's position.
     *
     * <p>The future completes as soon as there is a change after {@code after}, or without changes when {@code wait} has passed, or
     * with {@linkplain MapChanges#hasGap a gap} if the replicas no longer remember the changes. If they do not answer, it completes
     * without changes, at most two {@code clientRetryMillis} after {@code wait}, or about half of {@code clientTimeoutMillis} if recent
     * answers were slow. The position is then unchanged, so nothing is missed. If their answers then come late, the next call with
     * that position waits for its own answers. Cancelling the future ends the wait. It completes on a thread of the client, so
     * callbacks have to return quickly.
     *
     * <p>It fails with an {@link InvocationException}. {@link InvocationException.Reason#REFUSED} means that the service does not
     * {@linkplain MapService#mayWatch allow} the watch, or has no map. {@link InvocationException.Reason#OVERLOADED} means that too
     * many watches are open. {@link InvocationException.Reason#TIMEOUT} means that too few replicas answered within {@code
     * clientTimeoutMillis}: it is safe to call again with the same position.
     *
     * @param after a position that an earlier watch returned, on any client of this cluster
     * @param wait not negative
     */
    default CompletableFuture<MapChanges> watch(KeyRange range, SequenceNumber after, Duration wait) {
        throw new UnsupportedOperationException("this runtime cannot watch");
    }

    /** {@link #backUp(Path, Map, BackupListener)} without service files and without a listener. */
    default Backup backUp(Path file) throws IOException, InterruptedException {
        return backUp(file, Map.of(), BackupListener.NONE);
    }

    /**
     * Writes a backup of the cluster, which covers every operation that had completed before the call. It blocks until the file is
     * complete, synced and verified, so do not call it from a callback of a client. If it throws, it leaves no file.
     *
     * <p>It needs level 2, a client that {@linkplain ClusterConfig.ClientInfo#mayBackUp may back up}, and a configuration with the
     * replicas' own limits. It starts over, up to four times, if the epoch ends, if another backup is running, or if nothing
     * arrives for {@code clientTimeoutMillis}.
     *
     * @param file must not exist. Only its owner may read it
     * @param serviceFiles by name, up to 16 text files of at most 1 MiB from which the service is constructed, such as
     *     {@link Fingerprint#settings}
     * @throws IOException if the file exists already, or cannot be written
     * @throws InvocationException with {@link InvocationException.Reason#REFUSED} if one of the needs is not met, with {@link
     *     InvocationException.Reason#OVERLOADED} if another backup keeps running, or as for {@link #invoke}
     * @throws IllegalStateException if this client object is taking another backup
     */
    default Backup backUp(Path file, Map<String, Bytes> serviceFiles, BackupListener listener)
            throws IOException, InterruptedException {
        throw new UnsupportedOperationException("this runtime cannot take backups");
    }

    /**
     * Like {@link #backUp(Path, Map, BackupListener)}, but into a stream, which is flushed and stays open. Each part is verified before it
     * is written. The backup cannot start over once it has begun to write. If this throws, the output lacks its end mark, and every
     * reader refuses it.
     */
    default Backup backUp(OutputStream out, Map<String, Bytes> serviceFiles, BackupListener listener)
            throws IOException, InterruptedException {
        throw new UnsupportedOperationException("this runtime cannot take backups");
    }

    /**
     * Asks every replica for its status. A replica's own report proves nothing. The future of a replica that does not
     * answer within two seconds completes with {@link InvocationException.Reason#TIMEOUT}.
     */
    Map<ReplicaId, CompletableFuture<ReplicaStatus>> inspect();

    /**
     * The replicas whose reply to this client differed from the result that enough others vouch for, within the last
     * hour. They are faulty, or their service is not deterministic. This client's log names them, too.
     */
    default List<ReplicaId> contradicted() {
        return List.of();
    }

    /** The configuration in force, as far as this client knows: it follows changes by itself. */
    default ClusterConfig cluster() {
        throw new UnsupportedOperationException("this runtime does not expose the configuration");
    }

    /** Has the cluster change its configuration: see {@link ClusterAdmin#change(SignedChange)}. */
    default CompletableFuture<ClusterConfig> change(SignedChange change) {
        throw new UnsupportedOperationException("this runtime cannot change the configuration");
    }

    /**
     * Ends the session; pending operations complete with {@link InvocationException.Reason#CLOSED}. From level 4 on, a client that has had
     * anything ordered frees its session with one more request, and waits up to a second for the answer.
     */
    @Override
    void close();

    /**
     * A client that connects, and stays connected, to all replicas that can be reached; returns at once.
     *
     * @throws ConfigException if the key is not one of the cluster's clients, or no runtime is on the class path
     *     ({@code bft-transport})
     */
    static BftClient connect(ClusterConfig cluster, Identity identity) {
        return RuntimeProvider.find().connect(cluster, identity);
    }

    /**
     * Connects a client that goes on when the cluster {@linkplain ClusterChange#clientKey gives it another key}. Its session and
     * its open operations continue, even if it was not connected at the time. {@link ClusterFolder#connect} does this by itself.
     *
     * @param nextIdentities gets the latest configuration that the client knows, and returns the keys that it may have been given.
     *     Called when a configuration or a replica does not admit its key, on a thread that all clients share, so it has to be
     *     quick. If a configuration admits none of them, the client closes
     */
    static BftClient connect(
            ClusterConfig cluster, Identity identity, Function<ClusterConfig, List<Identity>> nextIdentities) {
        return RuntimeProvider.find().connect(cluster, identity, nextIdentities);
    }
}
