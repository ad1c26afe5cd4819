package dev.quorate.benchmark.compare;

import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Seconds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** Writes to any contender as {@code kv bench --state 1 --entry 200 --request 100} does: each result leads to the next write. */
final class ClosedLoop {
    private static final int ENTRY_BYTES = 200;
    private static final int WRITE_BYTES = 100;
    private static final int ENTRIES = (1 << 20) / ENTRY_BYTES;
    private static final int FILLS_UNDER_WAY = 64;
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final Contender contender;
    private final Histogram latencyNanos = new ConcurrentHistogram(3);
    private final byte[] value = randomBytes(WRITE_BYTES);

    ClosedLoop(Contender contender) {
        this.contender = contender;
    }

    /** Writes the entries, and the keys beside them, so that the state keeps its size from then on. */
    void fill() throws InterruptedException {
        List<CompletableFuture<Void>> writes = new ArrayList<>();
        for (int entry = 0; entry < ENTRIES; entry++) {
            writes.add(contender.put(0, Arrays.copyOf(keyBeside(entry), Long.BYTES), randomBytes(ENTRY_BYTES)));
            writes.add(contender.put(0, keyBeside(entry), value));
            if (writes.size() == FILLS_UNDER_WAY || entry == ENTRIES - 1) {
                await(writes, PATIENCE);
                writes.clear();
            }
        }
    }

    /** Measures one turn. Throws if any write fails. */
    Turn run(Load load, Duration length) throws IOException, InterruptedException {
        contender.awaitReady();
        latencyNanos.reset();
        List<Member.Usage> before = usage();
        long start = System.nanoTime();
        await(startWriters(load, () -> System.nanoTime() - start < length.toNanos()), length.plus(PATIENCE));
        double seconds = (System.nanoTime() - start) / 1e9;
        List<Member.Usage> after = usage();

        double writes = (double) latencyNanos.getTotalCount();
        long busiestNanos = 0;
        List<Double> syncs = new ArrayList<>();
        for (int member = 0; member < after.size(); member++) {
            busiestNanos = Math.max(busiestNanos, after.get(member).nanosSince(before.get(member)));
            syncs.add((after.get(member).syncs() - before.get(member).syncs()) / writes);
        }
        return new Turn(
                writes / seconds, latencyNanos.getValueAtPercentile(50) / 1e6, busiestNanos / 1e3 / writes, syncs);
    }

    /** Makes exactly {@code count} writes, which must be at least one per writer. Throws if any fails. */
    void write(Load load, int count) throws InterruptedException {
        AtomicInteger left = new AtomicInteger(count - load.writers());
        await(startWriters(load, () -> left.getAndDecrement() > 0), PATIENCE);
    }

    private List<CompletableFuture<Void>> startWriters(Load load, BooleanSupplier continues) {
        List<CompletableFuture<Void>> writers = new ArrayList<>();
        for (int writer = 0; writer < load.writers(); writer++) {
            CompletableFuture<Void> ended = new CompletableFuture<>();
            writers.add(ended);
            writeWhile(continues, writer % load.connections(), ended);
        }
        return writers;
    }

    private void writeWhile(BooleanSupplier continues, int connection, CompletableFuture<Void> ended) {
        byte[] key = keyBeside(ThreadLocalRandom.current().nextInt(ENTRIES));
        long sent = System.nanoTime();
        var unused = contender
                .put(connection, key, value)
                .thenRun(() -> {
                    latencyNanos.recordValue(System.nanoTime() - sent);
                    if (continues.getAsBoolean()) {
                        writeWhile(continues, connection, ended);
                    } else {
                        ended.complete(null);
                    }
                })
                .exceptionally(failure -> {
                    ended.completeExceptionally(failure);
                    return null;
                });
    }

    private List<Member.Usage> usage() throws IOException, InterruptedException {
        List<Member.Usage> usage = new ArrayList<>();
        try {
            for (Member member : contender.members()) {
                usage.add(member.usage());
            }
        } catch (IOException e) {
            contender.awaitReady(); // If a member has ended, this says why.
            throw e;
        }
        return usage;
    }

    private void await(List<CompletableFuture<Void>> writes, Duration limit) throws InterruptedException {
        try {
            CompletableFuture.allOf(writes.toArray(CompletableFuture<?>[]::new))
                    .get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw CliException.failure(
                    "a write to " + contender.name() + " failed: "
                            + e.getCause().getMessage(),
                    e);
        } catch (TimeoutException e) {
            throw CliException.failure(contender.name() + " has not answered a write for " + Seconds.show(PATIENCE), e);
        }
    }

    private static byte[] keyBeside(long entry) {
        return ByteBuffer.allocate(Long.BYTES + 1).putLong(entry).array();
    }

    private static byte[] randomBytes(int length) {
        byte[] bytes = new byte[length];
        ThreadLocalRandom.current().nextBytes(bytes);
        return bytes;
    }
}
