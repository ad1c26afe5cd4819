package dev.quorate.simulator.node;

import java.time.Duration;

/** The two clocks of one machine. Either may be wrong. */
final class MachineClock {
    private final World world;
    private long wallClockOffsetMillis;
    /** How long a period of the monotonic clock takes in virtual time. */
    private double rate = 1;
    /** When the rate was set, and what the monotonic clock showed then. */
    private long sinceNanos;

    private long shownNanos;

    MachineClock(World world, long wallClockOffsetMillis) {
        this.world = world;
        this.wallClockOffsetMillis = wallClockOffsetMillis;
    }

    long wallClockMillis() {
        return world.wallClockMillis() + wallClockOffsetMillis;
    }

    Duration wallClockOffset() {
        return Duration.ofMillis(wallClockOffsetMillis);
    }

    void setWallClockOffset(Duration offset) {
        wallClockOffsetMillis = offset.toMillis();
    }

    long nanoTime() {
        return shownNanos + (long) ((world.now() - sinceNanos) / rate);
    }

    /** The virtual time at which the monotonic clock will show {@code nanos}, unless its rate changes. */
    long when(long nanos) {
        return world.now() + (long) Math.ceil((nanos - nanoTime()) * rate);
    }

    void setRate(double rate) {
        shownNanos = nanoTime();
        sinceNanos = world.now();
        this.rate = rate;
    }
}
