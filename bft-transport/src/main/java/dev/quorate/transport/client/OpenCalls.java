package dev.quorate.transport.client;

import dev.quorate.core.InvocationException;
import dev.quorate.core.runtime.Blocking;
import dev.quorate.core.service.LogText;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands a client's calls to its event loop, in order, and remembers them until they end. So another thread can fail them if that loop
 * cannot. Thread-safe.
 */
@SuppressWarnings("CollectionUndefinedEquality") // Futures are compared by identity.
final class OpenCalls implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(OpenCalls.class);

    /** After so many tasks, the event loop looks after its channels and its other clients. */
    private static final int TASKS_IN_A_ROW = 256;

    /** How much of the heap the operations of all clients may take, since they share it. */
    private static final long MOST_BYTES = Runtime.getRuntime().maxMemory() / 4;

    /** What each client may have in any case, so that a stalled one does not stop the others. */
    private static final long LEAST_BYTES = 1 << 20;

    private static final AtomicLong ALL_BYTES = new AtomicLong();

    record Call(CompletableFuture<?> result, Runnable step) implements Runnable {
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

    /** Of the open calls' operations. */
    private final AtomicLong ownBytes = new AtomicLong();

    /** What new calls fail with; null while the client is open. */
    private final AtomicReference<InvocationException> end = new AtomicReference<>();

    /** By a key for each registration. Guarded by this. */
    private final Map<Object, Runnable> closeActions = new LinkedHashMap<>();

    /** The thread that runs the close actions; null at other times. */
    private volatile Thread closer;

    /** The calls of the close actions. For their thread. */
    private final List<Call> lastCalls = new ArrayList<>();

    OpenCalls(EventLoop loop) {
        this.loop = loop;
    }

    /** Has the event loop run {@code step}, which is to complete {@code result}. Returns {@code result}. */
    <T> CompletableFuture<T> start(CompletableFuture<T> result, Runnable step) {
        return start(result, 0, step);
    }

    /** Starts a call that holds an operation of so many bytes until it ends. */
    <T> CompletableFuture<T> start(CompletableFuture<T> result, int bytes, Runnable step) {
        count(bytes);
        CompletableFuture<Boolean> _ = result.handle((value, failure) -> {
            count(-bytes);
            return open.remove(result);
        });
        open.add(result);
        if (end.get() == null) {
            execute(new Call(result, step));
        } else if (isInCloseAction()) {
            lastCalls.add(new Call(result, step));
        } else {
            result.completeExceptionally(end.get());
        }
        return result;
    }

    boolean hasRoomFor(int bytes) {
        return ownBytes.get() < LEAST_BYTES || ALL_BYTES.get() + bytes <= MOST_BYTES;
    }

    private void count(long bytes) {
        ownBytes.addAndGet(bytes);
        ALL_BYTES.addAndGet(bytes);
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

    /** See {@link dev.quorate.core.BftClient#beforeClose}. */
    synchronized Runnable beforeClose(Runnable action) {
        Object key = new Object();
        if (!hasEnded()) {
            closeActions.put(key, action);
        }
        return () -> unregister(key);
    }

    private synchronized void unregister(Object key) {
        closeActions.remove(key);
    }

    /** Ends, runs the close actions, and returns their calls, which the caller has to start. Once. */
    List<Call> close(InvocationException why) {
        List<Runnable> actions;
        synchronized (this) { // A thread that sees the end must be too late to unregister its action.
            end(why);
            actions = List.copyOf(closeActions.values());
            closeActions.clear();
        }
        closer = Thread.currentThread();
        boolean wasInCallback = Blocking.isInCallback();
        Blocking.setInCallback(true);
        for (Runnable action : actions) {
            try {
                action.run();
            } catch (RuntimeException | Error e) {
                LOG.warn("An action of beforeClose has failed", LogText.of(e));
            }
        }
        Blocking.setInCallback(wasInCallback);
        closer = null;
        return List.copyOf(lastCalls);
    }

    boolean isInCloseAction() {
        return Thread.currentThread().equals(closer);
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
