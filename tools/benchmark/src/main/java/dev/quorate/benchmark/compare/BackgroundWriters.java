package dev.quorate.benchmark.compare;

import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Keeps writes in flight until it is stopped. Unlike {@link ClosedLoop}, it counts failures and goes on. Thread-safe. */
final class BackgroundWriters implements AutoCloseable {
    /** Keeps a writer that is refused at once from spinning. */
    private static final long PAUSE_AFTER_FAILURE_MILLIS = 100;

    /** Both systems give up long before. */
    private static final long TIMEOUT_MINUTES = 3;

    /** An acknowledged write, with times from {@link System#nanoTime}. */
    record Write(Bytes key, long beginNanos, long endNanos) {
        double seconds() {
            return (endNanos - beginNanos) / 1e9;
        }
    }

    private final List<Write> acknowledged = Collections.synchronizedList(new ArrayList<>());
    private final AtomicInteger failed = new AtomicInteger();
    private final AtomicLong begun = new AtomicLong();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean isStopping;

    /** Starts to write to so many keys in rotation. */
    BackgroundWriters(Contender contender, Load load, int valueBytes, long keys) {
        for (int writer = 0; writer < load.connections() * load.underWay(); writer++) {
            int connection = writer % load.connections();
            threads.add(new Thread(() -> write(contender, connection, valueBytes, keys), "writer-" + writer));
        }
        threads.forEach(Thread::start);
    }

    private void write(Contender contender, int connection, int valueBytes, long keys) {
        try {
            while (!isStopping) {
                byte[] key = ByteBuffer.allocate(Long.BYTES)
                        .putLong(begun.getAndIncrement() % keys)
                        .array();
                byte[] value = new byte[valueBytes];
                ThreadLocalRandom.current().nextBytes(value);
                long begin = System.nanoTime();
                try {
                    contender.put(connection, key, value).get(TIMEOUT_MINUTES, TimeUnit.MINUTES);
                    acknowledged.add(new Write(Bytes.wrap(key), begin, System.nanoTime()));
                } catch (ExecutionException | TimeoutException e) {
                    failed.incrementAndGet();
                    Thread.sleep(PAUSE_AFTER_FAILURE_MILLIS);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    List<Write> acknowledged() {
        return List.copyOf(acknowledged);
    }

    int failed() {
        return failed.get();
    }

    /** The writes that were acknowledged since a time. */
    Period since(long beginNanos) {
        List<Write> writes = acknowledged().stream()
                .filter(write -> write.endNanos() >= beginNanos)
                .sorted(Comparator.comparingLong(Write::endNanos))
                .toList();
        return new Period(beginNanos, System.nanoTime(), writes);
    }

    /** Has its writes in the order of their acknowledgements. */
    record Period(long beginNanos, long endNanos, List<Write> writes) {
        double writesPerSecond() {
            return 1e9 * writes.size() / (endNanos - beginNanos);
        }

        double slowestSeconds() {
            return writes.stream().mapToDouble(Write::seconds).max().orElse(Double.NaN);
        }

        double medianSeconds() {
            return writes.stream()
                    .mapToDouble(Write::seconds)
                    .sorted()
                    .skip(writes.size() / 2)
                    .findFirst()
                    .orElse(Double.NaN);
        }

        /** The longest time without an acknowledgement. */
        double pauseSeconds() {
            long longest = 0;
            long last = beginNanos;
            for (Write write : writes) {
                longest = Math.max(longest, write.endNanos() - last);
                last = write.endNanos();
            }
            return Math.max(longest, endNanos - last) / 1e9;
        }
    }

    /** Stops writing, and waits for the writes that are in flight. */
    void drain() throws InterruptedException {
        isStopping = true;
        for (Thread thread : threads) {
            thread.join();
        }
    }

    @Override
    public void close() {
        isStopping = true;
        threads.forEach(Thread::interrupt);
    }
}
