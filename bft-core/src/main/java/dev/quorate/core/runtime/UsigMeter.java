package dev.quorate.core.runtime;

import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigBudget;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** What a replica's USIG has done since the replica started. Each figure has one writer at a time; any thread may read. */
public final class UsigMeter {
    private final AtomicLong uis = new AtomicLong();
    private volatile long writes;
    private volatile Optional<Usig> open = Optional.empty();

    UsigMeter() {}

    /** How many messages with a UI the replica has made and stored. */
    public long uis() {
        return uis.get();
    }

    /** What {@link Usig#writes()} said last; 0 for a USIG that does not wear out. */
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
