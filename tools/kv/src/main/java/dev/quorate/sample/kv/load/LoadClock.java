package dev.quorate.sample.kv.load;

import dev.quorate.crypto.threads.Schedulers;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** This machine's time since it was made, for one load. */
public final class LoadClock implements LoadLoop.Clock, AutoCloseable {
    private final long start = System.nanoTime();
    private final ScheduledThreadPoolExecutor timer =
            new ScheduledThreadPoolExecutor(1, Schedulers.daemons("bench-timer"));

    @Override
    public long nanos() {
        return System.nanoTime() - start;
    }

    @Override
    public void after(long nanos, Runnable task) {
        var _ = timer.schedule(task, nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
