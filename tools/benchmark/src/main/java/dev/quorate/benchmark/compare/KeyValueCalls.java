package dev.quorate.benchmark.compare;

import dev.quorate.crypto.Bytes;
import dev.quorate.sample.kv.load.LoadLoop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * The reads or writes with which contenders are compared. Writes are those of {@code kv bench --state 1 --entry 200 --request
 * 100}. They go to keys beside the entries, so a read knows which value to expect. Among reads, they change an entry's first bytes instead.
 */
final class KeyValueCalls {
    private static final int ENTRY_BYTES = 200;
    private static final int WRITE_BYTES = 100;
    private static final int ENTRIES = (1 << 20) / ENTRY_BYTES;
    private static final int CHANGING_BYTES = 8;
    private static final int HOT_KEYS = 4;
    private static final int HOT_PERCENT = 90;
    private static final int FILLS_UNDER_WAY = 32;
    private static final List<Bytes> VALUES = Stream.generate(() -> Bytes.wrap(randomBytes(ENTRY_BYTES)))
            .limit(ENTRIES)
            .toList();

    private final Contender contender;
    private final Call call;
    private final Call reads;
    private final byte[] value = randomBytes(WRITE_BYTES);

    KeyValueCalls(Contender contender, Call call) {
        this(contender, call, call);
    }

    /** The same calls, but with another kind of read. */
    KeyValueCalls(Contender contender, Call call, Call reads) {
        this.reads = reads;
        this.contender = contender;
        this.call = call;
    }

    /** Writes the entries, and the keys beside them, so that the state keeps its size from then on. */
    void fill() throws InterruptedException {
        AtomicInteger begun = new AtomicInteger();
        AtomicInteger next = new AtomicInteger();
        LoadLoop.Caller write = () -> {
            int entry = next.getAndIncrement();
            return CompletableFuture.allOf(
                    contender.put(0, key(entry), VALUES.get(entry).toArray()),
                    contender.put(0, keyBeside(entry), value));
        };
        LoadLoop.run(Collections.nCopies(FILLS_UNDER_WAY, write), _ -> begun.getAndIncrement() < ENTRIES, (_, _) -> {});
    }

    /** Measures one turn. Throws if any call fails, or reads a wrong value. */
    Turn run(Load load, Duration length) throws IOException, InterruptedException {
        contender.awaitReady();
        Histogram latencyNanos = new ConcurrentHistogram(3);
        List<Member.Usage> before = usage();
        long start = System.nanoTime();
        LoadLoop.run(
                load.callers(this::send),
                now -> now < length.toNanos(),
                (_, latency) -> latencyNanos.recordValue(latency));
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

    /** Makes exactly {@code count} calls. Throws if any fails. */
    void repeat(Load load, int count) throws InterruptedException {
        AtomicInteger left = new AtomicInteger(count);
        LoadLoop.run(load.callers(this::send), _ -> left.getAndDecrement() > 0, (_, _) -> {});
    }

    private CompletableFuture<Void> send(int connection) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        int entry = random.nextInt(call.isHot && random.nextInt(100) < HOT_PERCENT ? HOT_KEYS : ENTRIES);
        if (call == Call.WRITES) {
            return contender.put(connection, keyBeside(entry), value);
        } else if (random.nextInt(100) < call.writePercent) {
            byte[] changed = VALUES.get(entry).toArray();
            ByteBuffer.wrap(changed).putLong(random.nextLong());
            return contender.put(connection, key(entry), changed);
        }
        CompletableFuture<Optional<Bytes>> read = switch (reads) {
            case ORDERED_READS -> contender.getOrdered(connection, key(entry));
            case LOCAL_READS -> contender.getLocally(connection, key(entry));
            case GATEWAY_READS -> contender.getThroughGateway(connection, key(entry));
            case WRITES, FAST_READS, MIXED_5, MIXED_50, HOT_5, HOT_50 -> contender.get(connection, key(entry));
        };
        return read.thenAccept(found -> {
            Bytes constant = VALUES.get(entry).last(ENTRY_BYTES - CHANGING_BYTES);
            if (found.filter(bytes -> bytes.length() == ENTRY_BYTES
                            && bytes.last(constant.length()).equals(constant))
                    .isEmpty()) {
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
