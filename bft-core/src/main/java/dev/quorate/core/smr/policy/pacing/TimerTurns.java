package dev.quorate.core.smr.policy.pacing;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.smr.Event;
import java.time.Duration;

/**
 * Chooses how many timers of a client a batch may fire. A timer's cost is known only afterwards, so one batch at a time gets a turn
 * that follows from the last such batch, and the others get one timer.
 *
 * <p>Without this, the neighbour's calls fail in the row {@code service-costly-timers}.
 */
final class TimerTurns {
    /** Slow start: a turn has at most this many timers for each that has fired. */
    private static final int GROWTH = 4;

    /** Without a restraint, the neighbour's calls keep failing in the row {@code service-timer-waves}. */
    private static final int RESTRAINT_FACTOR = 10;

    private final int fullTurn;

    /** How long a turn may take. */
    private final long mostNanos;

    private SequenceNumber grantedAt = SequenceNumber.ZERO;
    private int turn = 1;
    private long restrainedUntilMillis;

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

    /** Two timers are excused, as two calls are. Backups judge too, so that a restraint outlasts the view. */
    void onExecuted(Event.Executed batch, long nowMillis) {
        Event.Spent spent = batch.spent();
        long longest = spent.longestNanos().values().stream().reduce(0L, Math::max);
        if (spent.timerNanos() - 2 * longest > 2 * mostNanos) {
            long heldMillis = Duration.ofNanos(spent.timerNanos()).toMillis();
            restrainedUntilMillis = Math.max(restrainedUntilMillis, nowMillis + RESTRAINT_FACTOR * heldMillis);
        }
        if (nowMillis < restrainedUntilMillis) {
            turn = 1;
        } else if (batch.sequenceNumber().equals(grantedAt)) {
            long fitting = mostNanos / Math.max(1, Math.min(longest, spent.timerNanos()));
            turn = Math.clamp(Math.min(fitting, (long) GROWTH * batch.timers().size()), 1, fullTurn);
        }
    }
}
