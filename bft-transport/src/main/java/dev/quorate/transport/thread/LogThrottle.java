package dev.quorate.transport.thread;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Rate-limits one kind of log line, so that it cannot fill a disk. The first few lines are logged immediately, and then
 * the interval doubles from 10 seconds up to ten minutes. A quiet minute resets the throttle. Thread-safe.
 */
public final class LogThrottle {
    private static final int LINES_AT_ONCE = 5;
    private static final long SHORTEST_GAP_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long LONGEST_GAP_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final long QUIET_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final LongSupplier nanos;
    private long lastNanos;
    private long loggedNanos;
    private long gapNanos;
    private int lines;
    private long heldBack;

    public LogThrottle() {
        this(System::nanoTime);
    }

    /** Creates a throttle with the given monotonic clock. */
    public LogThrottle(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** Calls {@code line} unless it is throttled, passing a note on how many lines were suppressed. */
    public void log(Consumer<String> line) {
        String note;
        synchronized (this) {
            if (!isDue(nanos.getAsLong())) {
                heldBack++;
                return;
            }
            note = heldBack == 0 ? "" : " (" + heldBack + " similar lines were not logged)";
            heldBack = 0;
        }
        line.accept(note);
    }

    private boolean isDue(long now) {
        if (lines > 0 && now - lastNanos >= QUIET_NANOS) {
            lines = 0;
        }
        lastNanos = now;
        if (lines < LINES_AT_ONCE) {
            lines++;
            gapNanos = SHORTEST_GAP_NANOS;
        } else if (now - loggedNanos >= gapNanos) {
            gapNanos = Math.min(2 * gapNanos, LONGEST_GAP_NANOS);
        } else {
            return false;
        }
        loggedNanos = now;
        return true;
    }
}
