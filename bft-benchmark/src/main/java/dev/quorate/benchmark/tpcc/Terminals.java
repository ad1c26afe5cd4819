package dev.quorate.benchmark.tpcc;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.core.runtime.ClientView;
import dev.quorate.objects.ObjectClient;
import dev.quorate.operator.cli.CliException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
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

/** Terminals on threads of their own that share one client. Each write has an idempotency key. Any failed call ends the run. */
final class Terminals implements AutoCloseable {
    private final List<Terminal> terminals;
    private final ExecutorService threads;

    Terminals(BftClient client, Scale scale, int count) {
        BftClient keyed = new ClientView(client) {
            @Override
            public CompletableFuture<byte[]> invoke(byte[] operation) {
                return withNewKey().invoke(operation);
            }

            @Override
            public CompletableFuture<Receipt> invokeWithReceipt(byte[] operation) {
                return withNewKey().invokeWithReceipt(operation);
            }

            @Override
            public CompletableFuture<Receipt> readWithReceipt(byte[] operation) {
                return client.readWithReceipt(operation);
            }

            private BftClient withNewKey() {
                return new CallKey(UUID.randomUUID().toString()).on(client);
            }
        };
        OrderEntry database = ObjectClient.of(OrderEntry.class, keyed);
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
        return run(System::nanoTime, length);
    }

    /** Latencies count from the time at which a transaction was due, so a stall cannot hide by holding up the load. */
    Histogram runAt(int perSecond, Duration length) throws InterruptedException {
        AtomicLong nextDue = new AtomicLong(System.nanoTime());
        return run(() -> nextDue.getAndAdd(TimeUnit.SECONDS.toNanos(1) / perSecond), length);
    }

    private Histogram run(LongSupplier dueTimes, Duration length) throws InterruptedException {
        Histogram latencies = new ConcurrentHistogram(3);
        long end = System.nanoTime() + length.toNanos();
        List<Callable<Void>> work = terminals.stream()
                .<Callable<Void>>map(terminal -> () -> {
                    for (long due = dueTimes.getAsLong(); due - end < 0; due = dueTimes.getAsLong()) {
                        TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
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
