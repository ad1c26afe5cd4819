package dev.quorate.simulator.check.local;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.Results;
import dev.quorate.core.message.Stable;
import dev.quorate.core.pbft.AbstentionRange;
import dev.quorate.core.smr.Event;
import dev.quorate.core.wire.Verified;
import dev.quorate.simulator.observation.Invariant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * A replica restarts with its last stored checkpoint, and with all votes and RESULTS that it had stored for later positions (L10).
 * Only a loss of power may cost records, and only unsynced ones. A replica of PBFT is in doubt wherever that has cost it a vote.
 */
final class RestartInvariants extends LocalInvariant {
    private final NavigableMap<SequenceNumber, List<Statement>> votes = new TreeMap<>();
    private SequenceNumber stable = SequenceNumber.ZERO;

    private boolean isSynced = true;
    private final List<Verified<? extends Message>> unsynced = new ArrayList<>();
    /** The proposals and PREPAREs that it has sent since the last sync. */
    private final List<Ballot> exposed = new ArrayList<>();
    /** The proposals and PREPAREs that it has sent in this epoch, and did not find at a start. */
    private final List<Ballot> forgotten = new ArrayList<>();

    void onUnsynced() {
        isSynced = false;
    }

    void onSynced() {
        isSynced = true;
        unsynced.forEach(this::stores);
        unsynced.clear();
        exposed.clear();
    }

    void onPowerLost() {
        unsynced.clear();
    }

    @Override
    void began(Event.Recovered memory) {
        for (Verified<? extends Message> record : memory.records()) {
            Ballot.of(record.message()).ifPresent(found -> exposed.removeIf(found::equals));
        }
        forgotten.addAll(exposed);
        onSynced();
        if (run.continues) {
            requireComplete(memory);
            requireDoubt(AbstentionRange.in(memory.metadata(), run.config.epoch()));
        } else {
            forgotten.clear();
        }
        votes.clear();
        stable = SequenceNumber.ZERO;
        if (!memory.hasLostStore()) {
            memory.records().forEach(this::stores);
        }
    }

    private void requireDoubt(Optional<AbstentionRange> doubt) {
        forgotten.removeIf(
                vote -> vote.view().compareTo(run.view) < 0 || !vote.at().isAfter(run.stable));
        for (Ballot vote : forgotten) {
            if (doubt.filter(it -> it.view().equals(vote.view()) && !vote.at().isAfter(it.upTo()))
                    .isEmpty()) {
                run.breaks(
                        Invariant.DURABLE_FIRST,
                        "has lost its vote for " + vote + ", and its store records no abstention there");
            }
        }
    }

    @Override
    void sends(Verified<? extends Message> own, boolean isNew) {
        if (own.message() instanceof Prepare || (own.message() instanceof PrePrepare && isNew)) {
            Ballot vote = Ballot.of(own.message()).orElseThrow();
            if (forgotten.stream()
                    .anyMatch(
                            lost -> lost.view().equals(vote.view()) && lost.at().equals(vote.at()))) {
                run.breaks(Invariant.KEEPS_ITS_WORD, "votes for " + vote + ", where it has lost an earlier vote");
            } else if (!isSynced) {
                exposed.add(vote);
            }
        }
    }

    private void requireComplete(Event.Recovered memory) {
        if (stable.isAfter(run.stable)) {
            run.breaks(Invariant.RESTARTS, "restarts from the checkpoint " + run.stable + ", but had stored " + stable);
        }
        Set<Statement> found = new HashSet<>();
        memory.records().forEach(record -> found.add(Statement.of(record)));
        votes.tailMap(run.stable, false).values().stream()
                .flatMap(List::stream)
                .filter(vote -> !found.contains(vote))
                .findFirst()
                .ifPresent(lost -> run.breaks(
                        Invariant.RESTARTS,
                        "restarts without " + lost + ", although only " + run.stable + " is stable"));
    }

    @Override
    void stores(Verified<? extends Message> record) {
        if (!isSynced) {
            unsynced.add(record);
            return;
        }
        Message message = record.message();
        if (message instanceof Stable proof
                && proof.certificate().sequenceNumber().isAfter(stable)) {
            stable = proof.certificate().sequenceNumber();
            votes.headMap(stable, true).clear();
        }
        positionOf(message)
                .ifPresent(position -> votes.computeIfAbsent(position, any -> new ArrayList<>())
                        .add(Statement.of(record)));
    }

    private static Optional<SequenceNumber> positionOf(Message record) {
        if (record instanceof Checkpoint own) {
            return Optional.of(own.sequenceNumber());
        }
        return record instanceof Results results
                ? Optional.of(results.position())
                : Ballot.of(record).map(Ballot::at);
    }
}
