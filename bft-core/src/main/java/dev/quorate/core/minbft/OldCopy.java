package dev.quorate.core.minbft;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.Mode;
import dev.quorate.core.smr.replica.CurrentMode;
import dev.quorate.core.wire.Sealer;

/**
 * Detects that this replica runs on an old copy of its store and its USIG, or also ran elsewhere. Its USIG would then
 * repeat counters, and the other replicas would ignore the new messages. Two things prove it, and no faulty replica can
 * forge them: one of this replica's messages with a counter that the USIG has not reached, and a start of its stream
 * beyond the USIG's counter.
 */
final class OldCopy {
    private final ReplicaId self;
    private final Sealer sealer;
    private final CurrentMode mode;
    private final Effects effects;
    private long known;

    OldCopy(ReplicaId self, Sealer sealer, CurrentMode mode, Effects effects) {
        this.self = self;
        this.sealer = sealer;
        this.mode = mode;
        this.effects = effects;
    }

    /**
     * Stops this replica if its USIG has not certified everything before {@code place}.
     *
     * @param place the place in this replica's stream that its peers expect next
     */
    void requireCertifiedBefore(long place) {
        if (place <= known || mode.get() == Mode.REJOINING) {
            return;
        }
        known = place;
        if (place > sealer.counter().orElseThrow().nextPlace()) {
            effects.add(new Effect.Halt("the other replicas have messages of " + self
                    + " that its USIG does not know. Its store and its USIG are an old copy, or it ran "
                    + "elsewhere in the meantime. Delete its store, and restart it to rejoin"));
        }
    }
}
