package dev.quorate.core.runtime;

import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigBudget;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Usage statistics of a replica's USIG since the replica started. Each figure has one writer at a time, and may be read
 * by any thread.
 */
public final class UsigMeter {
    private final AtomicLong uis = new AtomicLong();
    private volatile long writes;
    private volatile Optional<Usig> open = Optional.empty();

    UsigMeter() {}

    /** Returns the number of messages with a UI that the replica has created and stored. */
    public long uis() {
        return uis.get();
    }

    /** Returns the last value of {@link Usig#writes()}, or 0 for a USIG that does not wear out. */
    public long writes() {
        return writes;
    }

    /** See {@link Usig#budget()}; empty while no USIG is open. */
    public Optional<UsigBudget> budget() {
        return open.flatMap(Usig::budget);
    }

    void watch(Optional<Usig> usig) {
        open = usig;
    }

    void onUis(long count) {
        uis.addAndGet(count);
    }

    /** Reads the USIG, on the thread that may call it. */
    void read(Usig usig) {
        writes = usig.writes().orElse(0);
    }
}
