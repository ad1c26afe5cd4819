package dev.quorate.core.smr.policy.pacing;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.message.Request;
import dev.quorate.core.smr.Suspicion;
import dev.quorate.core.smr.policy.link.CongestionWindow;
import dev.quorate.core.smr.policy.link.Throughput;
import dev.quorate.core.smr.view.Synchronizer;
import java.util.List;

/**
 * Ends a tenure without wasting the proposals in flight (docs/internals/tenures.md, "Winding down"). While clients complain, the
 * primary holds back the requests that it could not get ordered before the end. Once its links are idle, it resigns. Backups ask when the
 * tenure or its notice ends, so a faulty primary gains no time by going on.
 *
 * <p>Without this, PBFT's view changes waste too much of the uplink in the row {@code small-beside-largest}.
 */
final class ProposalDrain {
    /** On idle links the average rate is far too low, so an earlier start there could hold a large request back until it expires. */
    private static final int TIMEOUTS_TO_HOLD_BACK = 3;

    /** A faulty client can have a request held back, and so shorten a correct primary's tenure by at most this. */
    private static final int TIMEOUTS_TO_RESIGN = 2;

    private final Synchronizer synchronizer;
    private final Pipeline pipeline;
    private final long floorPerTick;
    private final long timeoutTicks;

    // Since the view was entered.
    private long ticks;
    private long orderedBytes;

    ProposalDrain(ClusterConfig config, Synchronizer synchronizer, Pipeline pipeline) {
        this.synchronizer = synchronizer;
        this.pipeline = pipeline;
        this.floorPerTick = new Throughput(config.limits(), config.n()).floorPerTick();
        this.timeoutTicks = config.limits().ticks(Limit.VIEW_TIMEOUT);
    }

    void onEntered() {
        ticks = 0;
        orderedBytes = 0;
    }

    /** A status interval has passed. */
    void onTick() {
        ticks++;
    }

    void onScheduled(List<Request> requests) {
        requests.forEach(request -> orderedBytes += request.weight());
    }

    /** How many more bytes the primary can get ordered in its tenure. */
    long room() {
        long left = ticksLeft();
        if (left == Long.MAX_VALUE
                || (left > TIMEOUTS_TO_HOLD_BACK * timeoutTicks && pipeline.openBytes() < CongestionWindow.MIN_BYTES)) {
            return Long.MAX_VALUE;
        }
        // The last proposal still needs its votes, and the backups' clocks may be ahead.
        return (left - timeoutTicks / 3) * Math.max(floorPerTick, orderedBytes / Math.max(1, ticks))
                - pipeline.openBytes();
    }

    private long ticksLeft() {
        return synchronizer.ticksLeftInTenure().orElse(Long.MAX_VALUE);
    }

    /** The primary has requests, and has held them all back. */
    void onHeldBack() {
        if (pipeline.open() == 0 && ticksLeft() <= TIMEOUTS_TO_RESIGN * timeoutTicks) {
            synchronizer.suspect(Suspicion.TENURE_ENDS);
        }
    }
}
