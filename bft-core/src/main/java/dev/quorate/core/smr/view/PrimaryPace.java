package dev.quorate.core.smr.view;

import dev.quorate.core.View;
import dev.quorate.core.smr.request.RequestPool;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Notices a primary that orders, but slowly: one that delays every proposal to just under the timeout would otherwise
 * stay for ever (Clement et al. 2009, section 4.3; here without their periodic view changes).
 *
 * <p>A period is slow if it orders fewer than {@value #SHARE_PERCENT} % as many requests as the best period of the last
 * {@code n} views, <em>and</em> the requests that this replica saw waiting took longer than in that period by more than
 * the same factor. Neither alone says anything: with few clients few requests are ordered, and with many clients all
 * wait. To make the second visible, clients send a few requests to all replicas from the start.
 *
 * <p>If everything has become slower for good, the best periods expire after {@code n} view changes.
 */
public final class PrimaryPace {
    private static final int SHARE_PERCENT = 50;
    private static final int SLOW_PERIODS = 2;
    /** Shorter waits do not justify a view change. */
    private static final long HARMLESS_MILLIS = 50;

    /** What one period reached; more is better. */
    private record Period(long requests, double waitMillis) {}

    private final int n;
    private final long ticksOfPeriod;
    private final Map<View, Period> best = new TreeMap<>();

    private long ticks;
    private long requestsBefore;
    private long waitingRequests;
    private long waitingMillis;
    private int slowPeriods;
    /** The first verdict in this view: the reason stays the same, and is not reported again. */
    private String verdict;

    /**
     * @param n the number of replicas
     * @param ticksOfPeriod the length of a period, in status intervals
     */
    public PrimaryPace(int n, long ticksOfPeriod) {
        this.n = n;
        this.ticksOfPeriod = ticksOfPeriod;
    }

    /** A new view: its primary begins with a clean slate. */
    public void startOver(long requestsSoFar) {
        beginPeriod(requestsSoFar);
        slowPeriods = 0;
        verdict = null;
    }

    private void beginPeriod(long requestsSoFar) {
        ticks = 0;
        requestsBefore = requestsSoFar;
        waitingRequests = 0;
        waitingMillis = 0;
    }

    /**
     * A status interval of {@code view} has passed.
     *
     * @param requestsSoFar how many requests were ordered up to now
     * @param waits how long the requests ordered in this interval waited, as far as this replica knew them
     * @return why the primary should be suspected; empty if it should not
     */
    public Optional<String> onTick(View view, long requestsSoFar, RequestPool.Waits waits) {
        waitingRequests += waits.requests();
        waitingMillis += waits.millis();
        if (++ticks < ticksOfPeriod) {
            return Optional.empty();
        }
        if (waitingRequests == 0) {
            beginPeriod(requestsSoFar); // This replica saw no request wait: no evidence either way.
            return Optional.empty();
        }
        Period period = new Period(requestsSoFar - requestsBefore, (double) waitingMillis / waitingRequests);
        beginPeriod(requestsSoFar);
        return judge(view, period);
    }

    private Optional<String> judge(View view, Period period) {
        Period reached = best.values().stream()
                .reduce((a, b) -> a.requests >= b.requests ? a : b)
                .orElse(period);
        best.merge(view, period, (a, b) -> a.requests >= b.requests ? a : b);
        best.keySet().removeIf(old -> old.number() <= view.number() - n);
        boolean fewer = period.requests * 100 < reached.requests * SHARE_PERCENT;
        boolean later =
                period.waitMillis > HARMLESS_MILLIS && period.waitMillis * SHARE_PERCENT > reached.waitMillis * 100;
        slowPeriods = fewer && later ? slowPeriods + 1 : 0;
        if (slowPeriods < SLOW_PERIODS) {
            return Optional.empty();
        }
        slowPeriods = 0;
        if (verdict == null) {
            verdict = "it ordered " + period.requests + " requests in the time in which " + reached.requests
                    + " have been ordered before, and let them wait " + Math.round(period.waitMillis)
                    + " ms instead of " + Math.round(reached.waitMillis);
        }
        return Optional.of(verdict);
    }
}
