package dev.quorate.core.pbft;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.quorum.QuorumSystem;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.Mode;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Window;
import dev.quorate.core.smr.checkpoint.Checkpoints;
import dev.quorate.core.smr.execution.CatchUp;
import dev.quorate.core.smr.execution.Execution;
import dev.quorate.core.smr.execution.PositionLog;
import dev.quorate.core.smr.policy.admission.RequestPool;
import dev.quorate.core.smr.replica.CurrentMode;
import dev.quorate.core.smr.replica.ReplicaParts;
import dev.quorate.core.smr.view.Synchronizer;
import dev.quorate.core.wire.Sealer;
import dev.quorate.crypto.Digest;
import java.util.Optional;

/** What the handlers of one replica share. */
final class PbftState implements CatchUp.Log {
    final ReplicaId self;
    final QuorumSystem quorums;
    final Sealer sealer;
    final Effects effects;
    final Window window;
    final RequestPool pool;
    final Execution execution;
    final Checkpoints checkpoints;
    final CatchUp catchUp;
    final PositionLog<Slot> log;

    final Synchronizer synchronizer;
    private final CurrentMode mode;

    PbftState(ReplicaParts parts, PositionLog<Slot> log) {
        this.self = parts.self;
        this.quorums = parts.quorums;
        this.sealer = parts.sealer;
        this.effects = parts.effects;
        this.window = parts.window;
        this.pool = parts.pool;
        this.execution = parts.execution;
        this.checkpoints = parts.checkpoints;
        this.synchronizer = parts.synchronizer;
        this.catchUp = parts.catchUp;
        this.mode = parts.mode;
        this.log = log;
    }

    View view() {
        return synchronizer.view();
    }

    ReplicaId primary() {
        return synchronizer.primary();
    }

    boolean isPrimary() {
        return primary().equals(self);
    }

    /** The highest position with an accepted proposal, or the last one executed where nothing is in flight. */
    SequenceNumber ordered() {
        return log.highest(slot -> slot.proposal != null);
    }

    /** Where the proposals of this view end, if the last one is at {@code last}: a marker takes up all positions to the checkpoint. */
    SequenceNumber endOfProposals(SequenceNumber last) {
        SequenceNumber checkpoint = window.checkpointAtOrAbove(last);
        boolean isMarked = log.all().stream()
                .anyMatch(slot -> slot.proposal != null
                        && window.endOf(
                                        slot.sequenceNumber,
                                        slot.proposal.message().digest())
                                .equals(checkpoint));
        return isMarked ? checkpoint : last;
    }

    @Override
    public Optional<Digest> decided(SequenceNumber at) {
        return log.find(at).map(slot -> slot.decided);
    }

    @Override
    public Optional<Batch> batch(SequenceNumber at, Digest digest) {
        return log.find(at).flatMap(slot -> slot.batch(digest));
    }

    /** Peers report that {@code digest} is committed at a position. */
    void decide(SequenceNumber at, Digest digest) {
        if (at.isAfter(window.low()) && log.accepts(at)) {
            decide(log.slot(at), digest);
        }
    }

    /** {@code digest} is committed at the slot's position, by whatever proof: for ever. */
    void decide(Slot slot, Digest digest) {
        if (slot.decided == null) {
            slot.decided = digest;
            effects.report(new Notice.Committed(view(), slot.sequenceNumber, digest));
        } else if (!slot.decided.equals(digest)) {
            effects.add(new Effect.Halt("two batches are committed at " + slot.sequenceNumber + ": " + slot.decided
                    + " and " + digest + "; more than f replicas are faulty"));
        }
    }

    boolean mayVote() {
        return mode.permits(Mode.Permission.VOTE);
    }
}
