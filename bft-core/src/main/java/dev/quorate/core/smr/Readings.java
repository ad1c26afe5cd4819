package dev.quorate.core.smr;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.message.ProposedValues;
import dev.quorate.crypto.Bytes;

/** What a replica knows of the world outside: events tell it. */
public final class Readings {
    private final long maxSkewMillis;
    private Bytes secret = Bytes.EMPTY;
    private long wallClockMillis;
    private long ticks;

    public Readings(Limits limits) {
        this.maxSkewMillis = limits.get(Limit.MAX_CLOCK_SKEW);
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
