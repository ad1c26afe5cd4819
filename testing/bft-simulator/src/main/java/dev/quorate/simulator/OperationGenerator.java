package dev.quorate.simulator;

import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.kernel.Randomness;

/** Generates the operations that simulated clients send. */
@FunctionalInterface
public interface OperationGenerator {
    /**
     * Returns the next operation, which must depend only on {@code random}. A small set of keys and values finds the most bugs,
     * because some stale reads show only when a value recurs.
     */
    Bytes next(Randomness random);
}
