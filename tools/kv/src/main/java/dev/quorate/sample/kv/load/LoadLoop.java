package dev.quorate.sample.kv.load;

import dev.quorate.core.InvocationException;
import dev.quorate.operator.cli.CliException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongPredicate;

/**
 * Puts a load on a service, and counts how the requests end. Thread-safe.
 *
 * <p>In a closed loop a request is due when the one before it has its result. At a rate it is due at a moment that was fixed
 * from the start, and its latency counts from then even if it had to wait in the client. A cluster that stands still for a
 * second so shows in all requests of that second, not just in those in flight ("coordinated omission"). The rate is offered
 * whatever the cluster does, so the clients may refuse requests.
 *
 * <p>All times are in nanoseconds since the start of the load.
 */
public final class LoadLoop {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    /** Every client gives up on a request sooner. */
    private static final Duration LONGEST_SILENCE = Duration.ofMinutes(3);

    /** Waking up for each request of a high rate would take the cores from a cluster on the same machine. */
    private static final long SHORTEST_PAUSE = TimeUnit.MICROSECONDS.toNanos(500);

    /** Time as the load sees it; tests have one of their own. */
    public interface Clock {
        /** Since the start of the load. */
        long nanos();

        void after(long nanos, Runnable task);
    }

    /** Sends one request. */
    public interface Caller {
        CompletableFuture<?> call();
    }

    /** Hears of each request that got a result. */
    public interface Listener {
        void onResult(long due, long latency);
    }

    private final Clock clock;
    private final LongPredicate continues;
    private final Listener listener;

    private final LongAdder offered = new LongAdder();
    private final LongAdder answered = new LongAdder();
    private final LongAdder refused = new LongAdder();
    private final LongAdder failed = new LongAdder();
    /** The requests in flight, and one more until the last has been sent. */
    private final AtomicInteger running = new AtomicInteger(1);

    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final CompletableFuture<Throwable> firstFailure = new CompletableFuture<>();
    private volatile Throwable lastFailure;
    private volatile boolean stopped;

    /** @param continues whether a request may be sent at this time. A closed loop asks once for each */
    public LoadLoop(Clock clock, LongPredicate continues, Listener listener) {
        this.clock = clock;
        this.continues = continues;
        this.listener = listener;
    }

    /** Runs a closed loop to its end, or throws at the first failure. */
    public static void run(List<Caller> callers, LongPredicate continues, Listener listener)
            throws InterruptedException {
        try (LoadClock clock = new LoadClock()) {
            LoadLoop loop = new LoadLoop(clock, continues, listener);
            var _ = loop.firstFailure.thenRun(loop::stop);
            var _ = loop.startClosed(callers);
            loop.awaitSuccess();
        }
    }

    /** Gives each caller one request in flight. The future completes when the load has ended, and none is in flight any more. */
    public CompletableFuture<Void> startClosed(List<Caller> callers) {
        running.addAndGet(callers.size());
        callers.forEach(this::next);
        finishOne();
        return ended;
    }

    /** Sends so many requests in a second, through the callers in turn. Those that this process misses before {@code warmup} are dropped. */
    public CompletableFuture<Void> startAt(int rate, List<Caller> callers, long warmup) {
        clock.after(0, () -> offer(0, rate, callers, warmup));
        return ended;
    }

    /** Waits for the end of the load. Throws as soon as a request is refused, fails or hangs. */
    public void awaitSuccess() throws InterruptedException {
        CompletableFuture<?> either = CompletableFuture.anyOf(ended, firstFailure);
        while (!either.isDone()) {
            long before = answered();
            try {
                either.get(LONGEST_SILENCE.toMinutes(), TimeUnit.MINUTES);
            } catch (TimeoutException | ExecutionException e) {
                if (answered() == before) {
                    firstFailure.complete(new TimeoutException("no answer for minutes"));
                }
            }
        }
        if (firstFailure.isDone()) {
            stop();
            throw CliException.failure("a call failed: " + firstFailure.join().getMessage(), firstFailure.join());
        }
    }

    /** Ends the load early. */
    public void stop() {
        stopped = true;
    }

    /** How many requests were given to the clients so far. */
    public long offered() {
        return offered.sum();
    }

    /** How many requests the clients have refused so far, because the load is too high. */
    public long refused() {
        return refused.sum();
    }

    /** How many requests have got a result so far. */
    public long answered() {
        return answered.sum();
    }

    /** How many other requests ended without a result so far. */
    public long failed() {
        return failed.sum();
    }

    /** Why the last one did. */
    public Throwable lastFailure() {
        return lastFailure;
    }

    private void next(Caller caller) {
        long now = clock.nanos();
        if (stopped || !continues.test(now)) {
            finishOne();
        } else {
            send(caller, now, () -> next(caller));
        }
    }

    /** Sends all requests that are due, from that of number {@code first} on. */
    private void offer(long first, int rate, List<Caller> callers, long warmup) {
        for (long number = first; ; number++) {
            long due = number / rate * SECOND + number % rate * SECOND / rate;
            long now = clock.nanos();
            if (stopped || !continues.test(Math.max(due, now))) {
                finishOne();
                return;
            }
            if (due > now) {
                long next = number;
                clock.after(Math.max(due - now, SHORTEST_PAUSE), () -> offer(next, rate, callers, warmup));
                return;
            }
            if (due < warmup && now >= warmup) {
                continue; // Catching up would raise the rate that is measured.
            }
            running.incrementAndGet();
            send(callers.get((int) (number % callers.size())), due, this::finishOne);
        }
    }

    private void finishOne() {
        if (running.decrementAndGet() == 0) {
            ended.complete(null);
        }
    }

    private void send(Caller caller, long due, Runnable afterwards) {
        offered.increment();
        var _ = caller.call().handle((_, failure) -> {
            if (failure == null) {
                answered.increment();
                listener.onResult(due, clock.nanos() - due);
            } else {
                // Steps between the client and this one wrap what went wrong.
                count(failure instanceof CompletionException ? failure.getCause() : failure);
            }
            afterwards.run();
            return null;
        });
    }

    private void count(Throwable failure) {
        firstFailure.complete(failure);
        if (failure instanceof InvocationException e && e.reason() == InvocationException.Reason.OVERLOADED) {
            refused.increment();
        } else {
            failed.increment();
            lastFailure = failure;
        }
    }
}
