package dev.quorate.benchmark.tpcc;

import dev.quorate.operator.cli.CliException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** Terminals on threads of their own. Any failed call ends the run. */
final class Terminals implements AutoCloseable {
    private final List<Terminal> terminals;
    private final ExecutorService threads;

    Terminals(OrderEntry database, Scale scale, int count) {
        terminals = IntStream.range(0, count)
                .mapToObj(seed -> new Terminal(database, scale, seed))
                .toList();
        threads = Executors.newFixedThreadPool(count);
    }

    long placedOrders() {
        return terminals.stream().mapToLong(Terminal::placedOrders).sum();
    }

    /** Each terminal begins a transaction as soon as its last one has ended. Returns the latencies in nanoseconds. */
    Histogram runFlatOut(Duration length) throws InterruptedException {
        return run(System::nanoTime, System.nanoTime() + length.toNanos());
    }

    /** Latencies count from the time at which a transaction was due, so a stall cannot hide by holding up the load. */
    Histogram runAt(int perSecond, long transactions) throws InterruptedException {
        long pause = TimeUnit.SECONDS.toNanos(1) / perSecond;
        long began = System.nanoTime();
        AtomicLong nextDue = new AtomicLong(began);
        return run(() -> nextDue.getAndAdd(pause), began + transactions * pause);
    }

    private Histogram run(LongSupplier dueTimes, long end) throws InterruptedException {
        Histogram latencies = new ConcurrentHistogram(3);
        List<Callable<Void>> work = terminals.stream()
                .<Callable<Void>>map(terminal -> () -> {
                    for (long due = dueTimes.getAsLong(); due - end < 0; due = dueTimes.getAsLong()) {
                        Thread.sleep(Duration.ofNanos(due - System.nanoTime()));
                        terminal.runNext();
                        latencies.recordValue(System.nanoTime() - due);
                    }
                    return null;
                })
                .toList();
        try {
            for (Future<Void> ended : threads.invokeAll(work)) {
                ended.get();
            }
        } catch (ExecutionException e) {
            throw CliException.failure("a transaction failed: " + e.getCause().getMessage(), e);
        }
        return latencies;
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
