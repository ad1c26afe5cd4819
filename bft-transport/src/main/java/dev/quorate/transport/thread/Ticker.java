package dev.quorate.transport.thread;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * A daemon thread that runs one task periodically. The task notices the failures of other threads, so neither an interrupt nor a lack of
 * memory ends this one.
 */
public final class Ticker {
    private final long periodNanos;
    private final Runnable task;
    private final Thread thread;
    private volatile boolean isStopped;

    public Ticker(String name, Duration period, Runnable task) {
        this.periodNanos = period.toNanos();
        this.task = task;
        thread = Thread.ofPlatform().name(name).daemon().unstarted(this::run);
    }

    private void run() {
        while (rest()) {
            try {
                task.run();
            } catch (VirtualMachineError | LinkageError e) {
                // Even a line in the log needs memory. The next tick finds what this one would have found.
            }
        }
    }

    /** Returns whether to go on. Allocates nothing. */
    private boolean rest() {
        long end = System.nanoTime() + periodNanos;
        for (long left = periodNanos; left > 0 && !isStopped; left = end - System.nanoTime()) {
            boolean ignored = Thread.interrupted();
            LockSupport.parkNanos(left);
        }
        return !isStopped;
    }

    public void start() {
        thread.start();
    }

    /** Returns at once. */
    public void stop() {
        isStopped = true;
        LockSupport.unpark(thread);
    }

    /** Waits a bounded time for the thread's end, unless the task itself calls this. */
    public void stop(long timeoutMillis) throws InterruptedException {
        stop();
        if (thread != Thread.currentThread()) {
            thread.join(timeoutMillis);
        }
    }
}
