package dev.quorate.simulator.steady;

import java.util.function.BiPredicate;

/**
 * What a case has to show, besides that no call fails.
 *
 * @param isShown is given the case's measurement, and that of its reference
 */
record Goal(String words, BiPredicate<Measurement, Measurement> isShown) {
    /** The figures are only stated. */
    static final Goal NO_FAILURE = new Goal("no call fails", (run, reference) -> true);

    static final Goal NO_VIEW_CHANGE = new Goal("no view change", (run, reference) -> run.viewChanges() == 0);

    /** Each correct client keeps so much of its calls. */
    static Goal keeps(int percent) {
        return new Goal(percent + " %", (run, reference) -> run.leastPercentOf(reference) >= percent);
    }

    static Goal waitsAtMost(int millis) {
        return new Goal(millis + " ms", (run, reference) -> run.longestWaitMillis() <= millis);
    }

    boolean isMet(Measurement run, Measurement reference) {
        return run.failed() == 0 && run.callsPerSecond() > 0 && isShown.test(run, reference);
    }
}
