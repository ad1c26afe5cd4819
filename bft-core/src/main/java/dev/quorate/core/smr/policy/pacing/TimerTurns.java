package dev.quorate.core.smr.policy.pacing;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.smr.Event;

/**
 * Chooses how many timers of a client a batch may fire. A timer's cost is known only afterwards, so one batch at a time gets a turn
 * that follows from the last such batch, and the others get one timer.
 *
 * <p>Without this, the neighbour's calls fail in the row {@code service-costly-timers}.
 */
final class TimerTurns {
    /** Slow start: a turn has at most this many timers for each that has fired. */
    private static final int GROWTH = 4;

    private final int fullTurn;

    /** How long a turn may take. */
    private final long mostNanos;

    private SequenceNumber grantedAt = SequenceNumber.ZERO;
    private int turn = 1;

    TimerTurns(Limits limits) {
        fullTurn = Math.max(1, limits.get(Limit.TIMERS_PER_BATCH));
        mostNanos = limits.period(Limit.CLIENT_RETRY).toNanos();
    }

    int take(SequenceNumber at, SequenceNumber executed) {
        if (grantedAt.isAfter(executed)) {
            return 1;
        }
        grantedAt = at;
        return turn;
    }

    void onExecuted(Event.Executed batch) {
        if (batch.sequenceNumber().equals(grantedAt)) {
            Event.Spent spent = batch.spent();
            long longest = spent.longestNanos().values().stream().reduce(0L, Math::max);
            long fitting = mostNanos / Math.max(1, Math.min(longest, spent.timerNanos()));
            turn = Math.clamp(Math.min(fitting, (long) GROWTH * batch.timers().size()), 1, fullTurn);
        }
    }
}
