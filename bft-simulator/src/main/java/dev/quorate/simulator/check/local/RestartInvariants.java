package dev.quorate.simulator.check.local;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.Stable;
import dev.quorate.core.smr.Event;
import dev.quorate.core.wire.Verified;
import dev.quorate.simulator.check.Invariant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** A replica restarts with its last stored checkpoint, and with all votes that it had stored for later positions (L10). */
final class RestartInvariants extends LocalInvariant {
    private final NavigableMap<SequenceNumber, List<Statement>> votes = new TreeMap<>();
    private SequenceNumber stable = SequenceNumber.ZERO;

    @Override
    void began(Event.Recovered memory) {
        if (run.continues) {
            requireComplete(memory);
        }
        votes.clear();
        stable = SequenceNumber.ZERO;
        if (!memory.hasLostStore()) {
            memory.records().forEach(this::stores);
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
        Message message = record.message();
        if (message instanceof Stable proof
                && proof.certificate().sequenceNumber().isAfter(stable)) {
            stable = proof.certificate().sequenceNumber();
            votes.headMap(stable, true).clear();
        }
        Optional<SequenceNumber> at = message instanceof Checkpoint own
                ? Optional.of(own.sequenceNumber())
                : Ballot.of(message).map(Ballot::at);
        at.ifPresent(position ->
                votes.computeIfAbsent(position, any -> new ArrayList<>()).add(Statement.of(record)));
    }
}
