package dev.quorate.core.smr.replica;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.smr.Window;
import dev.quorate.core.smr.execution.Execution;

/**
 * Gets an idle cluster to its next checkpoint: the primary fills the positions up to it, with null batches if no request waits.
 * A replica needs that to {@linkplain OrderlyStop stop}, and a client to get a proof.
 *
 * <p>Budget: one request costs up to {@code K} null batches, so the primary rests after each fill before it begins one for
 * clients. All clients together get at most {@value #POSITIONS_PER_TICK} null batches for each status interval of rest.
 */
final class Filling {
    /** The rest lasts one status interval for this many positions between two checkpoints. */
    private static final int POSITIONS_PER_TICK = 22;

    private final Window window;
    private final Execution execution;
    private final long restTicks;

    /** The checkpoint up to which this replica fills if it is the primary. */
    private SequenceNumber upTo = SequenceNumber.ZERO;

    private long ticksToRest;

    /** The checkpoint that clients waited for at the last tick, and for how many ticks they have. */
    private SequenceNumber awaited = SequenceNumber.ZERO;

    private long awaitedTicks;

    Filling(Limits limits, Window window, Execution execution) {
        this.window = window;
        this.execution = execution;
        this.restTicks = 1L + (limits.get(Limit.CHECKPOINT_INTERVAL) - 1) / POSITIONS_PER_TICK;
    }

    /** Fills up to the checkpoint that covers {@code at}, at once. */
    void begin(SequenceNumber at) {
        upTo = window.checkpointAtOrAbove(at);
        ticksToRest = restTicks;
    }

    /** After every event: begins the fill that clients wait for, unless it is time to rest. */
    void beginIfWanted() {
        if (ticksToRest == 0 && isAhead(wanted()) && wanted().isAfter(upTo)) {
            begin(wanted());
        }
    }

    /** Whether the primary has to propose something after {@code proposed}. */
    boolean needsMoreThan(SequenceNumber proposed) {
        return upTo.isAfter(proposed);
    }

    /** Whether a fill that has begun covers {@code at}. */
    boolean covers(SequenceNumber at) {
        return !at.isAfter(upTo);
    }

    /** A status interval has passed. */
    void onTick() {
        ticksToRest = isAhead(upTo) ? restTicks : Math.max(0, ticksToRest - 1);
        awaitedTicks = wanted().equals(awaited) ? awaitedTicks + 1 : 0;
        awaited = wanted();
    }

    /** The checkpoint that clients have waited for longer than a primary may rest; 0 if there is none. */
    SequenceNumber overdue() {
        return isAhead(awaited) && awaitedTicks > restTicks ? awaited : SequenceNumber.ZERO;
    }

    private SequenceNumber wanted() {
        return execution.checkpointRequests().wanted();
    }

    private boolean isAhead(SequenceNumber checkpoint) {
        return checkpoint.isAfter(execution.scheduled());
    }
}
