package dev.quorate.objects.tools.legacy;

import dev.quorate.objects.ReadOnly;

/** Receives the calls of the public interface with the same name, for which programs may have proxies of their own. */
public interface Counters {
    long add(String name, long amount) throws ArithmeticException;

    @ReadOnly
    long get(String name);

    boolean compareAndSet(String name, long expected, long value);

    /** Closes the earlier interfaces, and moves a part of this object's data. Returns whether all of it has moved. */
    boolean move();
}
