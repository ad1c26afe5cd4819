package dev.quorate.core.smr.policy.timeout;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.quorum.QuorumSystem;
import dev.quorate.core.smr.Readings;
import dev.quorate.core.smr.policy.link.InTransit;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The time that a new view gets beyond its timeout if the view change itself is slow. The next one would be no faster.
 *
 * <p>A replica measures how late its own ticks are, and the round trip to {@code n-f} replicas, which includes the VIEW-CHANGEs on the links
 * and their validation. Faulty replicas can fake neither. The period starts when a quorum has gathered, and again with the NEW-VIEW. It
 * ends with the next batch, and starts anew after half a timeout of silence.
 */
public final class GracePeriod {
    /** A NEW-VIEW is about three times as long as a VIEW-CHANGE, and the new primary may be slower than its peers. */
    private static final int FACTOR = 8;

    private static final int MOST_TIMEOUTS = 6;

    private final List<ReplicaId> peers;
    private final int f;
    private final long longestTicks;
    private final Readings readings;
    private final InTransit inTransit;

    private long ticks;
    private double lateTicks;
    private boolean isRunning;
    /** Since the last batch. */
    private boolean hasStarted;

    private boolean isOfViewChange;

    public GracePeriod(ReplicaId self, QuorumSystem quorums, Limits limits, Readings readings, InTransit inTransit) {
        this.peers = IntStream.range(0, quorums.n())
                .mapToObj(ReplicaId::new)
                .filter(peer -> !peer.equals(self))
                .toList();
        this.f = quorums.f();
        this.longestTicks = (long) MOST_TIMEOUTS * limits.get(Limit.VIEW_TIMEOUT) / limits.get(Limit.STATUS_INTERVAL);
        this.readings = readings;
        this.inTransit = inTransit;
        this.ticks = longestTicks;
    }

    /** The view change has reached its next step. */
    public void start() {
        ticks = 0;
        hasStarted = true;
        isOfViewChange = true;
    }

    /** The primary has been silent for a while, but all machines may be slow. */
    public void startUnlessRecent() {
        if (!hasStarted) {
            start();
            isOfViewChange = false;
        }
    }

    /** A batch has been executed. */
    public void onProgress() {
        hasStarted = false;
        end();
    }

    private void end() {
        ticks = longestTicks;
        lateTicks = 0;
        isRunning = false;
    }

    /** A status interval has passed. An idle replica sends no probes. */
    public void onTick(boolean isWaiting) {
        if (++ticks > longestTicks) {
            end();
            return;
        }
        lateTicks += readings.tickLateness();
        // Even the shortest round trip may span a tick.
        isRunning = ticks <= FACTOR * (lateTicks + roundTrip() - 1);
        if (isWaiting || isRunning) {
            peers.forEach(inTransit::mark);
        }
    }

    /** VIEW-CHANGEs can hold up even the first answers. At other times, only peers that have answered count as slow. */
    private long roundTrip() {
        return inTransit.commonRoundTrip(peers, f, isOfViewChange);
    }

    /** Whether the primary is not to be blamed for its silence yet. */
    public boolean isRunning() {
        return isRunning;
    }

    /** Later silences do not stop the tenure, or a primary could stretch it with each batch. */
    public boolean stopsTenure() {
        return isRunning && isOfViewChange;
    }
}
