package dev.quorate.simulator.determinism;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The clocks of a child JVM that has a {@link ClockAgent}. They begin at a given time, and each reading finds them a minute later,
 * so that timeouts expire and a replay is repeatable. This class is public, and uses only the JDK, because the JDK's classes call it.
 */
public final class SkewedClock {
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long NANOS_PER_SECOND = 1_000_000_000;
    private static final long NANOS_PER_READING = 61_007_000_013L;

    /** Since 1970; 0 until {@link #start}. */
    private static final AtomicLong NANOS = new AtomicLong();

    private SkewedClock() {}

    public static void start(long epochSecond) {
        NANOS.set(epochSecond * NANOS_PER_SECOND);
    }

    public static boolean isStarted() {
        return NANOS.get() != 0;
    }

    public static long nanoTime() {
        return NANOS.addAndGet(NANOS_PER_READING);
    }

    public static long currentTimeMillis() {
        return nanoTime() / NANOS_PER_MILLI;
    }

    /** The source of {@code java.time}'s clocks: the nanoseconds since the given second. */
    public static long getNanoTimeAdjustment(long epochSecond) {
        return nanoTime() - epochSecond * NANOS_PER_SECOND;
    }
}
