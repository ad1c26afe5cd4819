package dev.quorate.core.smr.replica;

import dev.quorate.core.Limit;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.ReqCheckpoint;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Mode;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.execution.ReplayCheck;

/**
 * Lets a replica stop with nothing to replay, so that it can start again with another version of its service. It asks the primary
 * to {@linkplain CheckpointPolicy fill the positions} up to the next checkpoint, and waits until that is stable and in its store. Nobody is blamed if that fails:
 * then {@link ReplayCheck} guards the replay.
 */
final class GracefulShutdown {
    private final ReplicaParts parts;

    /** The position that the checkpoint has to cover; null unless this replica waits to stop. */
    private SequenceNumber last;

    GracefulShutdown(ReplicaParts parts) {
        this.parts = parts;
    }

    // --- the replica that stops

    /** @param ordered the highest position that this replica knows anything of */
    void begin(SequenceNumber ordered) {
        last = ordered;
        ask();
    }

    /** Repeated in each status interval: the request may have been lost or put off, or the primary replaced. */
    void ask() {
        if (last == null || !last.isAfter(parts.window.low())) {
            return;
        }
        ReqCheckpoint request = new ReqCheckpoint(parts.self, last);
        if (parts.synchronizer.isPrimary()) {
            onRequest(request);
        } else {
            parts.effects.add(new Effect.Send(parts.synchronizer.primary(), parts.sealer.seal(request)));
        }
    }

    /** After every event: reports once that the replica may stop. One that has lost its store has nothing to replay. */
    void reportIfReady() {
        if (last != null && (parts.mode.get() == Mode.REJOINING || isCovered())) {
            last = null;
            parts.effects.report(new Notice.ReadyToStop(parts.window.low()));
        }
    }

    /** Whether the checkpoint that has just become stable is the one for which this replica waits to stop. */
    boolean endsWithNewCheckpoint(SequenceNumber stableBefore) {
        return last != null && last.isAfter(stableBefore) && !last.isAfter(parts.window.low());
    }

    private boolean isCovered() {
        return !last.isAfter(parts.window.low())
                && !last.isAfter(parts.checkpoints.states().stored());
    }

    // --- the primary

    void onRequest(ReqCheckpoint request) {
        SequenceNumber at = request.sequenceNumber();
        if (!parts.synchronizer.isPrimary() || !parts.window.contains(at)) {
            return;
        }
        // Never beyond the checkpoint after what is in flight, whatever position a faulty replica names.
        // Without a budget nothing is in flight, and repeated requests must not spend the reserve.
        int ahead = parts.budget.permitsOrdering() ? parts.limits.get(Limit.PIPELINE_DEPTH) : 0;
        SequenceNumber underWay = parts.execution.scheduled().plus(ahead);
        if (!at.isAfter(underWay)) {
            parts.checkpointPolicy.request(CheckpointPolicy.Reason.STOP, at);
        }
    }
}
