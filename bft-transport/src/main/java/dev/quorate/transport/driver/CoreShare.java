package dev.quorate.transport.driver;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Measures how much of a core one thread uses. Waiting does not count: more threads get no more cores, and the syncs of a growing load serve larger batches. */
final class CoreShare {
    private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final double HEAVY_SHARE = 0.6;

    private final LongSupplier cpuNanos;
    private long sinceNanos;
    private long cpuBefore;

    /** @param cpuNanos the thread's CPU time; negative if that is unknown */
    CoreShare(LongSupplier cpuNanos, long nowNanos) {
        this.cpuNanos = cpuNanos;
        this.sinceNanos = nowNanos;
        this.cpuBefore = cpuNanos.getAsLong();
    }

    static CoreShare ofCurrentThread() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        return new CoreShare(
                threads.isCurrentThreadCpuTimeSupported() ? threads::getCurrentThreadCpuTime : () -> -1,
                System.nanoTime());
    }

    /** Whether a period has just ended in which the thread has used most of a core, or may have. */
    boolean hasBeenHeavy(long nowNanos) {
        long passed = nowNanos - sinceNanos;
        if (passed < PERIOD_NANOS) {
            return false;
        }
        long cpu = cpuNanos.getAsLong();
        boolean isHeavy = cpu < 0 || cpu - cpuBefore > HEAVY_SHARE * passed;
        sinceNanos = nowNanos;
        cpuBefore = cpu;
        return isHeavy;
    }
}
