package dev.quorate.objects.load;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.CallRules;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.keyed.KeyedFormat;
import dev.quorate.core.message.Request;
import dev.quorate.core.runtime.Blocking;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.Loader.RefusedRowException;
import dev.quorate.objects.UnfitException;
import dev.quorate.objects.call.RemoteMethod;
import dev.quorate.objects.codec.Codecs;
import dev.quorate.objects.journal.Journal;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** One run of a load, on the caller's thread. Each batch has an idempotency key, which the {@link ProgressFile} holds before it is sent. */
public final class Load {
    /** One is ordered while the other runs. More would each be smaller, and replicas write a checkpoint after a number of batches. */
    private static final int IN_FLIGHT = 2;

    private static final int MAX_BATCH_BYTES = 512 << 10;

    private static final Duration PAUSE_BEFORE_RETRY = Duration.ofMillis(200);
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    /** {@code skipped} hears of each refused row. If it is empty, such a row ends the run. */
    public record Settings(RemoteMethod method, boolean isOrdered, Optional<Consumer<RefusedRowException>> skipped) {
        public Settings {
            if (method.isReadOnly()
                    || !Arrays.equals(method.method().getParameterTypes(), new Class<?>[] {List.class})) {
                throw new UnfitException(
                        method.name() + " cannot load rows: choose a method that writes, and takes one List");
            }
        }
    }

    /** Either an answer or a failure. */
    private record Ended(Batch batch, Bytes answer, Throwable failure, long atNanos) {}

    private final BftClient client;
    private final Settings settings;
    private final LongConsumer progress;
    private final Optional<ClusterConfig> cluster;
    private final Limits limits;
    private final BatchSize size;
    private final Deque<Batch> waiting = new ArrayDeque<>();
    private final BlockingQueue<Ended> ended = new LinkedBlockingQueue<>();
    private ProgressFile file;
    private int inFlight;
    private long lastEndedSerial;

    /** By the wall clock, which also runs while this machine sleeps and outcomes expire. */
    private Instant lastEnded = Instant.now();

    /** What ends the run once the batches in flight have ended. */
    private Optional<Exception> stop = Optional.empty();

    public Load(BftClient client, Settings settings, LongConsumer progress) {
        this.client = client;
        this.settings = settings;
        this.progress = progress;
        this.cluster = clusterOf(client);
        this.limits =
                cluster.map(ClusterConfig::limits).orElse(CallRules.newest().limits());
        // Clients complain of calls that take half of this time.
        this.size = new BatchSize(Duration.ofMillis(limits.get(Limit.CLIENT_RETRY) / 4));
    }

    private static Optional<ClusterConfig> clusterOf(BftClient client) {
        try {
            return Optional.of(client.cluster());
        } catch (UnsupportedOperationException e) {
            return Optional.empty(); // A client for unit tests.
        }
    }

    /**
     * Returns how many rows all runs have loaded.
     *
     * @param source identifies the input, and must be the same in every run
     */
    public long run(Iterator<?> rows, String source, Path progressFile) throws IOException, InterruptedException {
        RemoteMethod method = settings.method();
        String subject = method.name() + " "
                + cluster.map(config -> config.clusterId().toHex()).orElse("") + " " + source;
        Type rowType = ((ParameterizedType) method.method().getGenericParameterTypes()[0]).getActualTypeArguments()[0];
        try (ProgressFile opened = new ProgressFile(progressFile, subject)) {
            file = opened;
            Input input = new Input(rows, Codecs.of(rowType));
            input.catchUp(file);
            if (!file.open.isEmpty() || rows.hasNext()) {
                requireOutcomesKept();
                sendEmptyBatch();
                waiting.addAll(file.open);
                sendAll(input);
                file.write();
            }
            if (stop.orElse(null) instanceof RefusedRowException refused) {
                throw refused;
            } else if (stop.isPresent()) {
                throw new IOException(
                        "the load has stopped, and resumes if you run it again: "
                                + stop.get().getMessage(),
                        stop.get());
            }
            return file.loaded;
        }
    }

    /** Another client, or one that comes too late, would not find the outcomes of the open batches, and so repeat them. */
    private void requireOutcomesKept() throws IOException, InterruptedException {
        Duration kept = Duration.ofSeconds(limits.get(Limit.KEYED_CALL_SECONDS));
        Duration safe = kept.minusMillis(Request.retryMarginMillis(limits));
        Instant oldest = Instant.now().minus(Collections.max(List.of(safe, kept.dividedBy(2))));
        for (Batch batch : file.open) {
            if (batch.isRepeated
                    && outcomeOf(batch.witness)
                            .filter(outcome -> outcome.time().isAfter(oldest))
                            .isEmpty()) {
                throw new IOException("the cluster can no longer tell whether " + batch
                        + " arrived, because the last run"
                        + " was too long ago, or used another client. Of the rows up to " + file.rowsRead + ", only "
                        + file.open + " may be missing: look for them, and load what is missing as a new load");
            }
        }
    }

    /** Finds a missing right or method before any row is blamed, and is the first witness. */
    private void sendEmptyBatch() throws IOException, InterruptedException {
        lastEndedSerial = ++file.lastSerial;
        file.write();
        try {
            persistently(() -> send(lastEndedSerial, encode(List.of())));
        } catch (InvocationException e) {
            if (e.reason() != InvocationException.Reason.SERVICE_FAILED) { // A method need not expect an empty list.
                throw e;
            }
        }
    }

    private void sendAll(Input input) throws IOException, InterruptedException {
        int maxBytes = Math.min(MAX_BATCH_BYTES, limits.get(Limit.MAX_OPERATION_BYTES) / 2);
        do {
            while (stop.isEmpty() && inFlight < (settings.isOrdered() ? 1 : IN_FLIGHT)) {
                Optional<Batch> next =
                        Optional.ofNullable(waiting.poll()).or(() -> input.nextBatch(size.rows(), maxBytes, file));
                if (next.isEmpty()) {
                    break;
                }
                begin(next.get());
            }
            if (inFlight > 0) {
                onEnded(ended.take());
            }
        } while (inFlight > 0 || (stop.isEmpty() && (!waiting.isEmpty() || input.hasMore())));
    }

    private void begin(Batch batch) throws IOException {
        byte[] call;
        try {
            call = encode(batch.presentRows());
        } catch (RuntimeException e) {
            if (batch.isRepeated) {
                stop = Optional.of(e); // An earlier run has sent it, with other code or limits.
            } else {
                onRefused(batch, e);
            }
            return;
        }
        if (batch.serial == 0) {
            batch.serial = ++file.lastSerial;
            batch.witness = lastEndedSerial;
            file.write();
        }
        batch.sentNanos = System.nanoTime();
        var _ = send(batch.serial, call)
                .thenApply(Bytes::wrap)
                .whenComplete((answer, failure) -> ended.add(new Ended(batch, answer, failure, System.nanoTime())));
        inFlight++;
    }

    private byte[] encode(List<Object> rows) {
        byte[] call = RemoteMethod.through(client, () -> settings.method().encode(new Object[] {rows}));
        limits.requireOperationFits(call.length + KeyedFormat.HEADER_BYTES);
        return call;
    }

    private CompletableFuture<byte[]> send(long serial, byte[] call) {
        return file.keyOf(serial).on(client).invoke(call);
    }

    private void onEnded(Ended end) throws IOException, InterruptedException {
        inFlight--;
        Batch batch = end.batch();
        Throwable failure = end.failure() instanceof CompletionException wrapped ? wrapped.getCause() : end.failure();
        if (failure == null) {
            size.onAnswered(batch.count, end.atNanos() - batch.sentNanos);
            settle(batch, new CallKey.Outcome("", Instant.EPOCH, CallKey.Outcome.Kind.RETURNED, end.answer()));
        } else if (failure instanceof InvocationException e && isTransient(e)) {
            batch.isRepeated = true;
            size.onAnswered(batch.count, Long.MAX_VALUE);
            waiting.addFirst(batch);
            stop = pausesForRetry() ? stop : Optional.of(e);
        } else {
            // Only a kept outcome proves what became of all attempts with this key.
            Optional<CallKey.Outcome> kept = batch.isRepeated ? outcomeOf(batch.serial) : Optional.empty();
            if (kept.isPresent()) {
                settle(batch, kept.get());
            } else {
                onFailed(batch, (Exception) failure);
            }
        }
    }

    private void onFailed(Batch batch, Exception failure) {
        InvocationException.Reason reason =
                failure instanceof InvocationException e ? e.reason() : InvocationException.Reason.REFUSED;
        if (reason == InvocationException.Reason.RESULT_TOO_LARGE) {
            onTooLarge(batch, failure);
        } else if (batch.isRepeated
                || (reason != InvocationException.Reason.REFUSED && reason != InvocationException.Reason.SERVICE_FAILED)
                || (failure instanceof InvocationException e && CallKey.isOverQuota(e))) {
            stop = Optional.of(failure); // A copy of the call may still run, so the batch keeps its key.
        } else {
            onRefused(batch, failure);
        }
    }

    private void settle(Batch batch, CallKey.Outcome outcome) {
        lastEndedSerial = batch.isRepeated ? lastEndedSerial : batch.serial;
        try {
            if (settings.method().hasThrown(outcome.result())) {
                settings.method().decode(outcome.result());
            }
        } catch (Exception e) {
            if (outcome.kind() == CallKey.Outcome.Kind.TOO_LARGE) {
                onTooLarge(batch, e);
            } else {
                onRefused(batch, e);
            }
            return;
        }
        onLoaded(batch);
    }

    /** The reason of a refusal may be too large, too. With a budget, it is the only reply that can be. */
    private void onTooLarge(Batch batch, Exception failure) {
        boolean hasBudget =
                clusterOf(client).map(CallRules::of).orElse(CallRules.newest()).hasBudget();
        if (hasBudget || settings.method().resultType() == void.class) {
            onRefused(batch, failure);
        } else {
            stop = Optional.of(new IOException(
                    "the reply for " + batch + " is too large to tell whether they arrived. Load with a void method"));
        }
    }

    private void onLoaded(Batch batch) {
        lastEnded = Instant.now();
        file.open.remove(batch);
        file.loaded += batch.presentRows().size();
        progress.accept(file.loaded);
    }

    /** No attempt has had an effect, and none will. */
    private void onRefused(Batch batch, Exception cause) {
        lastEnded = Instant.now();
        batch.serial = 0;
        batch.isRepeated = false;
        if (batch.presentRows().isEmpty()) {
            file.open.remove(batch);
        } else if (cause instanceof InvocationException e && Journal.isFull(e)) {
            stop = Optional.of(cause);
        } else if (batch.count > 1) {
            size.onRefused(batch.count);
            List<Batch> halves = batch.halves();
            file.open.remove(batch);
            file.open.addAll(halves);
            halves.reversed().forEach(waiting::addFirst);
        } else if (settings.skipped().isPresent()) {
            settings.skipped().get().accept(new RefusedRowException(batch.first, cause));
            file.open.remove(batch);
        } else {
            stop = stop.or(() -> Optional.of(new RefusedRowException(batch.first, cause)));
        }
    }

    private Optional<CallKey.Outcome> outcomeOf(long serial) throws InterruptedException {
        return persistently(() -> file.keyOf(serial).outcome(client));
    }

    /** Makes a call that is safe to repeat. */
    private <T> T persistently(Supplier<CompletableFuture<T>> call) throws InterruptedException {
        while (true) {
            try {
                return Blocking.get(call);
            } catch (InvocationException e) {
                if (!isTransient(e) || !pausesForRetry()) {
                    throw e;
                }
            }
        }
    }

    private static boolean isTransient(InvocationException failure) {
        return switch (failure.reason()) {
            case TIMEOUT, OVERLOADED, SESSION_EVICTED, NUMBER_TOO_OLD -> true;
            case REFUSED, SERVICE_FAILED, RESULT_TOO_LARGE, CLOSED -> false;
        };
    }

    /** Pauses, and returns whether to try again. */
    private boolean pausesForRetry() throws InterruptedException {
        Thread.sleep(PAUSE_BEFORE_RETRY);
        return Instant.now().isBefore(lastEnded.plus(PATIENCE));
    }
}
