package dev.quorate.objects.fuzz;

import dev.quorate.objects.ReadOnly;

/** What clients call on a {@link Scribbler}. */
public interface Scribbling {
    /** Makes a few changes, and returns what it has seen on the way. It may throw after any of them. */
    String scribble(long seed) throws GaveUpException;

    /** What a program can learn about the fields, including the classes of their values and how many are shared. */
    @ReadOnly
    String describe();

    final class GaveUpException extends Exception {
        GaveUpException(String message) {
            super(message);
        }
    }
}
