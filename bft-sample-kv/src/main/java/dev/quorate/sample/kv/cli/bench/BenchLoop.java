package dev.quorate.sample.kv.cli.bench;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Puts a load on a cluster: a warm-up, and then some periods that are measured, without a pause.
 *
 * <p>In a closed loop a request is due when the one before it has its result. At a rate it is due at a moment that was fixed
 * from the start, and its latency counts from then even if it had to wait in the client. A cluster that stands still for a
 * second so shows in all requests of that second, not just in those under way ("coordinated omission").
 *
 * <p>All times are in nanoseconds since the start of the load.
 */
final class BenchLoop {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long GRACE = SECOND;
    private static final long MAX_LATENCY = TimeUnit.MINUTES.toNanos(2);

    /** Time as the load sees it; tests have one of their own. */
    interface Clock {
        /** Since the start of the load. */
        long nanos();

        void after(long nanos, Runnable task);
    }

    private final BenchLoad load;
    private final List<Supplier<CompletableFuture<Void>>> clients;
    private final Clock clock;

    private final long measureFrom;
    private final long period;
    private final long end;
    /** Of the requests that were due in each period. */
    private final List<Histogram> latencies;

    private final LongAdder answered = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final AtomicLong planned = new AtomicLong();
    private final AtomicInteger running = new AtomicInteger();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile Throwable lastFailure;
    private volatile boolean stopped;

    /**
     * Nothing is sent yet.
     *
     * @param clients each sends one request when it is called
     */
    BenchLoop(
            BenchLoad load,
            List<Supplier<CompletableFuture<Void>>> clients,
            Clock clock,
            Duration warmup,
            Duration period,
            int periods) {
        this.load = load;
        this.clients = clients;
        this.clock = clock;
        this.measureFrom = warmup.toNanos();
        this.period = period.toNanos();
        this.end = measureFrom + periods * this.period;
        this.latencies = Stream.<Histogram>generate(() -> new ConcurrentHistogram(MAX_LATENCY, 3))
                .limit(periods)
                .toList();
    }

    /** Begins. What is returned completes after the last period, when no request is under way any more. */
    CompletableFuture<Void> start() {
        running.set(clients.size() * load.underWay());
        for (int i = 0; i < load.underWay(); i++) {
            clients.forEach(this::next);
        }
        return ended;
    }

    /** Ends the load early. */
    void stop() {
        stopped = true;
    }

    /** How many requests have got a result so far. */
    long answered() {
        return answered.sum();
    }

    /** How many requests ended without a result so far. */
    long failed() {
        return failed.sum();
    }

    /** Why the last one did. */
    Throwable lastFailure() {
        return lastFailure;
    }

    /** In nanoseconds, of the requests that were due in that period. Complete when the load has ended. */
    Histogram latencies(int ofPeriod) {
        return latencies.get(ofPeriod);
    }

    /** A client may have one more request under way. */
    private void next(Supplier<CompletableFuture<Void>> client) {
        long now = clock.nanos();
        long due = nextDue(now);
        while (due < end && now >= sendBefore(due)) {
            // The cluster does not keep up with the rate. This one is never sent, and would have taken longer than
            // that.
            record(due, now);
            due = nextDue(now);
        }
        if (due >= end || stopped) {
            if (running.decrementAndGet() == 0) {
                ended.complete(null);
            }
        } else if (due > now) {
            long at = due;
            clock.after(due - now, () -> send(client, at));
        } else {
            send(client, due);
        }
    }

    private long nextDue(long now) {
        if (load.rate().isEmpty()) {
            return now;
        }
        long number = planned.getAndIncrement();
        int rate = load.rate().getAsInt();
        return number / rate * SECOND + number % rate * SECOND / rate;
    }

    /** What piled up in the warm-up is left there; after the end, what is late has some time to go out. */
    private long sendBefore(long due) {
        return due < measureFrom ? measureFrom : end + GRACE;
    }

    private void send(Supplier<CompletableFuture<Void>> client, long due) {
        // Nobody waits for this future: both ends of a request lead to the next one.
        CompletableFuture<Void> unused = client.get().whenComplete((result, failure) -> {
            if (failure == null) {
                answered.increment();
                record(due, clock.nanos());
            } else {
                failed.increment();
                // Steps between the client and this one wrap what went wrong.
                lastFailure = failure instanceof CompletionException ? failure.getCause() : failure;
            }
            next(client);
        });
    }

    private void record(long due, long until) {
        if (due >= measureFrom) {
            latencies.get((int) ((due - measureFrom) / period)).recordValue(Math.min(until - due, MAX_LATENCY));
        }
    }
}
