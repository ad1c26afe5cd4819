package dev.quorate.benchmark.breadth;

import java.io.IOException;

/** Adds up the time of calls, without that of making their arguments and checking their results. */
final class Stopwatch {
    interface Call<T> {
        T run() throws IOException, InterruptedException;
    }

    interface Action {
        void run() throws IOException, InterruptedException;
    }

    private long nanos;

    <T> T get(Call<T> call) throws IOException, InterruptedException {
        long began = System.nanoTime();
        T result = call.run();
        nanos += System.nanoTime() - began;
        return result;
    }

    void run(Action action) throws IOException, InterruptedException {
        get(() -> {
            action.run();
            return null;
        });
    }

    /** For a check in the middle of a timed call. */
    void exclude(Runnable check) {
        long began = System.nanoTime();
        check.run();
        nanos -= System.nanoTime() - began;
    }

    long nanos() {
        return nanos;
    }
}
