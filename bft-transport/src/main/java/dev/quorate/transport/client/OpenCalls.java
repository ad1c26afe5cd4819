package dev.quorate.transport.client;

import dev.quorate.core.InvocationException;
import io.netty.channel.EventLoop;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Hands a client's calls to its event loop, in order, and remembers them until they end. So another thread can fail them if that loop
 * cannot. Thread-safe.
 */
@SuppressWarnings("CollectionUndefinedEquality") // Futures are compared by identity.
final class OpenCalls implements Executor {
    /** After so many tasks, the event loop looks after its channels and its other clients. */
    private static final int TASKS_IN_A_ROW = 256;

    private record Call(CompletableFuture<?> result, Runnable step) implements Runnable {
        @Override
        public void run() {
            step.run();
        }
    }

    private final EventLoop loop;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isPlanned = new AtomicBoolean();
    private final Runnable runTasks = this::runTasks;
    private final Set<CompletableFuture<?>> open = ConcurrentHashMap.newKeySet();

    /** What new calls fail with; null while the client is open. */
    private final AtomicReference<InvocationException> end = new AtomicReference<>();

    OpenCalls(EventLoop loop) {
        this.loop = loop;
    }

    /** Has the event loop run {@code step}, which is to complete {@code result}. Returns {@code result}. */
    <T> CompletableFuture<T> start(CompletableFuture<T> result, Runnable step) {
        CompletableFuture<Boolean> unused = result.handle((value, failure) -> open.remove(result));
        open.add(result);
        if (end.get() == null) {
            execute(new Call(result, step));
        } else {
            result.completeExceptionally(end.get());
        }
        return result;
    }

    /** Has the event loop run a task after the earlier calls, unless the loop has ended. */
    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        plan();
    }

    private void plan() {
        if (!tasks.isEmpty() && isPlanned.compareAndSet(false, true)) {
            try {
                loop.execute(runTasks);
            } catch (RejectedExecutionException e) {
                tasks.clear(); // The client is closed.
            } catch (Error e) {
                isPlanned.set(false);
                throw e;
            }
        }
    }

    private void runTasks() {
        try {
            for (int i = 0; i < TASKS_IN_A_ROW; i++) {
                Runnable task = tasks.poll();
                if (task == null) {
                    return;
                }
                task.run();
            }
        } finally {
            isPlanned.set(false);
            plan();
        }
    }

    boolean isEmpty() {
        return open.stream().allMatch(CompletableFuture::isDone);
    }

    boolean hasEnded() {
        return end.get() != null;
    }

    /** Later calls fail at once, with the reason that was given first. */
    void end(InvocationException why) {
        end.compareAndSet(null, why);
    }

    /** Fails the calls that are open now, each in a task that also runs its callbacks. Those that the event loop has not taken are never sent. */
    void failAll(InvocationException why, Executor callbacks) {
        Set<CompletableFuture<?>> results = Set.copyOf(open);
        tasks.removeIf(task -> task instanceof Call call && results.contains(call.result()));
        results.stream()
                .filter(result -> !result.isDone())
                .forEach(result -> callbacks.execute(() -> result.completeExceptionally(why)));
    }
}
