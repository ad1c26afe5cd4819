package dev.quorate.objects.tools;

import dev.quorate.objects.ReadOnly;

/** Named counters that all clients share. Each starts at 0. */
public interface Counters {
    /**
     * Adds to a number, and returns the sum: no two clients get the same one by adding 1.
     *
     * @throws ArithmeticException if the sum is beyond the range of a long; nothing is changed then
     */
    long add(String name, long amount) throws ArithmeticException;

    @ReadOnly
    long get(String name);

    /** Sets a number if it is the expected one; false if it is another. */
    boolean compareAndSet(String name, long expected, long value);
}
