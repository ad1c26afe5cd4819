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
    /** Streams start where {@code f+1} replicas say, so that a correct one does. */
    @Override
    public StreamStarts protocolState(ClusterConfig config) {
        return new StreamStarts(config, quorums(config).weak());
    }

    /** A replica fetches the streams, and so all votes. */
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

    /** What the store lacks from which a replica resumes. */
    public StoreGaps gaps(Epoch epoch, Event.Recovered memory) {
        return StoreGaps.NONE;
    }

    // --- which messages count

    /** Whether a message may be handled when {@code next} is the lowest counter that has not been. */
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

    /** Whether a vote counts: the first of each replica at a position of a view does. */
    public boolean counts(boolean isFirst) {
        return isFirst;
    }

    /** Whether a PREPARE is in order: its position must be above that of the primary's last one. */
    public boolean isInOrder(MinPrepare prepare, boolean continuesOrder) {
        return continuesOrder;
    }

    /** Whether a PREPARE may have its position: the view's beginning demands its batch, or leaves the position open. */
    public boolean mayStand(MinPrepare prepare, boolean allowed) {
        return allowed;
    }

    // --- new views

    /** On the word of how many replicas a view begins: one of them stands behind whatever is committed. */
    public int left(QuorumSystem quorums) {
        return quorums.certificate();
    }

    /** How many have to find the same before a view begins with that: one of them is correct. */
    public int accepting(QuorumSystem quorums) {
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
