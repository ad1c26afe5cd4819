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
 * <p>Each client object has its own session. Its operations are executed in the order of the calls, each at most once; at most
 * {@code requestsPerSession} are in flight at a time, and further ones wait their turn. Large operations also wait while the
 * cluster is slow to answer, so that they do not pile up in the replicas.
 *
 * <p>Its futures complete on threads that all clients share. Waiting for such a future on one of these threads throws an
 * {@link IllegalStateException}.
 */
public interface BftClient extends AutoCloseable {
    /**
     * Submits an operation for ordering and execution.
     *
     * <p>The future completes with the result that at least one correct replica vouches for, or exceptionally with an
     * {@link InvocationException}: at the latest after {@code clientTimeoutMillis}. It completes on a client thread, so callbacks
     * must return quickly. Cancelling it withdraws an operation that is still queued in the client. One that has been sent
     * may proceed, and the caller cannot tell which of the two happened. It runs within its lifetime, by
     * default an hour of agreed time, or never.
     *
     * <p>{@link InvocationException.Reason#OVERLOADED} means that the operation was not sent, so it is safe to retry later. It would
     * have missed its deadline, 64 times {@code requestsPerSession} operations were already queued, or the operations of all clients
     * already took a quarter of the heap.
     *
     * <p>A full queue fails the future before this method returns, so refusals do not delay the results of accepted operations.
     *
     * @param operation not null, at most {@code maxOperationBytes} long; copied
     * @throws IllegalArgumentException if it is too long
     */
    CompletableFuture<byte[]> invoke(byte[] operation);

    /**
     * Executes an operation like {@link #invoke}, and returns a verified receipt in which the replicas sign its result. Refused
     * and failed calls have receipts too: see {@link Receipt#result}.
     *
     * <p>The future fails like that of {@link #invoke}. {@link InvocationException.Reason#REFUSED} also means
     * that the operation's {@link CallKey} allows no receipt.
     */
    default CompletableFuture<Receipt> invokeWithReceipt(byte[] operation) {
        throw new UnsupportedOperationException("this runtime cannot get receipts");
    }

    /**
     * Like {@link #invokeWithReceipt}, but for a read-only operation. The operation is ordered, but ignores any idempotency key
     * ({@link CallKey}).
     */
    default CompletableFuture<Receipt> readWithReceipt(byte[] operation) {
        return invokeWithReceipt(operation);
    }

    /**
     * Submits a read-only operation. With {@code fastReads}, which new clusters have, the replicas answer without consensus, and the
     * operation is ordered if their answers differ because of a concurrent write or a faulty replica. The read is
     * linearizable either way. Without {@code fastReads}, this method is equivalent to {@link #invoke}.
     *
     * <p>A read sees this client's earlier writes, even unfinished ones, and none of its later ones. So it is ordered while such a
     * write is unfinished, and later writes wait for it. Fast reads may overtake each other.
     *
     * <p>It must not change anything, because the client may retry it if the replicas have evicted its session or result.
     *
     * @param operation not null, at most {@code maxOperationBytes} long; copied
     * @throws IllegalArgumentException if it is too long
     */
    CompletableFuture<byte[]> read(byte[] operation);

    /**
     * Returns a view of this client whose {@link #read} and {@link #watch(KeyRange)} ask only one replica, <b>and believe it</b>.
     * These <i>local reads</i> need no quorum, and never reach another replica. All other calls are unchanged. Closing the view leaves
     * this client open.
     *
     * <p>A local read sees committed state of any age, but none older than what this client object had learnt when the read began:
     * from ordered calls, reads and watches, including a watch's starting position. It fails with {@code TIMEOUT} if the replica is
     * down or does not get that far. It fails with {@code REFUSED}, caused by a {@link ConfigException}, if the replica does not
     * {@linkplain Replica.Builder#localReaders allow} this client or has left the cluster, even if another one now has its number.
     *
     * <p>A client of a {@link ClusterFolder} pins the replica's key in that directory, so the first call may wait for the disk. To any
     * other client, the number means the first replica that has had it since the client connected.
     *
     * @param replica the replica's {@linkplain ClusterConfig.ReplicaInfo#number number} in {@link #cluster()}
     * @throws IllegalArgumentException if there is no such replica
     * @throws ConfigException if the number may have passed to another party; the message says how to trust it again
     * @throws UnsupportedOperationException on another view, such as that of a {@link CallKey}: make that view from this one
     * @since 1.0
     */
    default BftClient readingFrom(int replica) {
        throw new UnsupportedOperationException("this client cannot read from one replica");
    }

    /**
     * Returns a position from which to {@linkplain #watch(KeyRange, SequenceNumber, Duration) watch} a range. The result has no
     * changes. Every operation that is invoked after the future completes comes after its position. So call this, then read the
     * range, then watch: no change is missed, though the first changes may be ones that the read has already seen.
     *
     * <p>The future fails like that of {@link #watch(KeyRange, SequenceNumber, Duration)}.
     */
    default CompletableFuture<MapChanges> watch(KeyRange range) {
        throw new UnsupportedOperationException("this runtime cannot watch");
    }

    /**
     * Waits for changes in a range of a {@link MapService}'s map. Watches bypass consensus. At least one correct replica vouches
     * for the result. To keep watching, call again with the result's position.
     *
     * <p>The future completes as soon as there is a change after {@code after}, or without changes when {@code wait} has passed,
     * or with a {@linkplain MapChanges#hasGap watch gap} if the replicas no longer retain the changes. If they do not answer, it
     * completes without changes, at most two {@code clientRetryMillis} after {@code wait}, or about half of
     * {@code clientTimeoutMillis} if recent answers were slow. The position is then unchanged, so nothing is missed. If their
     * answers then come late, the next call with that position waits for its own answers. Cancelling the future ends the wait. It
     * completes on a client thread, so callbacks must return quickly.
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

    /** Calls {@link #backUp(Path, Map, BackupListener)} without service files or a listener. */
    default Backup backUp(Path file) throws IOException, InterruptedException {
        return backUp(file, Map.of(), BackupListener.NONE);
    }

    /**
     * Writes a backup of the cluster, which covers every operation that had completed before the call. It blocks until the file
     * is complete, synced and verified, so do not call it from a client callback. If it throws, it leaves no file.
     *
     * <p>A backup requires a client that {@linkplain ClusterConfig.ClientInfo#mayBackUp may back up}, and a
     * configuration with the replicas' own limits. It starts over, up to four times, if the epoch ends, if another backup is
     * running, or if nothing arrives for {@code clientTimeoutMillis}.
     *
     * @param file the file to create, readable only by its owner
     * @param serviceFiles the files from which the service is constructed, by name: up to 16 text files of at most 1 MiB, such as
     *     {@link Fingerprint#settings}
     * @throws ConfigException if these come from a directory whose {@code settings.list} is missing, or names a missing file
     * @throws IOException if the file already exists, or cannot be written
     * @throws InvocationException with {@link InvocationException.Reason#REFUSED} if a requirement is not met, with
     *     {@link InvocationException.Reason#OVERLOADED} if another backup keeps running, or as for {@link #invoke}
     * @throws IllegalStateException if this client object is taking another backup
     */
    default Backup backUp(Path file, Map<String, Bytes> serviceFiles, BackupListener listener)
            throws IOException, InterruptedException {
        throw new UnsupportedOperationException("this runtime cannot take backups");
    }

    /**
     * Like {@link #backUp(Path, Map, BackupListener)}, but writes to a stream, which is flushed and stays open. Each part is
     * verified before it is written. The backup cannot start over once it has begun to write. If this throws, the output lacks
     * its end marker, and every reader rejects it.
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
     * Returns the replicas whose reply to this client contradicted the accepted result within the last hour. Either they are
     * faulty, or the service is not deterministic. The client also logs them.
     */
    default List<ReplicaId> contradicted() {
        return List.of();
    }

    /** Returns the latest configuration known to this client, which follows reconfigurations automatically. */
    default ClusterConfig cluster() {
        throw new UnsupportedOperationException("this runtime does not expose the configuration");
    }

    /** Submits a reconfiguration: see {@link ClusterAdmin#change(SignedChange)}. */
    default CompletableFuture<ClusterConfig> change(SignedChange change) {
        return change(change, false);
    }

    /**
     * Submits a reconfiguration, which may {@linkplain ClusterAdmin#allowNoFaultTolerance give up fault tolerance} if that is allowed.
     *
     * @since 2.0
     */
    default CompletableFuture<ClusterConfig> change(SignedChange change, boolean allowNoFaultTolerance) {
        throw new UnsupportedOperationException("this runtime cannot change the configuration");
    }

    /**
     * Registers an action with which a library gives back what it holds at the replicas. {@link #close} runs it once, on the
     * closing thread, and still sends the operations that it {@linkplain #invoke invokes} on that thread. They must be
     * idempotent, because they are repeated if the session was evicted. The action must not
     * block: as in a callback, waiting for a call throws. It never runs if the client is already closed. By default, it is
     * ignored, so a wrapper must forward this method.
     *
     * @return a task that unregisters the action
     * @since 1.0
     */
    default Runnable beforeClose(Runnable action) {
        return () -> {};
    }

    /**
     * Ends the session, and any watches and backup. Pending and later operations complete with
     * {@link InvocationException.Reason#CLOSED}. The client waits up to a second for the operations of {@link #beforeClose}. A
     * client that has made ordered calls then frees its session with one more request, and waits up to a
     * second for that answer.
     *
     * <p>It may be called repeatedly, and by an interrupted thread, which keeps its flag. In a callback, it returns without waiting.
     */
    @Override
    void close();

    /**
     * Creates a client that maintains connections to all reachable replicas. Returns without waiting for them.
     *
     * @throws ConfigException if the key is not one of the cluster's clients, or no runtime is on the class path
     *     ({@code bft-transport})
     */
    static BftClient connect(ClusterConfig cluster, Identity identity) {
        return RuntimeProvider.find().connect(cluster, identity);
    }

    /**
     * Creates a client that survives a {@linkplain ClusterChange#clientKey rotation of its key}. Its session and pending
     * operations continue, even if it was disconnected at the time. {@link ClusterFolder#connect} does this automatically.
     *
     * @param nextIdentities receives the latest configuration that the client knows, and returns the keys that it may have been
     *     given. Called after each reconfiguration, so that it can also store that for the next start, and when a replica does
     *     not admit the key. All clients of the process may wait for it, so it must be quick. If a configuration admits none of the
     *     keys, the client closes
     */
    static BftClient connect(
            ClusterConfig cluster, Identity identity, Function<ClusterConfig, List<Identity>> nextIdentities) {
        return RuntimeProvider.find().connect(cluster, identity, nextIdentities);
    }
}
