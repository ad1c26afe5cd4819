package dev.quorate.crypto.threads;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * Quorate's own schedulers, needed because the application can saturate the common pool or block the timer of
 * {@code CompletableFuture}.
 */
public final class Schedulers {
    private Schedulers() {}

    /** Creates a scheduler that needs no closing: its daemon thread ends a second after the last task has run or was cancelled. */
    public static ScheduledExecutorService named(String name) {
        ScheduledThreadPoolExecutor scheduler = new ScheduledThreadPoolExecutor(1, daemons(name));
        scheduler.setKeepAliveTime(1, TimeUnit.SECONDS);
        scheduler.allowCoreThreadTimeOut(true);
        scheduler.setRemoveOnCancelPolicy(true);
        return scheduler;
    }

    /** Runs a task on a new daemon thread. */
    public static void runAside(String name, Runnable task) {
        daemons(name).newThread(task).start();
    }

    /** Runs a task on a new daemon thread when {@code input} ends. That is how a child process learns that its parent is gone. */
    public static void runAtEndOf(InputStream input, String name, Runnable task) {
        runAside(name, () -> {
            try {
                input.transferTo(OutputStream.nullOutputStream());
            } catch (IOException e) {
                // A broken pipe means the same.
            }
            task.run();
        });
    }

    public static ThreadFactory daemons(String name) {
        return Thread.ofPlatform().name(name).daemon().factory();
    }
}
