package dev.quorate.core.client;

/**
 * Bounds the calls that a session has in flight by the memory that their answers take at the replicas. An answer's size is not known
 * in advance, so each call counts with the mean of the recent ones.
 */
final class AnswerBudget {
    static final int BYTES = 16 << 20;

    /** A burst begins with at most so many calls, since earlier results say little about it. Replicas keep that many of any default size. */
    static final int FIRST_CALLS = 64;

    /** The latest answer counts for this fraction of the mean. */
    private static final int SMOOTHING = 16;

    private long meanBytes;

    /** Since the session was last idle, up to {@link #SMOOTHING}. */
    private int answers;

    void onAnswer(int bytes) {
        answers = Math.min(SMOOTHING, answers + 1);
        meanBytes += (bytes - meanBytes) / answers;
    }

    void onIdle() {
        answers = 0;
    }

    long maxCalls() {
        long calls = Math.max(1, BYTES / Math.max(1, meanBytes));
        return answers == 0 ? Math.min(FIRST_CALLS, calls) : calls;
    }
}
