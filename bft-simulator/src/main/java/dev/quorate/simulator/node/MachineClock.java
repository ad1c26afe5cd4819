package dev.quorate.simulator.node;

import dev.quorate.simulator.kernel.Scheduler;
import java.time.Duration;

/** The two clocks of one machine. Either may be wrong. */
final class MachineClock {
    private final Scheduler scheduler;
    private long wallClockOffsetMillis;
    /** How long a period of the monotonic clock takes in virtual time. */
    private double rate = 1;
    /** When the rate was set, and what the monotonic clock showed then. */
    private long sinceNanos;

    private long shownNanos;

    MachineClock(Scheduler scheduler, long wallClockOffsetMillis) {
        this.scheduler = scheduler;
        this.wallClockOffsetMillis = wallClockOffsetMillis;
    }

    long wallClockMillis() {
        return SimReplica.WALL_CLOCK_AT_START + scheduler.now() / 1_000_000 + wallClockOffsetMillis;
    }

    Duration wallClockOffset() {
        return Duration.ofMillis(wallClockOffsetMillis);
    }

    void setWallClockOffset(Duration offset) {
        wallClockOffsetMillis = offset.toMillis();
    }

    long nanoTime() {
        return shownNanos + (long) ((scheduler.now() - sinceNanos) / rate);
    }

    /** The virtual time at which the monotonic clock will show {@code nanos}, unless its rate changes. */
    long when(long nanos) {
        return scheduler.now() + (long) Math.ceil((nanos - nanoTime()) * rate);
    }

    void setRate(double rate) {
        shownNanos = nanoTime();
        sinceNanos = scheduler.now();
        this.rate = rate;
    }
}
