package dev.quorate.core.minbft;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinStatus;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.quorum.QuorumSystem;
import dev.quorate.core.smr.Readings;
import dev.quorate.core.smr.execution.Execution;
import dev.quorate.core.smr.execution.PositionLog;
import dev.quorate.core.smr.policy.admission.RequestPool;
import dev.quorate.core.smr.policy.link.Throughput;
import dev.quorate.core.wire.Verified;
import java.util.Map;
import java.util.TreeMap;

/**
 * Keeps a faulty replica's stream from filling the link between two correct ones (rule 24 of docs/internals/minbft.md).
 * Messages that this replica has had no use for are <i>padding</i>, and each stream's padding gets a small share of
 * each link. A peer that is stuck may need it after all, and gets it at full speed.
 *
 * <p>Bound: one counter for each peer and stream.
 */
final class Padding {
    /**
     * The most bytes that a share can accumulate. A larger batch is withheld, and its header is sent once a checkpoint
     * covers it.
     */
    private static final long BURST_BYTES = 64 << 10;

    private static final int SHARES_OF_FLOOR = 16;

    /** A share also grows with each batch. Otherwise the votes behind the padding would pile up here on fast links (P4). */
    private static final long BYTES_PER_VOTE = 1 << 10;

    /**
     * Longer than a view change takes. The unit is the configured view timeout, because faulty replicas can raise the
     * current one.
     */
    private static final int STUCK_TIMEOUTS = 3;

    /** The position at which a peer is stalled, and the first and last ticks at which its STATUS showed that. */
    private record Stall(SequenceNumber executed, long since, long until) {}

    private final QuorumSystem quorums;
    private final Readings readings;
    private final RequestPool pool;
    private final Execution execution;
    private final PositionLog<Slot> log;
    private final Stream own;
    private final long bytesPerTick;
    private final long bytesPerIdleTick;
    private final long stuckTicks;

    /** For each peer and stream, how much of {@link #earned} is used or has expired. */
    private final Map<ReplicaId, Map<ReplicaId, Long>> spent = new TreeMap<>();

    private final Map<ReplicaId, Stall> stalls = new TreeMap<>();

    private long earnedByTicks;

    /** The next counter of this replica's stream at the last tick, used to detect that the replica is idle. */
    private long lastNext;

    private long idleTicks;

    Padding(
            Limits limits,
            QuorumSystem quorums,
            Readings readings,
            RequestPool pool,
            Execution execution,
            PositionLog<Slot> log,
            Stream own) {
        this.quorums = quorums;
        this.readings = readings;
        this.pool = pool;
        this.execution = execution;
        this.log = log;
        this.own = own;
        long floor = new Throughput(limits, quorums.n()).floorPerTick();
        this.bytesPerTick = Math.max(1, floor / SHARES_OF_FLOOR);
        this.bytesPerIdleTick = Math.max(bytesPerTick, floor / Math.max(1, quorums.f()));
        this.stuckTicks = STUCK_TIMEOUTS * limits.ticks(Limit.VIEW_TIMEOUT);
    }

    /**
     * An idle replica has no votes that padding could delay, and earns nothing by voting. So the {@code f} faulty streams may then share
     * the whole floor, which every link carries.
     */
    void onTick() {
        idleTicks = own.next() == lastNext && pool.isEmpty() ? idleTicks + 1 : 0;
        lastNext = own.next();
        earnedByTicks += idleTicks >= stuckTicks ? bytesPerIdleTick : bytesPerTick;
    }

    /** Tracks stalls. A peer is stalled if it executes nothing while it waits for a view or is behind this replica. */
    void onStatus(MinStatus status) {
        if (!status.waiting() && !execution.executed().isAfter(status.executed())) {
            stalls.remove(status.replica());
            return;
        }
        long now = readings.ticks();
        Stall before = stalls.get(status.replica());
        long since = before != null && before.executed.equals(status.executed()) ? before.since : now;
        stalls.put(status.replica(), new Stall(status.executed(), since, now));
    }

    /**
     * Whether a message may be forwarded to a peer. Padding is then charged to its stream's share.
     *
     * @param extraBytes the size of the BEGIN that accompanies the message, if any
     */
    boolean admits(ReplicaId peer, Stream stream, Verified<? extends ReplicaMessage> message, long extraBytes) {
        if (stream == own || stream.of.equals(peer) || isStuck(peer) || isOfUse(stream, message)) {
            return true;
        }
        Map<ReplicaId, Long> ofPeer = spent.computeIfAbsent(peer, first -> new TreeMap<>());
        long before = Math.max(ofPeer.getOrDefault(stream.of, Long.MIN_VALUE), earned() - BURST_BYTES);
        long after = before + StreamCapacity.weight(message) + extraBytes;
        if (after > earned()) {
            return false;
        }
        ofPeer.put(stream.of, after);
        return true;
    }

    private long earned() {
        return earnedByTicks + own.next() * BYTES_PER_VOTE;
    }

    private boolean isStuck(ReplicaId peer) {
        Stall stall = stalls.get(peer);
        return stall != null && stall.until - stall.since >= stuckTicks;
    }

    /**
     * Whether a message is useful rather than padding. Rule 3 limits the messages that count to those that a correct
     * replica could send. But a former primary can stay in its view and keep proposing, so a batch also needs a correct
     * replica's vote.
     */
    private boolean isOfUse(Stream stream, Verified<? extends ReplicaMessage> message) {
        long counter = message.ui().place();
        if (stream.isReliedOn(counter)) {
            return true;
        } else if (!stream.hasCounted(counter)) {
            return false;
        } else if (message.message() instanceof MinPrepare prepare
                && !message.envelope().body().isEmpty()) {
            return log.find(prepare.sequenceNumber())
                    .filter(slot -> slot.hasVotedIn(prepare.view())
                            || slot.isCommittedIn(prepare.view(), quorums.certificate()))
                    .isPresent();
        }
        return true;
    }
}
