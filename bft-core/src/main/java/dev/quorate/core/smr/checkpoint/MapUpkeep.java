package dev.quorate.core.smr.checkpoint;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;

/** Has the engine delete the maps of states that nobody needs, and scrub the current one. Idle unless a state has a map. */
public final class MapUpkeep {
    /** The status intervals between two steps of scrubbing. */
    static final int SCRUB_TICKS = 10;

    private final Checkpoints checkpoints;
    private final StateTransfer transfer;
    private final Effects effects;

    /** The store has discarded what lies below this. */
    private SequenceNumber discarded = SequenceNumber.ZERO;

    private int ticks;
    private boolean isScrubbing;

    public MapUpkeep(Checkpoints checkpoints, StateTransfer transfer, Effects effects) {
        this.checkpoints = checkpoints;
        this.transfer = transfer;
        this.effects = effects;
    }

    /**
     * The store has discarded what lies below {@code stable}, but a restart needs its newest state. Nothing is released during a
     * transfer, whose state is in the store only at its end.
     */
    public void onDiscarded(SequenceNumber stable) {
        discarded = stable;
        HeldStates states = checkpoints.states();
        if (states.hasHeldMap() && !transfer.isRunning()) {
            SequenceNumber from = stable.isAfter(states.stored()) ? states.stored() : stable;
            effects.add(new Effect.ReleaseMaps(from, states.leased()));
        }
    }

    /** A state is stored. If it came too late for the last release, no further checkpoint may follow on an idle cluster. */
    public void onStored(SequenceNumber at) {
        if (!at.isAfter(discarded)) {
            onDiscarded(discarded);
        }
    }

    /** A status interval has passed. */
    public void onTick() {
        boolean hasUsableMap = checkpoints.states().hasHeldMap() && !transfer.isRunning() && !checkpoints.hasDiverged();
        if (hasUsableMap && !isScrubbing && ++ticks == SCRUB_TICKS) {
            ticks = 0;
            isScrubbing = true;
            effects.add(new Effect.Scrub());
        }
    }

    /** The step has ended, with or without damage. */
    public void onScrubbed() {
        isScrubbing = false;
    }
}
