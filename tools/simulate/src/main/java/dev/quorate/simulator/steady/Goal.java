package dev.quorate.simulator.steady;

import java.util.function.Predicate;

/** What a run has to show, once it has been {@linkplain Measurement#against compared with its control}. */
record Goal(String words, Predicate<Measurement> isMet) {
    /** The figures are only stated. */
    static final Goal NO_FAILURE = withoutFailure("no call fails", run -> true);

    static final Goal NO_VIEW_CHANGE = withoutFailure("no view change", run -> run.get(Figure.VIEWS) == 0);

    /** A cluster that is slow under every primary changes its view no more often than long tenures allow. */
    static final Goal ONLY_ROTATION = withoutFailure("3 view changes a minute", run -> run.get(Figure.ROTATION) <= 3);

    /** The calls keep their allowance. */
    static final Goal NO_COMPLAINT = withoutFailure("no complaint", run -> run.get(Figure.COMPLAINTS) == 0);

    Goal or(Goal other) {
        return new Goal(words + " or " + other.words, isMet.or(other.isMet));
    }

    Goal withoutFailure() {
        return withoutFailure(words + " and no call fails", isMet);
    }

    /** Each correct client keeps so much of its calls. */
    static Goal keeps(int percent) {
        return withoutFailure(percent + " %", run -> run.get(Figure.KEPT_BY_WORST) >= percent);
    }

    static Goal waitsAtMost(int millis) {
        return withoutFailure(millis + " ms", run -> run.get(Figure.LONGEST_WAIT) <= millis);
    }

    private static Goal withoutFailure(String words, Predicate<Measurement> isShown) {
        return new Goal(words, run -> run.get(Figure.FAILED) == 0 && run.get(Figure.RATE) > 0 && isShown.test(run));
    }
}
