package dev.quorate.benchmark.compare;

import dev.quorate.crypto.Bytes;
import dev.quorate.sample.kv.load.LoadClock;
import dev.quorate.sample.kv.load.LoadLoop;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Keeps writes in flight until it is stopped, and records each. It counts failures, and goes on. Thread-safe. */
final class BackgroundWriters implements AutoCloseable {
    /** Keeps a writer that is refused at once from spinning. */
    private static final Executor AFTER_A_PAUSE = CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS);

    /** Both systems give up long before. */
    private static final long TIMEOUT_MINUTES = 3;

    /** An acknowledged write, with times from {@link System#nanoTime}. */
    record Write(Bytes key, long beginNanos, long endNanos) {
        double seconds() {
            return (endNanos - beginNanos) / 1e9;
        }
    }

    private final List<Write> acknowledged = Collections.synchronizedList(new ArrayList<>());
    private final AtomicLong begun = new AtomicLong();
    private final LoadClock clock = new LoadClock();
    private final LoadLoop loop = new LoadLoop(clock, _ -> true, (_, _) -> {});
    private final CompletableFuture<Void> ended;

    /** Starts to write to so many keys in rotation. */
    BackgroundWriters(Contender contender, Load load, int valueBytes, long keys) {
        ended = loop.startClosed(load.callers(connection -> {
            byte[] key = ByteBuffer.allocate(Long.BYTES)
                    .putLong(begun.getAndIncrement() % keys)
                    .array();
            byte[] value = new byte[valueBytes];
            ThreadLocalRandom.current().nextBytes(value);
            long begin = System.nanoTime();
            return contender
                    .put(connection, key, value)
                    .orTimeout(TIMEOUT_MINUTES, TimeUnit.MINUTES)
                    .thenRun(() -> acknowledged.add(new Write(Bytes.wrap(key), begin, System.nanoTime())))
                    .exceptionallyComposeAsync(CompletableFuture::failedFuture, AFTER_A_PAUSE);
        }));
    }

    List<Write> acknowledged() {
        return List.copyOf(acknowledged);
    }

    long failed() {
        return loop.failed() + loop.refused();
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
    void drain() {
        loop.stop();
        ended.join();
    }

    @Override
    public void close() {
        loop.stop();
        clock.close();
    }
}
