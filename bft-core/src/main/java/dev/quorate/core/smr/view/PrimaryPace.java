package dev.quorate.core.smr.view;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.smr.Carryover.Pace;
import dev.quorate.core.smr.request.RequestPool;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Notices a primary that orders, but slowly: one that delays every proposal to just under the timeout would otherwise
 * stay for ever (Clement et al. 2009, section 4.3; here without their periodic view changes).
 *
 * <p>A period is slow if it orders fewer than {@value #SHARE_PERCENT} % as many requests as the best period of the last
 * {@code n-f} primaries, <em>and</em> the requests that this replica saw waiting took longer than in that period by more than
 * the same factor. Neither alone says anything: with few clients few requests are ordered, and with many clients all
 * wait. To make the second visible, clients send a few requests to all replicas from the start. A large request
 * {@linkplain Pace#weight counts as several}.
 *
 * <p>A primary's best period is replaced when it is measured in a later view, and expires when {@code n-f} other primaries have
 * been measured since. So if everything has become slower for good, the correct replicas replace all old periods. But one period
 * is always that of a correct primary, however many views and epochs a faulty replica ends.
 */
final class PrimaryPace {
    private static final int SHARE_PERCENT = 50;
    private static final int SLOW_PERIODS = 2;
    /** Shorter waits do not justify a view change. */
    private static final long HARMLESS_MILLIS = 50;

    private final int primaries;
    private final long ticksOfPeriod;
    /** The best period of each of the last primaries, oldest first. */
    private final List<Pace> best = new ArrayList<>();
    /** Whether the last of these is of the current view. */
    private boolean isMeasured;

    private long millisForUis;
    private long ticks;
    private long requestsBefore;
    private long waitingRequests;
    private long waitingMillis;
    private int slowPeriods;
    /** The first verdict in this view: the reason stays the same, and is not reported again. */
    private String verdict;

    /**
     * @param primaries of how many primaries the best period is kept: {@code n-f}
     * @param ticksOfPeriod the length of a period, in status intervals
     */
    PrimaryPace(int primaries, long ticksOfPeriod) {
        this.primaries = primaries;
        this.ticksOfPeriod = ticksOfPeriod;
    }

    List<Pace> best() {
        return List.copyOf(best);
    }

    /** Takes over the best periods of the last epoch. */
    void inherit(List<Pace> earlier) {
        best.addAll(earlier);
    }

    /** From now on, waits of this length are due to the USIGs, and so harmless, too. */
    void allowForUis(long millis) {
        millisForUis = millis;
    }

    /** A new view: its primary begins with a clean slate. */
    void startOver(long requestsSoFar) {
        beginPeriod(requestsSoFar);
        slowPeriods = 0;
        verdict = null;
        isMeasured = false;
    }

    private void beginPeriod(long requestsSoFar) {
        ticks = 0;
        requestsBefore = requestsSoFar;
        waitingRequests = 0;
        waitingMillis = 0;
    }

    /**
     * A status interval under {@code primary} has passed.
     *
     * @param requestsSoFar how many requests were ordered up to now
     * @param waits how long the requests ordered in this interval waited, as far as this replica knew them
     * @return why the primary should be suspected; empty if it should not
     */
    Optional<String> onTick(ReplicaId primary, long requestsSoFar, RequestPool.Waits waits) {
        waitingRequests += waits.requests();
        waitingMillis += waits.millis();
        if (++ticks < ticksOfPeriod) {
            return Optional.empty();
        }
        if (waitingRequests == 0) {
            beginPeriod(requestsSoFar); // This replica saw no request wait: no evidence either way.
            return Optional.empty();
        }
        Pace period = new Pace(primary, requestsSoFar - requestsBefore, (double) waitingMillis / waitingRequests);
        beginPeriod(requestsSoFar);
        return judge(period);
    }

    private static Pace better(Pace one, Pace other) {
        return one.requests() >= other.requests() ? one : other;
    }

    private void record(Pace period) {
        Pace ofView = isMeasured ? better(best.get(best.size() - 1), period) : period;
        isMeasured = true;
        best.removeIf(old -> old.primary().equals(period.primary()));
        best.add(ofView);
        best.subList(0, Math.max(0, best.size() - primaries)).clear();
    }

    private Optional<String> judge(Pace period) {
        Pace reached = best.stream().reduce(PrimaryPace::better).orElse(period);
        record(period);
        boolean fewer = period.requests() * 100 < reached.requests() * SHARE_PERCENT;
        boolean later = period.waitMillis() > HARMLESS_MILLIS + millisForUis
                && period.waitMillis() * SHARE_PERCENT > reached.waitMillis() * 100;
        slowPeriods = fewer && later ? slowPeriods + 1 : 0;
        if (slowPeriods < SLOW_PERIODS) {
            return Optional.empty();
        }
        slowPeriods = 0;
        if (verdict == null) {
            verdict = "it ordered " + period.requests() + " requests in the time in which " + reached.requests()
                    + " have been ordered before, and let them wait " + Math.round(period.waitMillis())
                    + " ms instead of " + Math.round(reached.waitMillis()) + " (each " + Pace.BYTES_OF_A_REQUEST
                    + " bytes count as one more request)";
        }
        return Optional.of(verdict);
    }
}
