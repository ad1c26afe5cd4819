package dev.quorate.transport.channel;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/**
 * Bounds how many handshakes with one replica are in progress at a time in one process. Hundreds of clients that start
 * together would otherwise all shake hands at once, each so slowly that none is done in time.
 *
 * <p>A handshake with a distant replica mostly waits for its three round trips. So the bound grows with each one that
 * succeeds promptly, like TCP's slow start, and shrinks otherwise. Thread-safe.
 */
public final class DialLimit {
    /** More than three round trips between any two sites, and far less than a handshake's timeout. */
    private static final Duration PROMPT = Duration.ofSeconds(2);

    /** A small part of the unauthenticated connections that a replica allows. */
    private static final int MOST = 64;

    private final int least;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private int bound;
    private int underWay;

    /** @param least the bound with which each burst of handshakes starts */
    public DialLimit(int least) {
        this.least = least;
        this.bound = least;
    }

    /** Runs {@code dial}, which must not block, as soon as the bound permits. The caller must call {@link #release} afterwards. */
    void acquire(Runnable dial) {
        synchronized (this) {
            if (underWay >= bound) {
                waiting.add(dial);
                return;
            }
            underWay++;
        }
        dial.run();
    }

    /** Records the end of a handshake, successful or not, and starts waiting ones. */
    void release(boolean opened, Duration took) {
        List<Runnable> next = new ArrayList<>();
        synchronized (this) {
            boolean grows = opened && took.compareTo(PROMPT) < 0 && !waiting.isEmpty();
            bound = Math.max(least, Math.min(MOST, grows ? bound + 1 : bound - 1));
            underWay--;
            while (underWay < bound && !waiting.isEmpty()) {
                underWay++;
                next.add(waiting.remove());
            }
        }
        next.forEach(Runnable::run);
    }
}
