package dev.quorate.objects.tools;

import dev.quorate.objects.ReadOnly;

/** Named counters that all clients share. Each starts at 0. */
public interface Counters {
    /**
     * Atomically adds to a counter and returns the new value, so no two clients get the same value by adding 1.
     *
     * @throws ArithmeticException if the sum overflows a long, in which case the counter is unchanged
     */
    long add(String name, long amount) throws ArithmeticException;

    @ReadOnly
    long get(String name);

    /** Sets a counter if it has the expected value, and returns whether it did. */
    boolean compareAndSet(String name, long expected, long value);
}
