package dev.quorate.sample.kv.cli.bench;

import dev.quorate.sample.kv.load.LoadLoop;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** A load with a warm-up, and then some periods that are measured, without a pause. */
final class BenchPeriods {
    private static final long MAX_LATENCY = TimeUnit.MINUTES.toNanos(2);

    private final LoadLoop loop;
    private final long warmup;
    private final long period;
    private final List<Histogram> latencies;

    BenchPeriods(LoadLoop.Clock clock, Duration warmup, Duration period, int periods) {
        this.warmup = warmup.toNanos();
        this.period = period.toNanos();
        this.latencies = Stream.<Histogram>generate(() -> new ConcurrentHistogram(MAX_LATENCY, 3))
                .limit(periods)
                .toList();
        long end = this.warmup + periods * this.period;
        this.loop = new LoadLoop(clock, now -> now < end, this::record);
    }

    /** The future completes after the last period, when no request is in flight any more. */
    CompletableFuture<Void> start(BenchLoad load, List<LoadLoop.Caller> clients) {
        return load.rate().isPresent()
                ? loop.startAt(load.rate().getAsInt(), clients, warmup)
                : loop.startClosed(Collections.nCopies(load.underWay(), clients).stream()
                        .flatMap(List::stream)
                        .toList());
    }

    LoadLoop loop() {
        return loop;
    }

    /** In nanoseconds, of the requests that were due in that period and got a result. Complete when the load has ended. */
    Histogram latencies(int ofPeriod) {
        return latencies.get(ofPeriod);
    }

    private void record(long due, long latency) {
        if (due >= warmup) {
            latencies.get((int) ((due - warmup) / period)).recordValue(Math.min(latency, MAX_LATENCY));
        }
    }
}
