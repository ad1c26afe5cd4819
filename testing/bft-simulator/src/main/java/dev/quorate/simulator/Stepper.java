package dev.quorate.simulator;

import dev.quorate.simulator.node.World;
import dev.quorate.simulator.observation.Violation;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Lets the virtual time of a run pass. Never call it from within a step. */
@FunctionalInterface
interface Stepper {
    /** Whether {@code condition} came true before {@code deadlineNanos}. A violation ends it, too, and then it is true. */
    boolean runUntil(long deadlineNanos, BooleanSupplier condition);

    /** Repeats a check once in each period until it passes. Returns its last finding at the deadline. */
    default Optional<Violation> poll(
            World world, long periodNanos, long timeoutNanos, Supplier<Optional<Violation>> check) {
        long deadline = world.now() + timeoutNanos;
        Optional<Violation> found = check.get();
        while (found.isPresent() && world.violation().isEmpty() && world.now() < deadline) {
            runUntil(world.now() + periodNanos, () -> false);
            found = check.get();
        }
        return found;
    }
}
