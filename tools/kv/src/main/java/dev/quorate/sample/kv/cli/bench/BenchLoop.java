package dev.quorate.sample.kv.cli.bench;

import dev.quorate.core.InvocationException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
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
 * second so shows in all requests of that second, not just in those in flight ("coordinated omission"). The rate is offered
 * whatever the cluster does, so the clients may refuse requests. Latencies are those of the requests that got a result.
 *
 * <p>All times are in nanoseconds since the start of the load.
 */
final class BenchLoop {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_LATENCY = TimeUnit.MINUTES.toNanos(2);

    /** Waking up for each request of a high rate would take the cores from a cluster on the same machine. */
    private static final long SHORTEST_PAUSE = TimeUnit.MICROSECONDS.toNanos(500);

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

    private final LongAdder offered = new LongAdder();
    private final LongAdder answered = new LongAdder();
    private final LongAdder refused = new LongAdder();
    private final LongAdder failed = new LongAdder();
    /** The requests in flight, and one more for each sender that has not ended. */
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

    /** Begins. What is returned completes after the last period, when no request is in flight any more. */
    CompletableFuture<Void> start() {
        if (load.rate().isPresent()) {
            running.set(1);
            clock.after(0, () -> offer(0));
        } else {
            running.set(1 + clients.size() * load.underWay());
            for (int i = 0; i < load.underWay(); i++) {
                clients.forEach(this::next);
            }
            finishOne();
        }
        return ended;
    }

    /** Ends the load early. */
    void stop() {
        stopped = true;
    }

    /** How many requests were given to the clients so far. */
    long offered() {
        return offered.sum();
    }

    /** How many requests the clients have refused so far, because the load is too high. */
    long refused() {
        return refused.sum();
    }

    /** How many requests have got a result so far. */
    long answered() {
        return answered.sum();
    }

    /** How many other requests ended without a result so far. */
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

    /** In a closed loop, a client may have one more request in flight. */
    private void next(Supplier<CompletableFuture<Void>> client) {
        long now = clock.nanos();
        if (now >= end || stopped) {
            finishOne();
        } else {
            send(client, now, () -> next(client));
        }
    }

    /** At a rate, gives the clients in turn all requests that are due, from that of number {@code first} on. */
    private void offer(long first) {
        int rate = load.rate().getAsInt();
        for (long number = first; ; number++) {
            long due = number / rate * SECOND + number % rate * SECOND / rate;
            long now = clock.nanos();
            if (Math.max(due, now) >= end || stopped) {
                finishOne();
                return;
            }
            if (due > now) {
                long next = number;
                clock.after(Math.max(due - now, SHORTEST_PAUSE), () -> offer(next));
                return;
            }
            if (due < measureFrom && now >= measureFrom) {
                continue; // This process fell behind in the warm-up. Catching up would raise the rate that is measured.
            }
            running.incrementAndGet();
            send(clients.get((int) (number % clients.size())), due, this::finishOne);
        }
    }

    private void finishOne() {
        if (running.decrementAndGet() == 0) {
            ended.complete(null);
        }
    }

    private void send(Supplier<CompletableFuture<Void>> client, long due, Runnable afterwards) {
        offered.increment();
        // Nobody waits for this future: the request is counted whichever way it ends.
        CompletableFuture<Void> _ = client.get().handle((result, failure) -> {
            if (failure == null) {
                answered.increment();
                record(due, clock.nanos());
            } else {
                // Steps between the client and this one wrap what went wrong.
                count(failure instanceof CompletionException ? failure.getCause() : failure);
            }
            afterwards.run();
            return null;
        });
    }

    private void count(Throwable failure) {
        if (failure instanceof InvocationException e && e.reason() == InvocationException.Reason.OVERLOADED) {
            refused.increment();
        } else {
            failed.increment();
            lastFailure = failure;
        }
    }

    private void record(long due, long until) {
        if (due >= measureFrom) {
            latencies.get((int) ((due - measureFrom) / period)).recordValue(Math.min(until - due, MAX_LATENCY));
        }
    }
}
