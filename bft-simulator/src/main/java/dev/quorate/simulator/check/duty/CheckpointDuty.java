package dev.quorate.simulator.check.duty;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.simulator.check.Invariant;

/** A replica moves its window, discards records and takes over a state only with a quorum's matching CHECKPOINTs (L9). */
final class CheckpointDuty extends Duty {
    /** Whether the effects of recovery are still being applied. */
    private boolean recovering;

    private boolean amnesic;

    @Override
    void began(Event.Recovered memory) {
        recovering = true;
        amnesic = memory.amnesic();
    }

    /** The checkpoint with which it starts may rest on its own CHECKPOINT, which is among the effects of recovery. */
    @Override
    void handles(Event event) {
        if (recovering && run.knows.stableRoots(run.stable).isEmpty()) {
            run.breaks(
                    Invariant.STABLE_QUORUM, "starts with the stable checkpoint " + run.stable + ", but has no proof");
        }
        recovering = false;
    }

    @Override
    void reports(Notice notice) {
        if (notice instanceof Notice.CheckpointStable stable
                && !run.knows.stableRoots(stable.sequenceNumber()).contains(stable.root())) {
            run.breaks(
                    Invariant.STABLE_QUORUM,
                    "takes " + stable.root() + " at " + stable.sequenceNumber() + " for stable without "
                            + run.quorums.q() + " matching CHECKPOINTs");
        }
    }

    @Override
    void applies(Effect effect) {
        if (effect instanceof Effect.Discard discard && discard.stable().isAfter(run.stable)) {
            run.breaks(Invariant.STABLE_QUORUM, "discards records below " + discard.stable() + ", which is not stable");
        } else if (effect instanceof Effect.InstallState install) {
            SequenceNumber at = install.sequenceNumber();
            boolean isItsOwn = recovering && !amnesic;
            if (!isItsOwn && !run.knows.stableRoots(at).contains(install.image().root(at))) {
                run.breaks(Invariant.PROVEN_STATE, "installs a state at " + at + " for which no quorum vouches");
            }
        }
    }
}
