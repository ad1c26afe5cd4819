package dev.quorate.gateway.http;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.InvocationException;
import dev.quorate.core.KeyRange;
import dev.quorate.core.MapChanges;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.core.runtime.ClientView;
import dev.quorate.core.runtime.SharedClient;
import dev.quorate.crypto.Bytes;
import dev.quorate.gateway.api.Futures;
import dev.quorate.gateway.api.Problem;
import dev.quorate.operator.inspect.ProblemKind;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * The cluster's client as the routes see it. Its futures complete on the {@link Workers}. A result counts from its arrival until a
 * worker is done with it, and is dropped if too many bytes wait already. Thread-safe.
 */
final class WorkerClient extends ClientView {
    /** What the objects of one change take, beside its key and its value. */
    private static final int CHANGE_BYTES = 128;

    private final BftClient client;
    private final Workers workers;
    private final long maxWaitingBytes;
    private final AtomicLong waitingBytes;
    private final AtomicLong largeResults;

    WorkerClient(BftClient client, Workers workers, long maxWaitingBytes) {
        this(client, workers, maxWaitingBytes, new AtomicLong(), new AtomicLong());
    }

    private WorkerClient(
            BftClient client, Workers workers, long maxWaitingBytes, AtomicLong waitingBytes, AtomicLong largeResults) {
        super(client);
        this.client = client;
        this.workers = workers;
        this.maxWaitingBytes = maxWaitingBytes;
        this.waitingBytes = waitingBytes;
        this.largeResults = largeResults;
    }

    /** A client that shares this one's bound, and completes its futures on other threads. */
    WorkerClient on(Workers others) {
        return new WorkerClient(client, others, maxWaitingBytes, waitingBytes, largeResults);
    }

    @Override
    public CompletableFuture<byte[]> invoke(byte[] operation) {
        return ordered(operation, () -> client.invoke(operation), result -> result.length);
    }

    @Override
    public CompletableFuture<Receipt> readWithReceipt(byte[] operation) {
        return repeatable(() -> client.readWithReceipt(operation), WorkerClient::bytesOf);
    }

    @Override
    public CompletableFuture<Receipt> invokeWithReceipt(byte[] operation) {
        return ordered(operation, () -> client.invokeWithReceipt(operation), WorkerClient::bytesOf);
    }

    /** A receipt holds both its encoding and its parts. */
    private static long bytesOf(Receipt receipt) {
        return 2L * receipt.encode().length();
    }

    private <T> CompletableFuture<T> ordered(
            byte[] operation, Supplier<CompletableFuture<T>> send, ToLongFunction<T> size) {
        return CallKey.isKeyed(Bytes.wrap(operation)) ? repeatable(send, size) : handOver(send.get(), size, false);
    }

    @Override
    public CompletableFuture<byte[]> read(byte[] operation) {
        // The gateway's callers are unrelated, so one's read must not wait for another's write.
        return repeatable(
                () -> client instanceof SharedClient shared
                        ? shared.readIndependently(operation)
                        : client.read(operation),
                result -> result.length);
    }

    @Override
    public CompletableFuture<MapChanges> watch(KeyRange range) {
        return handOver(client.watch(range), WorkerClient::bytesOf, true);
    }

    @Override
    public CompletableFuture<MapChanges> watch(KeyRange range, SequenceNumber after, Duration wait) {
        return handOver(client.watch(range, after, wait), WorkerClient::bytesOf, true);
    }

    /** How many large results have arrived. */
    long largeResults() {
        return largeResults.get();
    }

    private static long bytesOf(MapChanges told) {
        return told.changes().stream()
                .mapToLong(change -> CHANGE_BYTES
                        + change.key().length()
                        + change.value().map(Bytes::length).orElse(0))
                .sum();
    }

    /**
     * The client does not retry a forgotten call if that would reorder it. The gateway's callers are unrelated, so they need
     * no order.
     */
    private <T> CompletableFuture<T> repeatable(Supplier<CompletableFuture<T>> send, ToLongFunction<T> size) {
        CompletableFuture<T> first = send.get();
        return handOver(
                Futures.then(
                        first,
                        (result, failure) -> failure instanceof InvocationException e
                                        && e.reason().isForgotten()
                                ? send.get()
                                : first),
                size,
                true);
    }

    /** A result that its caller cannot ask for again is the last to be dropped. */
    private <T> CompletableFuture<T> handOver(
            CompletableFuture<T> answer, ToLongFunction<T> size, boolean isRepeatable) {
        CompletableFuture<T> handed = new CompletableFuture<>();
        Futures.onEnd(handed, (result, failure) -> answer.cancel(false));
        Futures.onEnd(answer, (result, failure) -> {
            long bytes = failure == null ? size.applyAsLong(result) : 0;
            if (bytes > Memory.SMALL_BYTES) {
                largeResults.incrementAndGet();
            }
            if (bytes <= Memory.SMALL_BYTES
                    || waitingBytes.get() < (isRepeatable ? maxWaitingBytes / 2 : maxWaitingBytes)) {
                complete(handed, answer, bytes);
            } else {
                complete(handed, CompletableFuture.failedFuture(dropped(isRepeatable)), 0);
            }
        });
        return handed;
    }

    private <T> void complete(CompletableFuture<T> handed, CompletableFuture<T> answer, long bytes) {
        waitingBytes.addAndGet(bytes);
        workers.submit(bytes, () -> {
            Futures.completeWith(handed, () -> answer);
            waitingBytes.addAndGet(-bytes);
        });
    }

    /** The answer was not read, so it may have been a declared exception. */
    private static Problem dropped(boolean isRepeatable) {
        return isRepeatable
                ? Problem.resultDropped()
                : new Problem(
                        ProblemKind.OUTCOME_UNKNOWN,
                        "The gateway had too little memory for the cluster's answer. Give such calls an Idempotency-Key");
    }

    @Override
    public void close() {
        client.close();
    }
}
