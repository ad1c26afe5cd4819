package dev.quorate.core.smr.view;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.quorum.QuorumSystem;
import dev.quorate.core.smr.Carryover;
import dev.quorate.core.smr.Window;
import dev.quorate.core.smr.request.RequestPool;
import java.util.List;

/**
 * Judges the primary once in each status interval, and tells the {@link Synchronizer}. A primary is suspected if a request, a
 * REJOIN, the end of the epoch or the checkpoint for a proof waits too long, or if it {@linkplain PrimaryPace orders slowly}.
 */
public final class PrimaryJudge {
    /** At the end of the window, requests wait longer by this factor before the primary is blamed. */
    private static final int SLOWER_AT_END = 8;

    /**
     * How far this replica has come.
     *
     * @param scheduled the last position that it has given to its service
     * @param requests how many requests it has scheduled, each with its {@linkplain Carryover.Pace#weight weight}
     * @param isIdle whether its service has nothing to do, although the window is not used up
     * @param awaited the checkpoint up to which the primary has to fill, such as the end of the epoch; 0 if there is none
     * @param rejoinTicks the longest wait of any REJOIN
     * @param lacksFirstState whether it still has to get the state with which the epoch begins
     */
    public record Progress(
            SequenceNumber scheduled,
            long requests,
            boolean isIdle,
            SequenceNumber awaited,
            long rejoinTicks,
            boolean lacksFirstState) {}

    private final ReplicaId self;
    private final Synchronizer synchronizer;
    private final Window window;
    private final RequestPool pool;
    private final PrimaryPace pace;
    private final CheckpointWait checkpointWait = new CheckpointWait();

    private long ticksAtEnd;
    private SequenceNumber stableBefore = SequenceNumber.ZERO;
    /** Whether this replica may blame the primary for the delays of the current interval. */
    private boolean blames;

    public PrimaryJudge(
            ReplicaId self,
            QuorumSystem quorums,
            Limits limits,
            Synchronizer synchronizer,
            Window window,
            RequestPool pool) {
        this.self = self;
        this.synchronizer = synchronizer;
        this.window = window;
        this.pool = pool;
        long ticksOfPeriod = Math.max(1, limits.get(Limit.VIEW_TIMEOUT) / limits.get(Limit.STATUS_INTERVAL));
        this.pace = new PrimaryPace(quorums.n() - quorums.f(), ticksOfPeriod);
    }

    /** The best periods of the last primaries, for the next epoch. */
    public List<Carryover.Pace> paces() {
        return pace.best();
    }

    /** Takes over what the last epoch has measured. */
    public void inherit(Carryover carryover) {
        pace.inherit(carryover.paces());
    }

    /** A view was entered: its primary gets the full timeout. */
    public void onEntered(long requestsSoFar) {
        pace.startOver(requestsSoFar);
        checkpointWait.startOver();
    }

    /** For how many intervals the window has been used up, and no checkpoint has become stable. */
    public long ticksAtEnd() {
        return ticksAtEnd;
    }

    /**
     * A status interval has passed. Returns whether it counts against the primary.
     *
     * <p>While the window is used up, all wait for a checkpoint, and perhaps for the disk of a correct replica. Then only one
     * interval in {@value #SLOWER_AT_END} counts. That starts over when the window moves: a faulty primary could use it up again at
     * once.
     *
     * @param mayBlame false if this replica itself causes the delay
     */
    public boolean countInterval(boolean mayBlame, boolean isWindowUsedUp) {
        blames = mayBlame;
        ticksAtEnd = isWindowUsedUp && window.low().equals(stableBefore) ? ticksAtEnd + 1 : 0;
        stableBefore = window.low();
        return blames && ticksAtEnd % SLOWER_AT_END == 0;
    }

    /** Judges the primary after {@link #countInterval}. */
    public void judge(Progress progress) {
        boolean isAwaited = progress.awaited().isAfter(window.low());
        long forCheckpoint =
                checkpointWait.onTick(isAwaited, window.low(), blames && progress.isIdle(), progress.scheduled());
        long longest = Math.max(forCheckpoint, Math.max(pool.oldestWaiting(), progress.rejoinTicks()));
        synchronizer.onTick(blames ? longest : 0);
        if (isPrimary() && progress.lacksFirstState()) {
            synchronizer.suspect("this replica has to get the state first with which the epoch begins");
        }
        RequestPool.Waits waits = pool.takeWaits();
        if (synchronizer.isActive() && blames && ticksAtEnd == 0) {
            pace.allowForUis(synchronizer.millisForUis());
            // A primary measures itself, too: its pace is a standard for those that follow.
            pace.onTick(synchronizer.primary(), progress.requests(), waits)
                    .filter(verdict -> !isPrimary())
                    .ifPresent(synchronizer::suspect);
        }
    }

    private boolean isPrimary() {
        return synchronizer.primary().equals(self);
    }
}
