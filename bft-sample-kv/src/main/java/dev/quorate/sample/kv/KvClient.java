package dev.quorate.sample.kv;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.InvocationException;
import dev.quorate.core.KeyRange;
import dev.quorate.core.MapChanges;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.core.runtime.Blocking;
import dev.quorate.crypto.Bytes;
import dev.quorate.sample.kv.KvResult.Applied;
import dev.quorate.sample.kv.KvResult.Count;
import dev.quorate.sample.kv.KvResult.Done;
import dev.quorate.sample.kv.KvResult.Padding;
import dev.quorate.sample.kv.KvResult.Page;
import dev.quorate.sample.kv.KvResult.Refused;
import dev.quorate.sample.kv.KvResult.Value;
import dev.quorate.sample.kv.format.KvOperation;
import dev.quorate.sample.kv.format.OperationFormat;
import dev.quorate.sample.kv.format.ResultFormat;
import dev.quorate.sample.kv.layout.KvLayout;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A typed client for the key-value store, built on {@link BftClient}. Thread-safe.
 *
 * <p>The futures complete with the agreed result, or exceptionally with {@link InvocationException} (no result)
 * or {@link KvException} (the store refused). {@link #await} waits for one.
 *
 * <p>For idempotent calls, pass {@code new CallKey(id).on(client)} to the constructor. {@link #get} and {@link #readRange} ignore the
 * key, but a retried {@link #scan} returns its first result. Stored outcomes do not count against the store's quota.
 */
public final class KvClient implements AutoCloseable {
    private final BftClient client;

    public KvClient(BftClient client) {
        this.client = client;
    }

    /** Connects to a cluster. See {@link BftClient#connect}. */
    public static KvClient connect(ClusterConfig cluster, Identity identity) {
        return new KvClient(BftClient.connect(cluster, identity));
    }

    /** Sets the value of a key. */
    public CompletableFuture<@Nullable Void> put(Bytes key, Bytes value) {
        return invoke(new KvOperation.Put(key, value), Done.class).thenApply(done -> null);
    }

    /**
     * Returns the value of a key, if present. With fast reads, the call skips consensus (see {@link BftClient#read}): it sees
     * all completed writes, and this client's earlier writes that are still in flight.
     */
    public CompletableFuture<Optional<Bytes>> get(Bytes key) {
        return client.read(OperationFormat.encode(new KvOperation.Get(key)))
                .thenApply(answer -> read(answer, Value.class).value());
    }

    /** Removes a key, and returns whether it was present. */
    public CompletableFuture<Boolean> delete(Bytes key) {
        return invoke(new KvOperation.Delete(key), Applied.class).thenApply(Applied::applied);
    }

    /**
     * Sets a key if it has the expected value, and returns whether it did. An empty {@code expected} requires the key to be
     * absent.
     */
    public CompletableFuture<Boolean> compareAndSet(Bytes key, Optional<Bytes> expected, Bytes update) {
        return invoke(new KvOperation.CompareAndSet(key, expected, update), Applied.class)
                .thenApply(Applied::applied);
    }

    /** Returns up to {@code limit} entries from {@code from} (inclusive) to {@code to} (exclusive), in key order. */
    public CompletableFuture<Page> scan(Bytes from, Optional<Bytes> to, int limit) {
        return invoke(new KvOperation.Scan(from, to, limit), Page.class);
    }

    /** Like {@link #scan}, but skips consensus in a cluster with fast reads. See {@link #get}. */
    public CompletableFuture<Page> readRange(Bytes from, Optional<Bytes> to, int limit) {
        return client.read(OperationFormat.encode(new KvOperation.Scan(from, to, limit)))
                .thenApply(answer -> read(answer, Page.class));
    }

    /** Returns a receipt for a {@link #get}, which proves a key's value or absence. Read it with {@link ProvenRange#check}. */
    public CompletableFuture<Receipt> proveGet(Bytes key) {
        return prove(new KvOperation.Get(key), Value.class);
    }

    /** Returns a receipt for a {@link #scan}, which proves its entries. They may end before {@code limit}. */
    public CompletableFuture<Receipt> proveScan(Bytes from, Optional<Bytes> to, int limit) {
        KeyRange range = new KeyRange(from, to);
        return prove(new KvOperation.Scan(range.from(), range.to(), limit), Page.class);
    }

    private CompletableFuture<Receipt> prove(KvOperation operation, Class<? extends KvResult> expected) {
        return Receipt.asProof(client, OperationFormat.encode(operation)).thenApply(receipt -> {
            read(receipt.result(), expected);
            return receipt;
        });
    }

    /** Returns a position from which to watch a range of keys: see {@link BftClient#watch(KeyRange)}. */
    public CompletableFuture<MapChanges> watch(KeyRange keys) {
        return client.watch(inMap(keys));
    }

    /** Waits for changes in a range of keys: see {@link BftClient#watch(KeyRange, SequenceNumber, Duration)}. */
    public CompletableFuture<MapChanges> watch(KeyRange keys, SequenceNumber after, Duration wait) {
        CompletableFuture<MapChanges> ofMap = client.watch(inMap(keys), after, wait);
        CompletableFuture<MapChanges> ofStore = ofMap.thenApply(KvClient::ofStore);
        CompletableFuture<MapChanges> _ = ofStore.whenComplete((told, failure) -> ofMap.cancel(false));
        return ofStore;
    }

    private static KeyRange inMap(KeyRange keys) {
        return new KeyRange(KvLayout.key(keys.from()), keys.to().map(KvLayout::key));
    }

    private static MapChanges ofStore(MapChanges told) {
        List<MapChanges.Change> changes = told.changes().stream()
                .map(change -> new MapChanges.Change(
                        change.position(),
                        KvLayout.userKey(change.key())
                                .orElseThrow(() -> new KvException(
                                        "the cluster reports a foreign key; does it run another service?")),
                        change.value().map(KvLayout::userValue)))
                .toList();
        return new MapChanges(changes, told.position(), told.hasGap());
    }

    /** Returns the number of keys. */
    public CompletableFuture<Long> size() {
        return invoke(new KvOperation.Size(), Count.class).thenApply(Count::count);
    }

    /** Executes a {@linkplain KvOperation.Noop no-op} with the given request padding and result size. */
    public CompletableFuture<@Nullable Void> noop(Bytes padding, int resultBytes) {
        return invoke(new KvOperation.Noop(padding, resultBytes), Padding.class).thenApply(result -> null);
    }

    /** Puts generated entries: see {@link KvOperation.Fill}. */
    public CompletableFuture<@Nullable Void> fill(long first, int count, int valueBytes) {
        return invoke(new KvOperation.Fill(first, count, valueBytes), Done.class)
                .thenApply(done -> null);
    }

    /** Runs one step of the {@linkplain KvOperation.Migrate migration}, and returns the number of entries left. */
    public CompletableFuture<Long> migrate() {
        return invoke(new KvOperation.Migrate(), Count.class).thenApply(Count::count);
    }

    private <R extends KvResult> CompletableFuture<R> invoke(KvOperation operation, Class<R> expected) {
        return client.invoke(OperationFormat.encode(operation)).thenApply(answer -> read(answer, expected));
    }

    private static <R extends KvResult> R read(byte[] answer, Class<R> expected) {
        try {
            KvResult result = ResultFormat.decode(Bytes.wrap(answer));
            if (result instanceof Refused refused) {
                throw new KvException("the store refused the operation: " + refused.reason()
                        + (refused.reason() == KvResult.Reason.STORE_FULL
                                ? ". Delete entries, or raise its quota with 'kv limits set DIR quotaMib=N'"
                                : ""));
            }
            if (!expected.isInstance(result)) {
                throw new KvException("the cluster answered " + result + "; does it run another service?");
            }
            return expected.cast(result);
        } catch (FormatException e) {
            throw new KvException("the cluster's answer cannot be decoded; does it run another service?", e);
        }
    }

    /**
     * Waits for a result.
     *
     * @throws InvocationException if there is none within {@code timeout}, or the operation ended without one
     * @throws KvException if the store refused the operation
     */
    public static <T extends @Nullable Object> T await(CompletableFuture<T> future, Duration timeout)
            throws InterruptedException {
        try {
            return future.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            InvocationException late = new InvocationException(
                    InvocationException.Reason.TIMEOUT, "no result within " + timeout.toMillis() + " ms");
            late.initCause(e);
            throw late;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause
                    ? Blocking.withCallersStack(cause)
                    : new IllegalStateException(e.getCause());
        }
    }

    /** Returns the underlying client. */
    public BftClient bft() {
        return client;
    }

    @Override
    public void close() {
        client.close();
    }
}
