package dev.quorate.benchmark.compare;

import dev.quorate.crypto.Bytes;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Seconds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Calls any contender, and lets each result lead to the next call. Writes are those of {@code kv bench --state 1 --entry 200 --request
 * 100}. They go to keys beside the entries, so a read knows which value to expect.
 */
final class ClosedLoop {
    private static final int ENTRY_BYTES = 200;
    private static final int WRITE_BYTES = 100;
    private static final int ENTRIES = (1 << 20) / ENTRY_BYTES;
    private static final int FILLS_UNDER_WAY = 64;
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final List<Bytes> VALUES = Stream.generate(() -> Bytes.wrap(randomBytes(ENTRY_BYTES)))
            .limit(ENTRIES)
            .toList();

    private final Contender contender;
    private final Call call;
    private final Histogram latencyNanos = new ConcurrentHistogram(3);
    private final byte[] value = randomBytes(WRITE_BYTES);

    ClosedLoop(Contender contender, Call call) {
        this.contender = contender;
        this.call = call;
    }

    /** Writes the entries, and the keys beside them, so that the state keeps its size from then on. */
    void fill() throws InterruptedException {
        List<CompletableFuture<Void>> writes = new ArrayList<>();
        for (int entry = 0; entry < ENTRIES; entry++) {
            writes.add(contender.put(0, key(entry), VALUES.get(entry).toArray()));
            writes.add(contender.put(0, keyBeside(entry), value));
            if (writes.size() == FILLS_UNDER_WAY || entry == ENTRIES - 1) {
                await(writes, PATIENCE);
                writes.clear();
            }
        }
    }

    /** Measures one turn. Throws if any call fails, or reads a wrong value. */
    Turn run(Load load, Duration length) throws IOException, InterruptedException {
        contender.awaitReady();
        latencyNanos.reset();
        List<Member.Usage> before = usage();
        long start = System.nanoTime();
        await(startCallers(load, () -> System.nanoTime() - start < length.toNanos()), length.plus(PATIENCE));
        double seconds = (System.nanoTime() - start) / 1e9;
        List<Member.Usage> after = usage();

        double calls = (double) latencyNanos.getTotalCount();
        LongSummaryStatistics nanos = Member.nanosBetween(before, after).summaryStatistics();
        List<Double> syncs = new ArrayList<>();
        for (int member = 0; member < after.size(); member++) {

            syncs.add((after.get(member).syncs() - before.get(member).syncs()) / calls);
        }
        return new Turn(
                calls / seconds,
                latencyNanos.getValueAtPercentile(50) / 1e6,
                Math.max(0, nanos.getMax()) / 1e3 / calls,
                nanos.getSum() / 1e3 / calls,
                syncs);
    }

    /** Makes exactly {@code count} calls, which must be at least one per caller. Throws if any fails. */
    void repeat(Load load, int count) throws InterruptedException {
        AtomicInteger left = new AtomicInteger(count - load.callers());
        await(startCallers(load, () -> left.getAndDecrement() > 0), PATIENCE);
    }

    private List<CompletableFuture<Void>> startCallers(Load load, BooleanSupplier continues) {
        List<CompletableFuture<Void>> callers = new ArrayList<>();
        for (int caller = 0; caller < load.callers(); caller++) {
            CompletableFuture<Void> ended = new CompletableFuture<>();
            callers.add(ended);
            callWhile(continues, caller % load.connections(), ended);
        }
        return callers;
    }

    private void callWhile(BooleanSupplier continues, int connection, CompletableFuture<Void> ended) {
        int entry = ThreadLocalRandom.current().nextInt(ENTRIES);
        long sent = System.nanoTime();
        var _ = send(connection, entry)
                .thenRun(() -> {
                    latencyNanos.recordValue(System.nanoTime() - sent);
                    if (continues.getAsBoolean()) {
                        callWhile(continues, connection, ended);
                    } else {
                        ended.complete(null);
                    }
                })
                .exceptionally(failure -> {
                    ended.completeExceptionally(failure);
                    return null;
                });
    }

    private CompletableFuture<Void> send(int connection, int entry) {
        if (call == Call.WRITES) {
            return contender.put(connection, keyBeside(entry), value);
        }
        CompletableFuture<Optional<Bytes>> read = call == Call.LOCAL_READS
                ? contender.getLocally(connection, key(entry))
                : contender.get(connection, key(entry));
        return read.thenAccept(found -> {
            if (!found.equals(Optional.of(VALUES.get(entry)))) {
                throw new IllegalStateException("the value of entry " + entry + " is missing or wrong");
            }
        });
    }

    private List<Member.Usage> usage() throws IOException, InterruptedException {
        try {
            return Member.usageOf(contender.members());
        } catch (IOException e) {
            contender.awaitReady(); // If a member has ended, this says why.
            throw e;
        }
    }

    private void await(List<CompletableFuture<Void>> calls, Duration limit) throws InterruptedException {
        try {
            CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
                    .get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw CliException.failure(
                    "a call to " + contender.name() + " failed: " + e.getCause().getMessage(), e);
        } catch (TimeoutException e) {
            throw CliException.failure(contender.name() + " has not answered a call for " + Seconds.show(PATIENCE), e);
        }
    }

    private static byte[] key(long entry) {
        return ByteBuffer.allocate(Long.BYTES).putLong(entry).array();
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
