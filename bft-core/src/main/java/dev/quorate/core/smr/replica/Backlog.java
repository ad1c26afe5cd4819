package dev.quorate.core.smr.replica;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.smr.Window;
import dev.quorate.core.smr.checkpoint.Checkpoints;
import dev.quorate.core.smr.checkpoint.StateTransfer;
import dev.quorate.core.smr.execution.CatchUp;
import dev.quorate.core.smr.execution.Execution;
import java.util.Optional;
import java.util.function.Function;

/** What is committed and not yet executed here. It comes from the protocol's log, from peers' batches, or else as a state. */
final class Backlog {
    private final Window window;
    private final Execution execution;
    private final CatchUp catchUp;
    private final Checkpoints checkpoints;
    private final StateTransfer stateTransfer;
    private final Function<SequenceNumber, Optional<Batch>> committed;

    /** @param committed the batch that the protocol's log holds as committed at a position */
    Backlog(
            Window window,
            Execution execution,
            CatchUp catchUp,
            Checkpoints checkpoints,
            StateTransfer stateTransfer,
            Function<SequenceNumber, Optional<Batch>> committed) {
        this.window = window;
        this.execution = execution;
        this.catchUp = catchUp;
        this.checkpoints = checkpoints;
        this.stateTransfer = stateTransfer;
        this.committed = committed;
    }

    /** The committed batch at a position, wherever it came from. */
    private Optional<Batch> held(SequenceNumber at) {
        return committed.apply(at).or(() -> catchUp.committed(at));
    }

    /** Gives the service what is committed. */
    void execute() {
        execution.advance(this::held);
        catchUp.discard();
    }

    /** Whether the next position is below the stable checkpoint, and not committed here. */
    boolean isLeftBehind() {
        SequenceNumber next = execution.scheduled().next();
        return !next.isAfter(window.low()) && held(next).isEmpty();
    }

    void onTick() {
        catchUp.onTick(isLeftBehind());
        fetchStateIfNeeded(catchUp.isHopeless());
    }

    /**
     * Starts a state transfer if batches cannot bring this replica up to date. No peer has those of an earlier epoch, so it does
     * not wait for them: the epoch might end first, again and again.
     *
     * @param batchesAreGone whether it has asked for the next batches in vain
     */
    void fetchStateIfNeeded(boolean batchesAreGone) {
        boolean needsState = batchesAreGone || execution.lacksFirstState() || checkpoints.hasDiverged();
        StableCertificate stable = checkpoints.certificate();
        // Before the first stable checkpoint there is no state to fetch, even for a replica that contradicted itself.
        boolean isThereOne = stable.sequenceNumber().isAfter(SequenceNumber.ZERO);
        if (needsState && isThereOne && !stateTransfer.isRunning()) {
            stateTransfer.start(stable);
        }
    }
}
