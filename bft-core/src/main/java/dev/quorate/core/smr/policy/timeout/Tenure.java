package dev.quorate.core.smr.policy.timeout;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.quorum.QuorumSystem;
import dev.quorate.core.smr.Carryover;
import java.util.OptionalLong;

/**
 * The time for which a primary stays in office whoever complains (docs/internals/tenures.md).
 *
 * <p>The first {@code f} primaries get a <i>short</i> tenure of {@value #TIMEOUTS} view timeouts: one for the NEW-VIEW, one for the first
 * batch, and one for the work that waits. Their successors also get a <i>long</i> one of {@value #LONG_TIMEOUTS} configured timeouts,
 * which nothing suspends. A primary that has lasted for {@code n-f} long tenures counts as the first again.
 *
 * <p>Replicas have their tenures in turn. A faulty replica can end an epoch by rejoining, and the next one begins under another
 * primary. So a renewal only <i>interrupts</i> the tenure: the epoch's first primary has none, and a complaint brings back the replica
 * whose turn it is. If the last epoch had complaints, that replica comes back at once. The tenure keeps running while it is
 * interrupted.
 *
 * <p>Replicas may disagree on whether a renewal came before or after a tenure's end. If some bring back an earlier holder, that is
 * only an interruption for the others. Otherwise each group in turn could give it a fresh tenure.
 */
public final class Tenure {
    static final int TIMEOUTS = 3;
    private static final int LONG_TIMEOUTS = 20;

    private final ViewTimeout timeout;
    private final int n;
    private final int f;
    private final long longTicks;

    private ReplicaId holder;
    /** How many primaries have come before the holder, up to {@code f}. */
    private int predecessors;
    /** How many of the last primaries in a row have lost their view to complaints. */
    private int slowPredecessors;
    /** The tenure's age, and the same without grace periods. */
    private long age;

    private long ticks;
    /** For how many more ticks the last complaint is recent. */
    private long ticksContested;

    /** The age at which the holder has to go, once it has been given notice; otherwise 0. */
    private long noticeEnds;

    private boolean isInterrupted;
    private boolean beganInEarlierEpoch;
    /** Whether this replica has chosen the holder by its own count, when the epoch began. */
    private boolean isInherited;

    private boolean hasComplaints;
    private boolean hadComplaints;

    public Tenure(ViewTimeout timeout, QuorumSystem quorums, ReplicaId first) {
        this.timeout = timeout;
        this.n = quorums.n();
        this.f = quorums.f();
        this.longTicks = LONG_TIMEOUTS * timeout.configuredTicks();
        this.holder = first;
    }

    public Carryover.Tenure carryover() {
        return new Carryover.Tenure(holder, predecessors, age, ticks, hasComplaints);
    }

    /** Takes over the tenure that was running when the last epoch was renewed. */
    public void inherit(Carryover.Tenure running, ReplicaId firstPrimary) {
        holder = running.holder();
        predecessors = running.predecessors();
        age = running.age() + 1;
        ticks = running.ticks() + 1; // An epoch may be too short for a tick.
        isInterrupted = true;
        beganInEarlierEpoch = true;
        hadComplaints = running.hadComplaints();
        if (firstPrimary.equals(holder) || firstPrimary.equals(next())) {
            onPrimary(firstPrimary);
        }
        isInherited = true;
    }

    /** A view has a primary other than the one that this replica would have asked for. */
    public void onUnexpectedPrimary(ReplicaId primary) {
        int turnsAgo = Math.floorMod(holder.value() - primary.value(), n);
        if (isInherited && !isOver() && turnsAgo >= 1 && turnsAgo <= f) {
            isInterrupted = true;
        } else {
            onPrimary(primary);
        }
    }

    /** A view after the epoch's first one has this primary. */
    public void onPrimary(ReplicaId primary) {
        if (!isOwed() || !primary.equals(holder)) {
            timeout.onTenureEnded();
        }
        if (!isInterrupted || !primary.equals(holder)) {
            begin(primary);
        }
        isInterrupted = false;
    }

    private void begin(ReplicaId primary) {
        predecessors = Math.min(f, age >= (n - f) * longTicks ? 1 : predecessors + 1);
        slowPredecessors = ticksContested > 0 ? slowPredecessors + 1 : 0;
        holder = primary;
        age = 0;
        ticks = 0;
        ticksContested = 0;
        noticeEnds = 0;
        beganInEarlierEpoch = false;
        isInherited = false;
    }

    /** Such a tenure runs even while no quorum has gathered. Its holder could otherwise stop some replicas' clocks with each rejoin. */
    public boolean beganInEarlierEpoch() {
        return beganInEarlierEpoch;
    }

    /**
     * A status interval has passed in which a quorum was in the view. A grace period suspends the short tenure only in its first epoch.
     * Otherwise a faulty holder could stay in office by ending each epoch during the grace period.
     */
    public void onTick(boolean isInGracePeriod) {
        if (!isInGracePeriod || beganInEarlierEpoch) {
            ticks++;
        }
        age++;
        ticksContested = Math.max(0, ticksContested - 1);
        if (ticksContested == 0 && isOver() && age >= longTicks + length()) {
            slowPredecessors = 0;
        }
    }

    /** Somebody complains about the present primary. Returns whether that counts yet. */
    public boolean onComplaint() {
        hasComplaints = true;
        ticksContested = length();
        return isInterrupted || isOver();
    }

    /**
     * A complaint counts, and the primary may need time to finish its proposals. It gets {@value #TIMEOUTS} configured timeouts, unless it
     * could see the end of its long tenure coming.
     */
    public void giveNotice() {
        if (noticeEnds == 0 && !isInterrupted && (!isLong() || age > longTicks + length())) {
            noticeEnds = age + TIMEOUTS * timeout.configuredTicks();
        }
    }

    public boolean isOnNotice() {
        return age < noticeEnds;
    }

    /** The rest of a tenure that complaints will probably end. Empty during the short one, which the primary must serve in full. */
    public OptionalLong ticksLeft() {
        if (noticeEnds > 0) {
            // The primary's round trips include its own queue, so its grace period was longer, and the backups' notice
            // ends earlier.
            return OptionalLong.of(Math.max(0, noticeEnds - timeout.configuredTicks() - age));
        }
        return ticksContested > 0 && isLong() && !isInterrupted && ticks >= length()
                ? OptionalLong.of(Math.max(0, longTicks - age))
                : OptionalLong.empty();
    }

    /** Whether complaints have ended the last {@code f+1} tenures, and so that of a correct primary. */
    public boolean isRotating() {
        return slowPredecessors > f;
    }

    /** Whether the last epoch had complaints, and the tenure that its renewal interrupted has time left. */
    public boolean isClaimed() {
        return hadComplaints && isOwed();
    }

    private boolean isOwed() {
        return isInterrupted && !isOver();
    }

    /** The replica that should be the next primary. */
    public ReplicaId next() {
        return isOwed() ? holder : new ReplicaId((holder.value() + 1) % n);
    }

    private boolean isOver() {
        return ticks >= length() && (age >= longTicks || !isLong());
    }

    private boolean isLong() {
        return predecessors >= f;
    }

    /** Of a short tenure, in status intervals. */
    public long length() {
        return TIMEOUTS * timeout.ticks();
    }
}
