package dev.quorate.simulatedapp;

import dev.quorate.crypto.threads.Schedulers;
import dev.quorate.simulator.kernel.Scheduler;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/**
 * Runs blocking code on virtual time. Each fiber is a thread, but it runs only while the scheduler's thread waits for it. So a run stays
 * deterministic, and needs no locks.
 */
final class Fibers {
    /** What a fiber does. */
    @FunctionalInterface
    interface Body {
        void run() throws Exception;
    }

    /** Unwinds the stack of a fiber whose process has ended. */
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1;
    }

    private final Scheduler scheduler;
    private final Consumer<Throwable> failures;
    private final Semaphore schedulerTurn = new Semaphore(0);

    /** The turn of each fiber that has not ended. */
    private final Set<Semaphore> alive = new LinkedHashSet<>();

    /** Null while the scheduler runs. */
    private Semaphore current;

    private boolean isKilled;

    /** @param failures gets what a fiber throws */
    Fibers(Scheduler scheduler, Consumer<Throwable> failures) {
        this.scheduler = scheduler;
        this.failures = failures;
    }

    int count() {
        return alive.size();
    }

    /** The future completes when the fiber has ended, in whichever way. */
    CompletableFuture<Void> start(Body body) {
        Semaphore turn = new Semaphore(0);
        CompletableFuture<Void> ended = newFuture();
        alive.add(turn);
        Schedulers.runAside("simulated-fiber", () -> run(turn, body, ended));
        scheduler.after(0, () -> resume(turn));
        return ended;
    }

    private void run(Semaphore turn, Body body, CompletableFuture<Void> ended) {
        turn.acquireUninterruptibly();
        try {
            requireNotKilled();
            body.run();
        } catch (Throwable e) {
            if (!isKilled) {
                failures.accept(e);
            }
        } finally {
            alive.remove(turn);
            ended.complete(null);
            schedulerTurn.release();
        }
    }

    private void resume(Semaphore turn) {
        if (alive.contains(turn)) {
            current = turn;
            turn.release();
            schedulerTurn.acquireUninterruptibly();
            current = null;
        }
    }

    /** Blocks the calling fiber until a future has ended, or until a time. Returns whether the future has ended. */
    boolean await(CompletableFuture<?> future, long deadlineNanos) {
        if (future.isDone()) {
            return true;
        }
        requireNotKilled();
        Semaphore turn = Objects.requireNonNull(current, "a callback must not wait");
        CompletableFuture<Void> over = new CompletableFuture<>();
        Scheduler.Cancellable timer = scheduler.at(deadlineNanos, () -> over.complete(null));
        var _ = CompletableFuture.anyOf(future, over)
                .whenComplete((result, failure) -> scheduler.after(0, () -> resume(turn)));
        schedulerTurn.release();
        turn.acquireUninterruptibly();
        timer.cancel();
        requireNotKilled();
        return future.isDone();
    }

    private void requireNotKilled() {
        if (isKilled) {
            throw new Killed();
        }
    }

    /** Ends all fibers where they stand. For the scheduler's thread. */
    void kill() {
        isKilled = true;
        List.copyOf(alive).forEach(this::resume);
    }

    /** A future that blocks only its fiber, as do those that are derived from it. */
    <T> CompletableFuture<T> newFuture() {
        return new CompletableFuture<>() {
            @Override
            public <U> CompletableFuture<U> newIncompleteFuture() {
                return newFuture();
            }

            @Override
            public T join() {
                await(this, Long.MAX_VALUE);
                return super.join();
            }

            @Override
            public T get() throws InterruptedException, ExecutionException {
                await(this, Long.MAX_VALUE);
                return super.get();
            }
        };
    }
}
