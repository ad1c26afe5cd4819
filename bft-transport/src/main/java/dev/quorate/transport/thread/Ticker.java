package dev.quorate.transport.thread;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A daemon thread that runs one task periodically. */
public final class Ticker {
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Thread thread;

    public Ticker(String name, Duration period, Runnable task) {
        thread = new Thread(
                () -> {
                    while (rest(period)) {
                        task.run();
                    }
                },
                name);
        thread.setDaemon(true);
    }

    /** Returns whether to go on. */
    private boolean rest(Duration period) {
        try {
            return !stopped.await(period.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            return true; // Only stop() ends the ticks: without them, nobody would notice a disk that hangs.
        }
    }

    public void start() {
        thread.start();
    }

    /** Waits a bounded time for the thread's end, unless the task itself calls this. */
    public void stop(long timeoutMillis) throws InterruptedException {
        stopped.countDown();
        if (thread != Thread.currentThread()) {
            thread.join(timeoutMillis);
        }
    }
}
