package dev.quorate.core.smr.checkpoint;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.Event;
import java.util.List;

/** Has the engine delete the maps of states that nobody needs, and scrub the current one. Idle unless there is a map. */
public final class MapUpkeep {
    /** The status intervals between two steps of scrubbing. */
    static final int SCRUB_TICKS = 10;

    private static final Effect.ReleaseMaps NOTHING = new Effect.ReleaseMaps(SequenceNumber.ZERO, List.of());

    private final Checkpoints checkpoints;
    private final StateTransfer transfer;
    private final Effects effects;

    /** The store has discarded what lies below this. */
    private SequenceNumber discarded;

    private Effect.ReleaseMaps lastRelease = NOTHING;
    /** Whether the engine had a map at the last installation. A state whose map was emptied does not show that. */
    private boolean hasStoredMaps;

    private int ticks;
    private boolean isScrubbing;

    /** @param begin where the epoch begins */
    public MapUpkeep(SequenceNumber begin, Checkpoints checkpoints, StateTransfer transfer, Effects effects) {
        this.discarded = begin;
        this.checkpoints = checkpoints;
        this.transfer = transfer;
        this.effects = effects;
    }

    /** The store has discarded what lies below {@code stable}. */
    public void onDiscarded(SequenceNumber stable) {
        discarded = stable;
        release();
    }

    /** A state is installed. The next transfer may begin before the next tick, and a damaged map has ignored the last release. */
    public void onInstalled(Event.StateInstalled installed) {
        hasStoredMaps = installed.hasMaps();
        lastRelease = NOTHING;
        release();
    }

    /**
     * Tells the engine if what is needed has changed. A restart needs the newest stored state, even below the stable checkpoint. Nothing is
     * released during a transfer, whose state is in the store only at its end.
     */
    private void release() {
        HeldStates states = checkpoints.states();
        SequenceNumber from = discarded.isAfter(states.stored()) ? states.stored() : discarded;
        Effect.ReleaseMaps release = new Effect.ReleaseMaps(from, states.leased());
        if (hasMaps() && !transfer.isRunning() && !release.equals(lastRelease)) {
            lastRelease = release;
            effects.add(release);
        }
    }

    private boolean hasMaps() {
        return hasStoredMaps || checkpoints.states().hasHeldMap();
    }

    /** A status interval has passed. A state may have been stored late, or a lease may have ended, even on an idle cluster. */
    public void onTick() {
        release();
        boolean hasUsableMap = hasMaps() && !transfer.isRunning() && !checkpoints.hasDiverged();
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
