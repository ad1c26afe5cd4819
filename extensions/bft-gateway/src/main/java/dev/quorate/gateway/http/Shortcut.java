package dev.quorate.gateway.http;

import dev.quorate.gateway.api.Api;

/**
 * Spares a {@linkplain Api.Call#isPlain plain} call the {@link Workers} while its body and its result are tiny. The call then goes from the
 * gateway's event loop to the client's, and back. Thread-safe.
 */
final class Shortcut {
    /** Reading this much costs less than waking a thread. Its JSON stays below {@link Memory#SMALL_BYTES}, and so never waits for memory. */
    static final int TINY_BYTES = 1 << 10;

    private final Workers workers;

    Shortcut(Workers workers) {
        this.workers = workers;
    }

    /** Like {@link Workers#submit}, for the task that reads a body and calls the cluster. */
    Runnable start(long bodyBytes, Runnable task) {
        if (bodyBytes > TINY_BYTES) {
            return workers.submit(bodyBytes, task);
        }
        synchronized (this) {
            task.run();
        }
        return () -> {}; // There is nothing to withdraw.
    }

    /** Like {@link Workers#submit}, for the task that completes a call's future. */
    Runnable finish(long resultBytes, Runnable task) {
        if (resultBytes > TINY_BYTES) {
            return workers.submit(resultBytes, () -> {
                awaitStart();
                task.run();
            });
        }
        task.run();
        return () -> {}; // There is nothing to withdraw.
    }

    /** If the future completed before {@link #start} has attached the next step, the event loop would run that step on a large result. */
    private synchronized void awaitStart() {}
}
