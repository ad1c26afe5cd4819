package dev.quorate.benchmark.tpcc;

import dev.quorate.sample.kv.load.LoadClock;
import dev.quorate.sample.kv.load.LoadLoop;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** Terminals on threads of their own. Any failed call ends the run. */
final class Terminals implements AutoCloseable {
    private final List<Terminal> terminals;
    private final ThreadLocal<Terminal> ofThread;
    private final ExecutorService threads;

    Terminals(OrderEntry database, Scale scale, int count) {
        terminals = IntStream.range(0, count)
                .mapToObj(seed -> new Terminal(database, scale, seed))
                .toList();
        ofThread = ThreadLocal.withInitial(new ConcurrentLinkedQueue<>(terminals)::remove);
        threads = Executors.newFixedThreadPool(count);
    }

    long placedOrders() {
        return terminals.stream().mapToLong(Terminal::placedOrders).sum();
    }

    /** Each terminal begins a transaction as soon as its last one has ended. Returns the latencies in nanoseconds. */
    Histogram runFlatOut(Duration length) throws InterruptedException {
        Histogram latencies = new ConcurrentHistogram(3);
        LoadLoop.run(
                Collections.nCopies(terminals.size(), this::runNext),
                now -> now < length.toNanos(),
                (_, latency) -> latencies.recordValue(latency));
        return latencies;
    }

    Histogram runAt(int perSecond, long transactions) throws InterruptedException {
        Histogram latencies = new ConcurrentHistogram(3);
        long end = TimeUnit.SECONDS.toNanos(transactions) / perSecond;
        try (LoadClock clock = new LoadClock()) {
            LoadLoop loop = new LoadLoop(clock, now -> now < end, (_, latency) -> latencies.recordValue(latency));
            var _ = loop.startAt(perSecond, List.of(this::runNext), 0);
            loop.awaitSuccess();
        }
        return latencies;
    }

    private CompletableFuture<?> runNext() {
        return CompletableFuture.runAsync(() -> ofThread.get().runNext(), threads);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
