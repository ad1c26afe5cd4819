package dev.quorate.transport.driver;

import dev.quorate.core.runtime.ReplicaLifecycle;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.wire.OwnCounter;
import dev.quorate.usig.UniqueIdentifier;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Waits for the USIG in place of the replica thread. Its thread starts with the first UI that may block. Thread-safe. */
final class UsigThread {
    private final ReplicaLifecycle lifecycle;
    private final Consumer<Throwable> failed;
    private final ExecutorService thread;

    private final AtomicLong busyNanos = new AtomicLong();
    private volatile Duration lastUiTime = Duration.ZERO;

    /** When the UI that is under way should be there, by what the USIG declares; empty if none is under way. */
    private volatile OptionalLong dueNanos = OptionalLong.empty();

    /** @param failed stops the replica */
    UsigThread(String name, ReplicaLifecycle lifecycle, Consumer<Throwable> failed) {
        this.lifecycle = lifecycle;
        this.failed = failed;
        thread = Executors.newSingleThreadExecutor(task -> {
            Thread made = new Thread(task, name);
            made.setDaemon(true);
            return made;
        });
    }

    /** @param answer gets the UI, on this thread or another one */
    void certify(Effect.Certify wanted, Consumer<Event> answer) {
        OwnCounter counter = lifecycle.current().core().sealer().counter().orElseThrow();
        Executor executor = counter.mayBlock() ? thread : Runnable::run;
        executor.execute(() -> {
            long began = System.nanoTime();
            dueNanos = OptionalLong.of(began + counter.expectedUiTime().toNanos());
            try {
                UniqueIdentifier ui = lifecycle.certify(wanted);
                Duration took = Duration.ofNanos(System.nanoTime() - began);
                busyNanos.addAndGet(took.toNanos());
                lastUiTime = took;
                dueNanos = OptionalLong.empty();
                answer.accept(new Event.Certified(ui, took));
            } catch (Throwable e) {
                failed.accept(e);
            }
        });
    }

    /** How long the replica has waited for its USIG in all. */
    Duration busyTime() {
        return Duration.ofNanos(busyNanos.get());
    }

    /** For how long the UI that is under way has been overdue. */
    long overdueNanos() {
        OptionalLong due = dueNanos;
        return due.isPresent() ? Math.max(0, System.nanoTime() - due.getAsLong()) : 0;
    }

    Duration lastUiTime() {
        return lastUiTime;
    }

    /**
     * Lets the USIG finish its UI, and interrupts it if that takes too long. The replica finds that UI at its next start, as after
     * a crash.
     *
     * @return whether the USIG is unused now
     */
    boolean close(long timeoutMillis) throws InterruptedException {
        thread.shutdown();
        if (!thread.awaitTermination(timeoutMillis, TimeUnit.MILLISECONDS)) {
            thread.shutdownNow();
        }
        return thread.awaitTermination(timeoutMillis, TimeUnit.MILLISECONDS);
    }
}
