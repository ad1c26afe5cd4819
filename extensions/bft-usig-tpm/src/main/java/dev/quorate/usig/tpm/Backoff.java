package dev.quorate.usig.tpm;

import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** Pauses between attempts, for a bounded time. The pauses are random, so that two programs stop meeting. */
final class Backoff {
    private static final int MAX_PAUSE_MILLIS = 500;

    private final long end;
    private int pauseMillis = 2;

    Backoff(Duration limit) {
        end = System.nanoTime() + limit.toNanos();
    }

    /** Waits before the next attempt. Returns false at once if the time is up. */
    boolean pause() throws InterruptedIOException {
        if (System.nanoTime() - end >= 0) {
            return false;
        }
        sleep();
        return true;
    }

    /** Waits before the next attempt, even if the time is up. */
    void sleep() throws InterruptedIOException {
        try {
            Thread.sleep(1 + ThreadLocalRandom.current().nextInt(pauseMillis));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for the TPM");
        }
        pauseMillis = Math.min(2 * pauseMillis, MAX_PAUSE_MILLIS);
    }
}
