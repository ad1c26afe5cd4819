package dev.quorate.simulator.cli;

import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;

/** Does numbered pieces of work on several threads, lowest numbers first. */
final class Jobs {
    private Jobs() {}

    /**
     * Does the pieces from {@code first} to {@code last}.
     *
     * @param threads how many at a time; null for one on each processor
     * @param work does one piece, and returns whether to go on
     */
    static void run(long first, long last, Integer threads, LongPredicate work) throws InterruptedException {
        int wanted = threads != null ? threads : Runtime.getRuntime().availableProcessors();
        if (wanted < 1) {
            throw new IllegalArgumentException("--jobs must be at least 1, not " + wanted);
        }
        AtomicLong next = new AtomicLong(first);
        AtomicBoolean ended = new AtomicBoolean();
        Callable<Void> worker = () -> {
            try {
                long piece = next.getAndIncrement();
                while (piece <= last && !ended.get() && work.test(piece)) {
                    piece = next.getAndIncrement();
                }
                ended.compareAndSet(false, piece <= last);
                return null;
            } catch (RuntimeException e) {
                ended.set(true);
                throw e;
            }
        };
        ExecutorService pool = Executors.newFixedThreadPool(wanted);
        try {
            for (Future<Void> done : pool.invokeAll(Collections.nCopies(wanted, worker))) {
                done.get();
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause().getMessage(), e.getCause());
        } finally {
            pool.shutdownNow();
        }
    }
}
