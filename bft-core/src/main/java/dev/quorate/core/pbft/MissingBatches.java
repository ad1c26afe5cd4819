package dev.quorate.core.pbft;

import dev.quorate.core.SequenceNumber;
import java.util.Optional;

/**
 * Fetches the batches that a NEW-VIEW proposes by their digests, and that this backup lacks. Other backups are asked first, but faulty
 * ones could stall in turn until the view times out. So after a third of the timeout the primary is asked, which
 * {@linkplain PreparedBatches holds them all} if it is correct.
 */
final class MissingBatches {
    private final PbftState state;
    private Optional<SequenceNumber> first = Optional.empty();
    private long waitedTicks;

    MissingBatches(PbftState state) {
        this.state = state;
    }

    void fetch() {
        for (Slot slot : state.log.all()) {
            slot.missing().ifPresent(digest -> state.catchUp.want(slot.sequenceNumber, digest));
        }
    }

    void onTick() {
        fetch();
        Optional<SequenceNumber> before = first;
        first = state.log.all().stream()
                .filter(slot -> slot.missing().isPresent())
                .map(slot -> slot.sequenceNumber)
                .findFirst();
        waitedTicks = first.equals(before) ? waitedTicks + 1 : 0;
        if (waitedTicks >= state.synchronizer.timeoutTicks() / 3) {
            first.ifPresent(state.catchUp::askPrimary);
        }
    }
}
