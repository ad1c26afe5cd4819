package dev.quorate.core.runtime;

import dev.quorate.core.InvocationException;
import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.client.Failures;
import dev.quorate.crypto.threads.Schedulers;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * How the blocking methods of a client wait for a call.
 *
 * <p>A failed call throws its {@link InvocationException} with the caller's stack, or a {@link CompletionException} around any
 * other failure.
 */
public final class Blocking {
    /** Lets an interrupted thread finish its work, or clean up in {@code finally}, while the cluster answers. */
    private static final Duration GRACE = Duration.ofSeconds(1);

    /** Whether the thread must not wait: a client's event loop could not receive the result, and a close action's calls start later. */
    private static final ThreadLocal<Boolean> IS_IN_CALLBACK = new ThreadLocal<>();

    private Blocking() {}

    public static void setInCallback(boolean isInCallback) {
        IS_IN_CALLBACK.set(isInCallback ? Boolean.TRUE : null);
    }

    public static boolean isInCallback() {
        return IS_IN_CALLBACK.get() != null;
    }

    /** Every blocking method calls this before it sends anything. */
    public static void requireMayWait() {
        if (isInCallback()) {
            throw new IllegalStateException("a client callback must not wait, so this call was not sent. Use an"
                    + " asynchronous one with thenCompose, or run the callback on another thread with thenApplyAsync");
        }
    }

    /** Makes a call and waits, in a method that declares {@link InterruptedException}. An interrupt cancels the call at once. */
    public static <T> T get(Supplier<CompletableFuture<T>> sending) throws InterruptedException {
        requireMayWait();
        CompletableFuture<T> call = sending.get();
        try {
            return call.get();
        } catch (InterruptedException e) {
            call.cancel(false);
            throw e;
        } catch (ExecutionException e) {
            return resultOf(call);
        }
    }

    /**
     * Makes a call and waits, in a method that cannot throw {@link InterruptedException}. An interrupted thread keeps its flag and waits one more
     * second. Then the call is cancelled, and fails with {@link Reason#CLOSED}.
     */
    public static <T> T join(Supplier<CompletableFuture<T>> sending) {
        requireMayWait();
        CompletableFuture<T> call = sending.get();
        try {
            return call.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            if (!awaitUninterruptibly(call, GRACE) && call.cancel(false)) {
                throw Failures.interrupted();
            }
        } catch (ExecutionException e) {
            // Thrown below.
        }
        try {
            return resultOf(call);
        } catch (InvocationException e) {
            // A loop that retries timeouts must end even if they are shorter than the grace period.
            throw e.reason() == Reason.TIMEOUT && Thread.currentThread().isInterrupted() ? Failures.interrupted() : e;
        }
    }

    /** Returns the result of a call that has ended, or throws its failure. */
    public static <T> T resultOf(CompletableFuture<T> ended) {
        try {
            return ended.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof InvocationException failure
                    ? withCallersStack(failure)
                    : new CompletionException(e.getCause());
        }
    }

    /** Gives a failure this thread's stack. An {@link InvocationException} is copied, because many calls may share it. */
    public static RuntimeException withCallersStack(RuntimeException thrown) {
        if (!(thrown instanceof InvocationException failure)) {
            thrown.fillInStackTrace();
            return thrown;
        }
        return failure.withFate(failure.fate());
    }

    /**
     * Runs a task that may hang, such as one that uses a disk or calls the application, on a new thread, and waits for it within
     * {@code timeout}. Returns its future. If the process has no thread to spare, the caller runs it.
     */
    public static CompletableFuture<Void> runAside(String name, Runnable task, Duration timeout) {
        CompletableFuture<Void> ended;
        try {
            ended = CompletableFuture.runAsync(task, each -> Schedulers.runAside(name, each));
        } catch (OutOfMemoryError e) {
            ended = CompletableFuture.runAsync(task, Runnable::run);
        }
        awaitUninterruptibly(ended, timeout);
        return ended;
    }

    /** Returns whether a future has ended, in whichever way, within {@code timeout}. The thread keeps its interrupt flag. */
    public static boolean awaitUninterruptibly(CompletableFuture<?> future, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        boolean isInterrupted = false;
        try {
            while (true) {
                try {
                    future.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
                    return true;
                } catch (InterruptedException e) {
                    isInterrupted = true;
                } catch (ExecutionException | CancellationException | TimeoutException e) {
                    return future.isDone();
                }
            }
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
