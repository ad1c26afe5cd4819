package dev.quorate.simulator;

import java.util.function.BooleanSupplier;

/** Lets the virtual time of a run pass. Never call it from within a step. */
@FunctionalInterface
interface Stepper {
    /** Whether {@code condition} came true before {@code deadlineNanos}. A violation ends it, too, and then it is true. */
    boolean runUntil(long deadlineNanos, BooleanSupplier condition);
}
