package dev.quorate.simulator.observation;

import java.util.List;
import java.util.Optional;

/**
 * Looks at a run, and says when it breaks an invariant. Only what correct replicas and correct clients do is given to
 * it, in the order of virtual time. Not thread-safe; one checker looks at one run.
 */
public interface Checker {
    /** A violation of an invariant, if this observation shows one. */
    Optional<Violation> observe(Observation observation);

    /** A violation of what can only be said at the end of a run, such as linearizability. Called once. */
    default Optional<Violation> finish() {
        return Optional.empty();
    }

    /**
     * What the checker could not decide within its budget, in words; to be asked after {@link #finish}. A run with
     * anything undecided is not shown to be right: it passes, and its result lists what was not decided.
     */
    default List<String> undecided() {
        return List.of();
    }

    /** Records what this checker has judged and waived in a run that passed. Called once, after {@link #finish}. */
    default void report(Judgements judgements) {}

    /** Whether a user's service alone explains the violation that this checker has found. */
    default boolean blamesService() {
        return false;
    }
}
