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
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs numbered tasks on as many threads as {@code --jobs} allows, lowest numbers first. */
final class Jobs {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    private int threads = Runtime.getRuntime().availableProcessors();

    @Option(names = "--jobs", paramLabel = "N", description = "Number of parallel runs (default: one per processor).")
    void setThreads(int count) {
        if (count < 1) {
            throw new ParameterException(command.commandLine(), "--jobs must be at least 1, not " + count);
        }
        threads = count;
    }

    int threads() {
        return threads;
    }

    /**
     * Does the pieces from {@code first} to {@code last}.
     *
     * @param work does one piece, and returns whether to go on
     */
    void run(long first, long last, LongPredicate work) throws InterruptedException {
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
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        try {
            for (Future<Void> done : pool.invokeAll(Collections.nCopies(threads, worker))) {
                done.get();
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause().getMessage(), e.getCause());
        } finally {
            pool.shutdownNow();
        }
    }
}
