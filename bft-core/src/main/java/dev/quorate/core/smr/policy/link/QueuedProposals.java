package dev.quorate.core.smr.policy.link;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.smr.Window;

/**
 * Tells which batches still wait in the primary's channel to this replica. Fetching those would slow that channel further, so that a
 * replica with a thin link would never catch up.
 *
 * <p>A faulty primary could use this to keep a replica behind. So it counts only while proposals arrive at half the rate of the
 * {@linkplain Throughput#floorPerTick thinnest link}, and lag by less than a window.
 */
public final class QueuedProposals {
    /** A longer round trip shows a queue. */
    private static final long QUEUE_TICKS = 2;

    private static final long MAX_PAUSE_TICKS = 20;

    private final Sources peers;
    private final Window window;
    private final long bytesPerTick;
    private ReplicaId sender;
    private SequenceNumber last = SequenceNumber.ZERO;

    /** The bytes that have arrived beyond the least rate. */
    private long credit;

    public QueuedProposals(Sources peers, Window window) {
        this.peers = peers;
        this.window = window;
        this.bytesPerTick =
                Math.max(1, peers.floorPerTick() / 2 / Math.max(1, peers.all().size()));
    }

    public void onProposal(ReplicaId primary, SequenceNumber at, long bytes) {
        if (credit == 0 || !primary.equals(sender) || at.isAfter(last)) {
            sender = primary;
            last = at;
            credit = Math.min(credit + bytes, MAX_PAUSE_TICKS * bytesPerTick);
        }
    }

    public void onTick() {
        credit = Math.max(0, credit - bytesPerTick);
    }

    /** Whether the proposal for this position is probably on its way. */
    public boolean contains(SequenceNumber at) {
        return credit > bytesPerTick
                && at.isAfter(last)
                && last.plus(window.length()).isAfter(window.low())
                && peers.isPrimary().test(sender)
                && peers.roundTrip(sender) > QUEUE_TICKS;
    }
}
