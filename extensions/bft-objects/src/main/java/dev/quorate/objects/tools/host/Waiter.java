package dev.quorate.objects.tools.host;

import dev.quorate.core.service.LogText;
import dev.quorate.crypto.threads.Schedulers;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.LoggerFactory;

/** Provides a Toolbox with a clock, waiting, random tickets and a log. Simulations use one that runs on virtual time. */
public interface Waiter {
    /** The waiter that uses the machine's clock. */
    Waiter SYSTEM = new Waiter() {
        private final long start = System.nanoTime();
        private final ScheduledExecutorService timer = Schedulers.named("quorate-toolbox-timer");

        @Override
        public long now() {
            return System.nanoTime() - start;
        }

        @Override
        public boolean await(CompletableFuture<?> future, long deadline) throws InterruptedException {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            try {
                future.get(deadline - now(), TimeUnit.NANOSECONDS);
                return true;
            } catch (ExecutionException | CancellationException | TimeoutException e) {
                return future.isDone();
            }
        }

        @Override
        public void later(long nanos, Runnable action) {
            var _ = schedule(nanos, action);
        }

        @Override
        public Future<?> schedule(long nanos, Runnable action) {
            return timer.schedule(() -> runAndReport(action), nanos, TimeUnit.NANOSECONDS);
        }

        private void runAndReport(Runnable action) {
            try {
                action.run();
            } catch (RuntimeException | Error e) {
                warn("A renewal or release of a lease has failed unexpectedly: " + e);
            }
        }
    };

    /** A time that is decades away. Sums of a few such times do not overflow. */
    long NEVER = Long.MAX_VALUE / 4;

    enum LeaseFailure {
        LOST,
        NOT_RELEASED
    }

    /** Returns the nanoseconds since this clock started. The value never decreases. */
    long now();

    /** Waits until a future completes, normally or not, or until {@code deadline}. Returns whether it has completed. */
    boolean await(CompletableFuture<?> future, long deadline) throws InterruptedException;

    /** Runs an action on another thread after a delay. The action must not block. */
    void later(long nanos, Runnable action);

    /** Acts like {@link #later}. Cancelling the result may drop the action, so that no thread waits for it. */
    default Future<?> schedule(long nanos, Runnable action) {
        later(nanos, action);
        return CompletableFuture.completedFuture(null);
    }

    /** Returns a ticket that identifies a lease request. No other request of this client may have the same ticket. */
    default UUID newTicket() {
        return UUID.randomUUID();
    }

    /** Reports a failure that no caller is told of. */
    default void warn(String message) {
        LoggerFactory.getLogger("dev.quorate.objects.tools.Toolbox").warn(LogText.of(message));
    }

    /** Reports that the lease with this fencing token was lost or could not be released. */
    default void warn(LeaseFailure failure, long fencing, String message) {
        warn(message);
    }

    /** Returns the time at which {@code wait} elapses, counted from now. */
    default long deadline(Duration wait) {
        return now() + nanos(wait);
    }

    default void pauseUntil(long deadline) throws InterruptedException {
        await(new CompletableFuture<>(), deadline);
    }

    /** Converts a duration to nanoseconds, clamped to the range from 0 to {@link #NEVER}. */
    static long nanos(Duration span) {
        return Math.clamp(TimeUnit.NANOSECONDS.convert(span), 0, NEVER);
    }
}
