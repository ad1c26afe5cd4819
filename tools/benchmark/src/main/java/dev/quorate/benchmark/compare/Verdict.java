package dev.quorate.benchmark.compare;

/** Whether a cost is within its limit, from best to worst. */
enum Verdict {
    PASS(0),
    UNDECIDED(4),
    COSTLIER(3);

    final int exitCode;

    Verdict(int exitCode) {
        this.exitCode = exitCode;
    }

    /** Decides only if the whole confidence interval lies on one side of the limit. A cost of zero is a broken measurement. */
    static Verdict of(Ratio ratio, int limitPercent) {
        double limit = 1 + limitPercent / 100.0;
        if (ratio.value() - ratio.error() > limit) {
            return COSTLIER;
        }
        return ratio.value() > 0 && ratio.value() + ratio.error() <= limit ? PASS : UNDECIDED;
    }

    Verdict worse(Verdict other) {
        return compareTo(other) >= 0 ? this : other;
    }
}
