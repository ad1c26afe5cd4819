package dev.quorate.gateway.http;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The threads of the {@link Workers}. Objects take far more memory than the bytes that they are read from, so one thread reads all
 * large inputs. Small inputs have threads of their own, and never queue behind large ones. Thread-safe.
 */
final class WorkerThreads implements Workers, AutoCloseable {
    private static final int SMALL_THREADS = 4;

    /** A task lets smaller ones go first for this long: about 4 seconds for each MiB. */
    private static final long YIELD_NANOS_PER_BYTE = 4000;

    private final ThreadPoolExecutor small = pool("small", SMALL_THREADS);
    private final ThreadPoolExecutor large = pool("large", 1);

    /** For each busy thread, how many checks its present task has lasted. */
    private final Map<Thread, AtomicInteger> busy = new ConcurrentHashMap<>();

    private final class Task implements Runnable {
        private final long dueNanos;
        private final Runnable work;

        Task(long inputBytes, Runnable work) {
            this.dueNanos = System.nanoTime() + inputBytes * YIELD_NANOS_PER_BYTE;
            this.work = work;
        }

        @Override
        public void run() {
            busy.put(Thread.currentThread(), new AtomicInteger());
            try {
                work.run();
            } finally {
                busy.remove(Thread.currentThread());
            }
        }
    }

    private static ThreadPoolExecutor pool(String name, int threads) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads,
                threads,
                0,
                TimeUnit.SECONDS,
                new PriorityBlockingQueue<>(threads, (a, b) -> Long.signum(((Task) a).dueNanos - ((Task) b).dueNanos)),
                new DefaultThreadFactory("quorate-gateway-" + name, true),
                new ThreadPoolExecutor.DiscardPolicy());
        pool.prestartAllCoreThreads();
        return pool;
    }

    @Override
    public Runnable submit(long inputBytes, Runnable work) {
        ThreadPoolExecutor pool = inputBytes > Memory.SMALL_BYTES ? large : small;
        Task task = new Task(inputBytes, work);
        pool.execute(task);
        return () -> pool.remove(task);
    }

    /** Counts one check, and returns a thread whose task has lasted more than this many. */
    Optional<Thread> findBlocked(int checks) {
        for (Map.Entry<Thread, AtomicInteger> each : busy.entrySet()) {
            if (each.getValue().incrementAndGet() > checks) {
                return Optional.of(each.getKey());
            }
        }
        return Optional.empty();
    }

    @Override
    public void close() {
        small.shutdownNow();
        large.shutdownNow();
    }
}
