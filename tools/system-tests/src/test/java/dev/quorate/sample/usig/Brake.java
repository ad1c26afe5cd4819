package dev.quorate.sample.usig;

import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/** Delays the UIs of one {@link SlowUsigProvider slow USIG}, and lets a test in the same process count and block them. */
final class Brake {
    private static final Map<Path, Brake> ALL = new ConcurrentHashMap<>();

    private final AtomicInteger calls = new AtomicInteger();
    private volatile long extraMillis;
    private volatile CountDownLatch gate = new CountDownLatch(0);

    static Brake of(Path usigDirectory) {
        return ALL.computeIfAbsent(usigDirectory.toAbsolutePath(), absent -> new Brake());
    }

    /** How many UIs were begun. */
    int calls() {
        return calls.get();
    }

    /** Adds to the delay that all replicas have. */
    void addDelay(long millis) {
        extraMillis = millis;
    }

    void block() {
        gate = new CountDownLatch(1);
    }

    void release() {
        gate.countDown();
    }

    void apply(long delayMillis) throws InterruptedIOException {
        CountDownLatch current = gate;
        calls.incrementAndGet();
        try {
            current.await();
            Thread.sleep(delayMillis + extraMillis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for the device");
        }
    }
}
