package dev.quorate.simulator.check.local;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Verified;
import dev.quorate.simulator.observation.Invariant;

/**
 * A replica moves its window, discards records and takes over a state only with a quorum's matching CHECKPOINTs (L9). While its
 * own state differs from theirs, it vouches for nothing.
 */
final class CheckpointInvariants extends LocalInvariant {
    /** Whether the effects of recovery are still being applied. */
    private boolean recovering;

    private boolean hasLostStore;
    /** Whether it has found its state wrong, and has not installed another one since. */
    private boolean isWrong;

    @Override
    void began(Event.Recovered memory) {
        recovering = true;
        hasLostStore = memory.hasLostStore();
        isWrong = false;
    }

    /** The checkpoint with which it starts may rest on its own CHECKPOINT, which is among the effects of recovery. */
    @Override
    void handles(Event event) {
        if (recovering && run.knows.stableRoots(run.stable).isEmpty()) {
            run.breaks(
                    Invariant.STABLE_QUORUM, "starts with the stable checkpoint " + run.stable + ", but has no proof");
        }
        recovering = false;
        isWrong &= !(event instanceof Event.StateInstalled);
    }

    /** A vote of MinBFT may have been cast earlier, and get its UI only now. */
    @Override
    void sends(Verified<? extends Message> own, boolean isNew) {
        Message message = own.message();
        boolean isPbftVote = message instanceof PrePrepare || message instanceof Prepare || message instanceof Commit;
        if (isWrong && isNew && (isPbftVote || message instanceof Checkpoint)) {
            run.breaks(Invariant.SILENT_WHILE_DIVERGED, "knows that its state is wrong, and sends " + own);
        }
    }

    @Override
    void reports(Notice notice) {
        isWrong |= notice instanceof Notice.Diverged || notice instanceof Notice.StateDamaged;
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
        } else if (isWrong && ExecutionInvariants.answersRead(effect)) {
            run.breaks(Invariant.SILENT_WHILE_DIVERGED, "knows that its state is wrong, and answers a read");
        } else if (effect instanceof Effect.InstallState install) {
            SequenceNumber at = install.sequenceNumber();
            boolean isItsOwn = recovering && !hasLostStore;
            if (!isItsOwn && !run.knows.stableRoots(at).contains(install.image().root(at))) {
                run.breaks(Invariant.PROVEN_STATE, "installs a state at " + at + " for which no quorum vouches");
            }
        }
    }
}
