package dev.quorate.core.smr.replica;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Stable;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Window;
import dev.quorate.core.smr.checkpoint.Checkpoints;
import dev.quorate.core.smr.checkpoint.MapUpkeep;
import dev.quorate.core.wire.Sealer;
import java.util.function.BooleanSupplier;

/** Discards the store's records below the stable checkpoint, after storing its proof (Castro and Liskov 1999, section 4.3). */
final class LogTruncation {
    private final ReplicaId self;
    private final Sealer sealer;
    private final Window window;
    private final Checkpoints checkpoints;
    private final MapUpkeep mapUpkeep;
    private final Effects effects;
    private final BooleanSupplier mayDiscard;
    private final Runnable persistAgain;

    /** Whether the store still holds records below a stable checkpoint. */
    private boolean mustDiscard;

    /**
     * @param mayDiscard whether the protocol can restart without those records, apart from the ones that it stores again
     * @param persistAgain has the protocol store those that it still needs
     */
    LogTruncation(
            ReplicaId self,
            Sealer sealer,
            Window window,
            Checkpoints checkpoints,
            MapUpkeep mapUpkeep,
            Effects effects,
            BooleanSupplier mayDiscard,
            Runnable persistAgain) {
        this.self = self;
        this.sealer = sealer;
        this.window = window;
        this.checkpoints = checkpoints;
        this.mapUpkeep = mapUpkeep;
        this.effects = effects;
        this.mayDiscard = mayDiscard;
        this.persistAgain = persistAgain;
    }

    /** After a restart. An idle cluster would otherwise keep a state that a stop or a crash has left below the stable one. */
    void recover(Event.Recovered memory, SequenceNumber epochBegin) {
        SequenceNumber stable = window.low();
        mustDiscard = !memory.hasLostStore()
                && stable.isAfter(epochBegin)
                && memory.states().containsKey(stable)
                && stable.isAfter(memory.states().firstKey());
    }

    /** A crash may leave only some of an event's records, so the proof is stored before those that depend on it. */
    void keepProof() {
        Stable proof = new Stable(self, checkpoints.certificate());
        effects.persistFirst(new Effect.Persist(window.low(), sealer.seal(proof).frame()));
    }

    /**
     * A checkpoint has become stable, and its proof is {@linkplain #keepProof kept}.
     *
     * @param keepsEarlier whether the checkpoint before it and its log stay in the store
     */
    void onStable(boolean keepsEarlier) {
        mustDiscard = !keepsEarlier;
        if (isDue()) {
            discard();
        }
    }

    /** Discards what the protocol still needed when the checkpoint became stable. */
    void retry() {
        if (isDue()) {
            keepProof();
            discard();
        }
    }

    private boolean isDue() {
        return mustDiscard && mayDiscard.getAsBoolean();
    }

    private void discard() {
        mustDiscard = false;
        persistAgain.run();
        effects.add(new Effect.Discard(window.low()));
        mapUpkeep.onDiscarded(window.low());
    }
}
