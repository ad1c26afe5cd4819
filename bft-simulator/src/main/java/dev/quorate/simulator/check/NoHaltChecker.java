package dev.quorate.simulator.check;

import java.util.Optional;

/** A correct replica never finds its own state broken. */
public final class NoHaltChecker implements Checker {
    private boolean hasAssertionFailed;

    @Override
    public Optional<Violation> observe(Observation observation) {
        if (observation instanceof Observation.ReplicaHalted halted) {
            String halt = "At " + Words.at(halted.atNanos()) + " " + halted.replica() + " halted";
            Optional<Throwable> failed = halted.thrown().filter(AssertionError.class::isInstance);
            hasAssertionFailed |= failed.isPresent();
            return Optional.of(Invariant.NO_HALT.violated(failed.map(Throwable::getMessage)
                    .map(message -> message + System.lineSeparator() + "  " + halt + " on this failed assertion.")
                    .orElse(halt + ": " + halted.reason()
                            + ". It is a correct replica, so one of its own invariants is wrong, or something from"
                            + " outside got past validation.")));
        }
        return Optional.empty();
    }

    @Override
    public boolean blamesService() {
        return hasAssertionFailed;
    }
}
