package dev.quorate.simulator.observation;

import dev.quorate.core.map.UncontainedError;
import java.util.Optional;

/** A correct replica never finds its own state broken. */
public final class NoHaltChecker implements Checker {
    private boolean hasAssertionFailed;

    private static final class Finding extends Exception {
        private static final long serialVersionUID = 1;
        private final Invariant invariant;

        Finding(Invariant invariant) {
            this.invariant = invariant;
        }
    }

    /** What a simulated service throws if it finds an invariant broken. */
    public static AssertionError haltFor(Invariant invariant, String explanation) {
        return new UncontainedError(explanation, new Finding(invariant));
    }

    @Override
    public Optional<Violation> observe(Observation observation) {
        if (!(observation instanceof Observation.ReplicaHalted halted)) {
            return Optional.empty();
        }
        Optional<Throwable> assertion = halted.thrown().filter(AssertionError.class::isInstance);
        hasAssertionFailed |= assertion.isPresent();
        Invariant broken = assertion.map(Throwable::getCause).orElse(null) instanceof Finding finding
                ? finding.invariant
                : Invariant.NO_HALT;
        return Optional.of(broken.violated(explain(halted, assertion.map(Throwable::getMessage))));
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
