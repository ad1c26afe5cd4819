package dev.quorate.objects.tools.legacy;

import java.time.Instant;
import java.util.UUID;

/** The present Toolbox, as the earlier one sees it. All that it changes is in stored collections. */
public interface Successor {
    /** A longer value moves in parts of this length, the last part first. */
    int PART_BYTES = 900_000;

    /** A lease that is held. Its {@code item} is the number of a queue's item, or 0. */
    record Lease(String pool, int client, UUID ticket, Leases.Wish wish, long fencing, Instant until, long item) {}

    /** Whether the earlier interfaces still work on the earlier data. */
    boolean isOpen();

    /** Refuses the call unless {@link #isOpen}. */
    void requireOpen();

    /**
     * Closes the earlier interfaces for good, and begins a step of the move.
     *
     * @param lastNumber new versions and fencing tokens will be higher
     */
    Step begin(long lastNumber);

    /** Ends a step, and returns {@code isEmpty}. */
    boolean end(Class<?> book, boolean isEmpty);

    /** All leases move before the first item. */
    void lease(Lease lease);

    void item(String pool, long number, byte[] firstPart);

    void entry(String map, String key, long version, byte[] firstPart);

    /** A further part of an item or of an entry's value. */
    void part(boolean isItem, long number, int index, byte[] bytes);

    void counter(String name, long value);

    long add(String name, long amount);

    long get(String name);

    boolean compareAndSet(String name, long expected, long value);
}
