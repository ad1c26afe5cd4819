package dev.quorate.core.smr.policy.periodic;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.ReqCheckpoint;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.Mode;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Window;
import dev.quorate.core.smr.checkpoint.Checkpoints;
import dev.quorate.core.smr.execution.Execution;
import dev.quorate.core.smr.execution.ReplayCheck;
import dev.quorate.core.smr.policy.pacing.CheckpointPolicy;
import dev.quorate.core.smr.policy.pacing.UiBudget;
import dev.quorate.core.smr.view.Synchronizer;
import dev.quorate.core.wire.Sealer;
import java.util.function.Supplier;

/**
 * Lets a replica stop with nothing to replay, so that it can start again with another version of its service. It asks the primary
 * to {@linkplain CheckpointPolicy fill the positions} up to the next checkpoint, and waits until that is stable and in its store. Nobody is blamed if that fails:
 * then {@link ReplayCheck} guards the replay.
 */
public final class GracefulShutdown {
    private final ReplicaId self;
    private final Limits limits;
    private final Sealer sealer;
    private final Effects effects;
    private final Window window;
    private final Execution execution;
    private final Checkpoints checkpoints;
    private final Synchronizer synchronizer;
    private final Supplier<Mode> mode;
    private final UiBudget budget;
    private final CheckpointPolicy checkpointPolicy;

    /** The position that the checkpoint has to cover; null unless this replica waits to stop. */
    private SequenceNumber last;

    public GracefulShutdown(
            ReplicaId self,
            Limits limits,
            Sealer sealer,
            Effects effects,
            Window window,
            Execution execution,
            Checkpoints checkpoints,
            Synchronizer synchronizer,
            Supplier<Mode> mode,
            UiBudget budget,
            CheckpointPolicy checkpointPolicy) {
        this.self = self;
        this.limits = limits;
        this.sealer = sealer;
        this.effects = effects;
        this.window = window;
        this.execution = execution;
        this.checkpoints = checkpoints;
        this.synchronizer = synchronizer;
        this.mode = mode;
        this.budget = budget;
        this.checkpointPolicy = checkpointPolicy;
    }

    // --- the replica that stops

    /** Asks for a checkpoint that covers {@code ordered}, the highest position that this replica knows anything of. */
    public void begin(SequenceNumber ordered) {
        last = ordered;
        ask();
    }

    /** Repeated in each status interval: the request may have been lost or put off, or the primary replaced. */
    public void ask() {
        if (last == null || !last.isAfter(window.low())) {
            return;
        }
        ReqCheckpoint request = new ReqCheckpoint(self, last);
        if (synchronizer.isPrimary()) {
            onRequest(request);
        } else {
            effects.add(new Effect.Send(synchronizer.primary(), sealer.seal(request)));
        }
    }

    /** After every event: reports once that the replica may stop. One that has lost its store has nothing to replay. */
    public void reportIfReady() {
        if (last != null && (mode.get() == Mode.REJOINING || isCovered())) {
            last = null;
            effects.report(new Notice.ReadyToStop(window.low()));
        }
    }

    /** Whether the checkpoint that has just become stable is the one for which this replica waits to stop. */
    public boolean endsWithNewCheckpoint(SequenceNumber stableBefore) {
        return last != null && last.isAfter(stableBefore) && !last.isAfter(window.low());
    }

    private boolean isCovered() {
        return !last.isAfter(window.low()) && !last.isAfter(checkpoints.stored());
    }

    // --- the primary

    public void onRequest(ReqCheckpoint request) {
        SequenceNumber at = request.sequenceNumber();
        if (!synchronizer.isPrimary() || !window.contains(at)) {
            return;
        }
        // Never beyond the checkpoint after what is in flight, whatever position a faulty replica names.
        // Without a budget nothing is in flight, and repeated requests must not spend the reserve.
        int ahead = budget.permitsOrdering() ? limits.get(Limit.PIPELINE_DEPTH) : 0;
        SequenceNumber underWay = execution.scheduled().plus(ahead);
        if (!at.isAfter(underWay)) {
            checkpointPolicy.request(CheckpointPolicy.Reason.STOP, at);
        }
    }
}
