package dev.quorate.sample.kv.cli;

import dev.quorate.core.ClusterConfig;
import dev.quorate.crypto.Bytes;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.shared.Connections;
import dev.quorate.sample.kv.load.LoadLoop;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Clients that have a number of operations carried out as fast as they can, several of each at a time. */
final class Load implements AutoCloseable {
    private final int outstanding;
    private final List<KvClient> clients = new ArrayList<>();
    private final AtomicLong completed = new AtomicLong();
    private final AtomicLong lastNanos = new AtomicLong();
    private final AtomicLong longestGapNanos = new AtomicLong();

    private Load(int outstanding) {
        this.outstanding = outstanding;
    }

    /** Clients 0, 1, …, of which each has so many operations under way at a time. */
    static Load connect(LocalCluster cluster, int clients, int outstanding) throws IOException {
        Load load = new Load(outstanding);
        ClusterConfig config = Connections.withTimeout(cluster.config(), Patience.LIMIT);
        for (int id = 0; id < clients; id++) {
            load.clients.add(KvClient.connect(config, cluster.folder().files().clientIdentity(config, id)));
        }
        return load;
    }

    KvClient client(int id) {
        return clients.get(id);
    }

    /** Puts {@code count} values of that size, over and over under the same {@code keys} keys. */
    void put(int count, int valueBytes, int keys) throws InterruptedException {
        run(i -> i < count, put(valueBytes, keys));
    }

    /** The same for as long as that holds. */
    void putWhile(BooleanSupplier goesOn, int valueBytes, int keys) throws InterruptedException {
        run(i -> goesOn.getAsBoolean(), put(valueBytes, keys));
    }

    /** Puts small values while the condition holds, and returns how many completed in a second. */
    double rateWhile(BooleanSupplier goesOn) throws InterruptedException {
        long before = completed();
        long start = System.nanoTime();
        putWhile(goesOn, 16, 100);
        return (completed() - before) * 1e9 / (System.nanoTime() - start);
    }

    /** Puts small values for some time, and returns how many completed in a second. */
    double rateFor(Duration time) throws InterruptedException {
        long end = System.nanoTime() + time.toNanos();
        return rateWhile(() -> System.nanoTime() - end < 0);
    }

    private BiFunction<KvClient, Integer, CompletableFuture<Void>> put(int valueBytes, int keys) {
        return (client, i) -> {
            byte[] value = new byte[valueBytes];
            // Not the same twice, so that nothing could be saved.
            for (int at = 0; at < valueBytes; at++) {
                value[at] = (byte) (i * 31 + at * 7);
            }
            return client.put(Writers.text("key-" + i % keys), Bytes.wrap(value));
        };
    }

    /** Has nothing done, {@code count} times. */
    void noops(int count) throws InterruptedException {
        run(i -> i < count, (client, _) -> client.noop(Bytes.EMPTY, 0));
    }

    private void run(IntPredicate goesOn, BiFunction<KvClient, Integer, CompletableFuture<Void>> operation)
            throws InterruptedException {
        AtomicInteger asked = new AtomicInteger();
        AtomicInteger sent = new AtomicInteger();
        longestGapNanos.set(0);
        lastNanos.set(System.nanoTime());
        LoadLoop.run(
                IntStream.range(0, clients.size() * outstanding)
                        .mapToObj(caller -> clients.get(caller % clients.size()))
                        .<LoadLoop.Caller>map(client -> () -> operation.apply(client, sent.getAndIncrement()))
                        .toList(),
                _ -> goesOn.test(asked.getAndIncrement()),
                (_, _) -> countResult());
    }

    private void countResult() {
        completed.incrementAndGet();
        long now = System.nanoTime();
        long gap = now - lastNanos.getAndSet(now);
        longestGapNanos.accumulateAndGet(gap, Math::max);
    }

    /** How many operations were carried out so far. On any thread. */
    long completed() {
        return completed.get();
    }

    /** The longest time between two results of the last run. */
    long longestGapNanos() {
        return longestGapNanos.get();
    }

    @Override
    public void close() {
        clients.forEach(KvClient::close);
    }
}
