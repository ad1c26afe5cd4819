package dev.quorate.core.pbft;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.smr.Suspicion;
import java.util.Optional;

/**
 * What a replica in {@link AbstentionRange} leaves out: as a backup its PREPAREs, and as the primary its proposals. It still commits, executes and
 * replies. Nobody is in doubt in a later view, so the replica asks for one as soon as it is missed. If too few others are left, the
 * primary gives up its view.
 */
final class Abstention {
    private final PbftState state;
    private Optional<AbstentionRange> doubt = Optional.empty();
    /** The first proposal that lacked PREPAREs at the last tick. */
    private Optional<PrePrepare> unpreparedBefore = Optional.empty();

    Abstention(PbftState state) {
        this.state = state;
    }

    /** After a restart, before any record is handled. */
    void recall(AbstentionRange stored) {
        doubt = Optional.of(stored);
    }

    boolean permitsPrepare(SequenceNumber at) {
        return doubt.isEmpty() || !doubt.get().covers(state.view(), at);
    }

    boolean permitsProposals() {
        return doubt.isEmpty() || !doubt.get().view().equals(state.view());
    }

    /** A status interval has passed. */
    void onTick() {
        Optional<PrePrepare> unprepared = state.log.after(state.window.low()).stream()
                .filter(slot -> slot.proposal != null && !slot.prepared && slot.decided == null)
                .map(slot -> slot.proposal.message())
                .findFirst();
        boolean isStuck = unprepared.isPresent() && unprepared.equals(unpreparedBefore);
        unpreparedBefore = unprepared;
        if (!state.synchronizer.isActive()) {
            return;
        }
        if (state.isPrimary()
                ? !permitsProposals()
                : isStuck && !permitsPrepare(unprepared.get().sequenceNumber())) {
            state.synchronizer.suspect(Suspicion.IN_DOUBT);
        } else if (state.isPrimary() && isStuck && state.synchronizer.needsThoseWhoAsk()) {
            state.synchronizer.suspect(Suspicion.LACKS_VOTERS);
        }
    }
}
