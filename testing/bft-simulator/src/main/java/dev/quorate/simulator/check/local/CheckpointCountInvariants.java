package dev.quorate.simulator.check.local;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Message;
import dev.quorate.core.smr.Event;
import dev.quorate.core.wire.Verified;
import dev.quorate.simulator.observation.Invariant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A replica forgets no CHECKPOINT for its window, whatever else it receives: the one that completes a quorum moves the window. A
 * faulty replica could otherwise stop the cluster by replaying old messages, because even their signer could not repeat the new ones.
 */
final class CheckpointCountInvariants extends LocalInvariant {
    /** The CHECKPOINTs for one position. */
    private static final class Votes {
        /** The first one of each signer, however it came. */
        private final Map<ReplicaId, Checkpoint> first = new TreeMap<>();

        /** A replica keeps only one vote of a signer, so none of these needs to count. */
        private final Set<ReplicaId> contradictory = new TreeSet<>();

        /** The signers whose vote came on its own, while the position was in the window. */
        private final Set<ReplicaId> counted = new TreeSet<>();
    }

    private final NavigableMap<SequenceNumber, Votes> positions = new TreeMap<>();

    /** The last checkpoint that has to be stable before the next event. */
    private SequenceNumber due = SequenceNumber.ZERO;

    @Override
    void began(Event.Recovered memory) {
        positions.clear();
        due = SequenceNumber.ZERO;
    }

    @Override
    void handles(Event event) {
        requireStable();
    }

    @Override
    void receives(Verified<? extends Message> message, List<Statement> statements) {
        requireStable();
        count(message.message());
    }

    @Override
    void sends(Verified<? extends Message> own, boolean isNew) {
        count(own.message());
    }

    @Override
    void learns(Statement statement) {
        if (statement.message() instanceof Checkpoint vote) {
            note(vote);
        }
    }

    private Votes note(Checkpoint vote) {
        Votes votes = positions.computeIfAbsent(vote.sequenceNumber(), at -> new Votes());
        if (!votes.first.computeIfAbsent(vote.replica(), signer -> vote).vouchesForSame(vote)) {
            votes.contradictory.add(vote.replica());
        }
        return votes;
    }

    private void count(Message message) {
        if (!(message instanceof Checkpoint vote)
                || !vote.sequenceNumber().isAfter(run.stable)
                || run.isAboveWindow(vote.sequenceNumber())) {
            return;
        }
        positions.headMap(run.stable, true).clear();
        Votes votes = note(vote);
        votes.counted.add(vote.replica());
        long matching = votes.counted.stream()
                .filter(signer -> !votes.contradictory.contains(signer)
                        && votes.first.get(signer).vouchesForSame(vote))
                .count();
        if (matching >= run.quorums.q()) {
            due = vote.sequenceNumber();
        }
    }

    private void requireStable() {
        if (due.isAfter(run.stable)) {
            run.breaks(
                    Invariant.COUNTS_CHECKPOINTS,
                    "has had " + run.quorums.q() + " matching CHECKPOINTs for " + due
                            + ", but its stable checkpoint is still " + run.stable);
        }
    }
}
