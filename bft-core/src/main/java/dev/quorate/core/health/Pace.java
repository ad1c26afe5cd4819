package dev.quorate.core.health;

/**
 * Whether a position keeps up with a target that moves. It has to reach the target once. From then on it may lag by the grace
 * period, so that load does not make the answer flap.
 */
final class Pace {
    private boolean keepsUp;
    /** An earlier target, which the position has not reached yet. */
    private long goal = Long.MAX_VALUE;

    private long goalSetAt;

    void update(long position, long target, long now, long grace) {
        boolean hasReached = position >= Math.min(goal, target);
        if (hasReached || !keepsUp || now - goalSetAt > grace) {
            keepsUp = hasReached;
            goal = target;
            goalSetAt = now;
        }
    }

    boolean keepsUp() {
        return keepsUp;
    }
}
