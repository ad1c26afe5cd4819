package dev.quorate.core.smr;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.message.ProposedValues;
import dev.quorate.crypto.Bytes;

/** What a replica knows of the world outside: events tell it. */
public final class Readings {
    /** The part of an interval by which an idle machine's timer may be late. */
    private static final double TIMER_SLACK = 0.1;

    private final long maxSkewMillis;
    private final double intervalMillis;
    private Bytes secret = Bytes.EMPTY;
    private long wallClockMillis;
    private long ticks;
    private long lastTickMillis;
    private double lateness;

    public Readings(Limits limits) {
        this.maxSkewMillis = limits.get(Limit.MAX_CLOCK_SKEW);
        this.intervalMillis = limits.get(Limit.STATUS_INTERVAL);
    }

    public void onStarted(Event.Started event) {
        secret = event.secret();
    }

    public void onClock(long millis) {
        wallClockMillis = Math.max(0, millis);
    }

    /** The machine's clock, as the driver last reported it; in milliseconds since 1970. */
    public long wallClockMillis() {
        return wallClockMillis;
    }

    public void onTick() {
        ticks++;
        lateness = lastTickMillis == 0
                ? 0
                : Math.max(0, (wallClockMillis - lastTickMillis) / intervalMillis - 1 - TIMER_SLACK);
        lastTickMillis = wallClockMillis;
    }

    /** By how many status intervals the last tick was late, which shows that this machine is short of CPU. */
    public double tickLateness() {
        return lateness;
    }

    /** How many status intervals have passed in this epoch. */
    public long ticks() {
        return ticks;
    }

    /** What proposed seeds derive from. */
    public Bytes secret() {
        return secret;
    }

    /** Whether a time that a primary proposes is too far in the past. */
    public boolean isLongPast(ProposedValues values) {
        return values.timeMillis() < wallClockMillis - maxSkewMillis;
    }

    /**
     * Whether a proposed time is too far in the future. This is the only check on a batch that a NEW-VIEW proposes
     * again: others accepted it earlier, so its time may be long past, and refusing it would stop the cluster after a
     * long outage.
     */
    public boolean isInFuture(ProposedValues values) {
        return values.timeMillis() > wallClockMillis + maxSkewMillis;
    }
}
