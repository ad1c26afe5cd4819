package dev.quorate.simulator.check;

import java.util.Optional;

/** A correct replica never finds its own state broken. */
public final class NoHaltChecker implements Checker {
    private boolean hasAssertionFailed;

    @Override
    public Optional<Violation> observe(Observation observation) {
        if (!(observation instanceof Observation.ReplicaHalted halted)) {
            return Optional.empty();
        }
        Optional<Throwable> assertion = halted.thrown().filter(AssertionError.class::isInstance);
        hasAssertionFailed |= assertion.isPresent();
        return Optional.of(Invariant.NO_HALT.violated(explain(halted, assertion.map(Throwable::getMessage))));
    }

    private static String explain(Observation.ReplicaHalted halted, Optional<String> assertion) {
        String halt = "At " + Words.at(halted.atNanos()) + " " + halted.replica() + " halted";
        if (assertion.isPresent()) {
            return assertion.get() + System.lineSeparator() + "  " + halt + " on this failed assertion.";
        }
        return halt + ": " + halted.reason()
                + ". It is a correct replica, so one of its own invariants is wrong, or something from"
                + " outside got past validation.";
    }

    @Override
    public boolean blamesService() {
        return hasAssertionFailed;
    }
}
