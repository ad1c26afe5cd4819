package dev.quorate.core.minbft;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.quorum.QuorumSystem;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Mode;
import dev.quorate.core.smr.Window;
import dev.quorate.core.smr.checkpoint.Checkpoints;
import dev.quorate.core.smr.execution.EpochEnd;
import dev.quorate.core.smr.replica.CommonParts;
import dev.quorate.core.wire.Sealer;
import java.util.function.Supplier;

/**
 * The rules on which other replicas rely, one method for each. Simulations and tests replace one of them by a broken version to
 * see that a checker notices. Production code changes none of the rules.
 */
public class MinBftParts extends CommonParts {
    /** A start advances only as far as {@code f+1} signers allow, so at least one correct replica vouches for it. */
    @Override
    public StreamStarts protocolState(ClusterConfig config) {
        return new StreamStarts(config, quorums(config).weak());
    }

    /** Always true: fetching the streams gives a replica all votes. */
    @Override
    public final boolean fetchesAboveStable() {
        return true;
    }

    @Override
    public final Checkpoints checkpoints(
            ReplicaId self,
            int quorum,
            Sealer sealer,
            Window window,
            EpochEnd end,
            Effects effects,
            Supplier<Mode> mode) {
        return new MinCheckpoints(this, self, quorum, sealer, window, end, effects, mode);
    }

    /** Whether a batch may hold a replica's message of this type. */
    public boolean orders(MessageType type) {
        return type == MessageType.REJOIN || type == MessageType.MIN_STARTS;
    }

    /** The records that may be missing from the store from which the replica restarts. */
    public StoreGaps gaps(Epoch epoch, Event.Recovered memory) {
        return StoreGaps.NONE;
    }

    // --- which messages count

    /** Whether a message may be handled, given that {@code next} is the lowest unhandled counter. */
    public boolean hasItsTurn(long counter, long next) {
        return counter == next;
    }

    /** Whether a replica in view {@code from} may go to view {@code to}. */
    public boolean leaves(View from, View to) {
        return to.compareTo(from) > 0;
    }

    /** Whether a replica that is in view {@code in} may vote in {@code view}. */
    public boolean countsIn(View in, View view) {
        return in.equals(view);
    }

    /** Whether a vote counts. Only a replica's first vote for each position and view does. */
    public boolean counts(boolean isFirst) {
        return isFirst;
    }

    /** Whether a PREPARE is in order: its position must be above that of the primary's last one. */
    public boolean isInOrder(MinPrepare prepare, boolean continuesOrder) {
        return continuesOrder;
    }

    /**
     * Whether a PREPARE is allowed at its position: the view's beginning must demand its batch or leave the position
     * open.
     */
    public boolean mayStand(MinPrepare prepare, boolean allowed) {
        return allowed;
    }

    // --- new views

    /** The number of replicas that a NEW-VIEW names. For each committed batch, at least one of them has voted. */
    public int viewChangeQuorum(QuorumSystem quorums) {
        return quorums.certificate();
    }

    /** The number of matching ACCEPTs needed to begin a view. At least one of them comes from a correct replica. */
    public int acceptQuorum(QuorumSystem quorums) {
        return quorums.weak();
    }

    /** Whether one candidate for a position is preferred to the other. The counters are those of the PREPAREs. */
    public boolean goesBefore(MinPrepare one, long counter, MinPrepare other, long otherCounter) {
        int byView = one.view().compareTo(other.view());
        return byView > 0 || (byView == 0 && counter <= otherCounter);
    }

    /**
     * Whether a new primary may name a replica in its NEW-VIEW.
     *
     * @param canPropose whether it could propose again every batch for which that replica has voted
     */
    public boolean mayName(boolean canPropose) {
        return canPropose;
    }

    // --- checkpoints

    /** Whether two replicas vouch for the same state. */
    public boolean agree(Checkpoint one, Checkpoint other) {
        return one.vouchesForSame(other);
    }

    /** Whether a vote still matters to a replica that has the state at {@code stable}. */
    public boolean concerns(SequenceNumber vote, SequenceNumber stable) {
        return vote.isAfter(stable);
    }
}
