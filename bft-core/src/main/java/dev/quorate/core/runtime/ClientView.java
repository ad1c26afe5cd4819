package dev.quorate.core.runtime;

import dev.quorate.core.Backup;
import dev.quorate.core.BackupListener;
import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.KeyRange;
import dev.quorate.core.MapChanges;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SignedChange;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A client that customises how calls are made, and delegates everything else to another client. */
public abstract class ClientView implements BftClient {
    private final BftClient client;

    protected ClientView(BftClient client) {
        this.client = client;
    }

    /** The client behind any views. */
    public static BftClient unwrap(BftClient outer) {
        return outer instanceof ClientView view ? unwrap(view.client) : outer;
    }

    /**
     * Like {@link CompletableFuture#thenApply}, but propagates a failure unwrapped, and cancels the call if the result
     * is cancelled.
     */
    public static <A, B> CompletableFuture<B> then(CompletableFuture<A> call, Function<A, B> next) {
        CompletableFuture<B> result = call.newIncompleteFuture();
        var _ = call.thenApply(next).whenComplete((value, failure) -> {
            if (failure == null) {
                result.complete(value);
            } else {
                result.completeExceptionally(failure.getCause());
            }
        });
        var unusedToo = result.whenComplete((value, failure) -> call.cancel(false));
        return result;
    }

    @Override
    public CompletableFuture<byte[]> read(byte[] operation) {
        return client.read(operation);
    }

    /** The result would bypass this view's behaviour, so the replica must be chosen first. */
    @Override
    public BftClient readingFrom(int replica) {
        throw new UnsupportedOperationException(
                "call readingFrom on the client itself, and make other views from the result");
    }

    @Override
    public CompletableFuture<MapChanges> watch(KeyRange range) {
        return client.watch(range);
    }

    @Override
    public CompletableFuture<MapChanges> watch(KeyRange range, SequenceNumber after, Duration wait) {
        return client.watch(range, after, wait);
    }

    @Override
    public Map<ReplicaId, CompletableFuture<ReplicaStatus>> inspect() {
        return client.inspect();
    }

    @Override
    public Backup backUp(Path file) throws IOException, InterruptedException {
        return client.backUp(file);
    }

    @Override
    public Backup backUp(Path file, Map<String, Bytes> serviceFiles, BackupListener listener)
            throws IOException, InterruptedException {
        return client.backUp(file, serviceFiles, listener);
    }

    @Override
    public Backup backUp(OutputStream out, Map<String, Bytes> serviceFiles, BackupListener listener)
            throws IOException, InterruptedException {
        return client.backUp(out, serviceFiles, listener);
    }

    @Override
    public CompletableFuture<ClusterConfig> change(SignedChange change) {
        return client.change(change);
    }

    @Override
    public CompletableFuture<ClusterConfig> change(SignedChange change, boolean allowNoFaultTolerance) {
        return client.change(change, allowNoFaultTolerance);
    }

    @Override
    public List<ReplicaId> contradicted() {
        return client.contradicted();
    }

    @Override
    public ClusterConfig cluster() {
        return client.cluster();
    }

    @Override
    public Runnable beforeClose(Runnable action) {
        return client.beforeClose(action);
    }

    @Override
    public void close() {
        // The client stays open for other calls.
    }
}
