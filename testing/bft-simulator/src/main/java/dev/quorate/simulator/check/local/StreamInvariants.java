package dev.quorate.simulator.check.local;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.smr.Event;
import dev.quorate.core.wire.Verified;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.usig.UniqueIdentifier;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * How a replica of MinBFT handles streams, writes its own, and names their starts: L1 to L4, L6 and P1 of
 * docs/internals/minbft-argument.md. A replica stores each message when it handles it, so its records show what it has handled.
 */
final class StreamInvariants extends LocalInvariant {
    /** The places that it has handled in this run, for each stream. */
    private final Map<ReplicaId, Set<Long>> handled = new HashMap<>();
    /** The places of the messages that it has certified with its present USIG, in any epoch. */
    private final NavigableSet<Long> certified = new TreeSet<>();

    private final CountingInvariants counting;

    /** @param counting is told each message of a peer that is handled; it has to see each record before this invariant does */
    StreamInvariants(CountingInvariants counting) {
        this.counting = counting;
    }

    @Override
    void began(Event.Recovered memory) {
        handled.clear();
        if (run.config.usig().isEmpty()) {
            certified.clear();
            return;
        }
        run.epoch.begun.putIfAbsent(View.ZERO, Beginnings.ofViewZero(run.config));
        memory.records().stream()
                .filter(StreamInvariants::hasUi)
                .map(Statement::of)
                .sorted(Comparator.comparingLong(Statement::place))
                .forEach(this::handle);
        long generation = run.config.usig().get().identity(run.self).epoch();
        certified.removeIf(place -> memory.hasLostStore() || UniqueIdentifier.epochOf(place) != generation);
        for (long place : certified.tailSet(highestStart(run.self), true)) {
            if (!handledOf(run.self).contains(place)) {
                run.breaks(
                        Invariant.READABLE_STREAMS,
                        "starts without its own message with counter " + place + ", which the others may still need");
            }
        }
    }

    private static boolean hasUi(Verified<? extends Message> message) {
        return message.message().type().proof() == MessageType.Proof.UI;
    }

    private Set<Long> handledOf(ReplicaId sender) {
        return handled.computeIfAbsent(sender, any -> new HashSet<>());
    }

    private long highestStart(ReplicaId of) {
        return run.facts.highestStart(run.machines.get(of.value()));
    }

    private CertifiedStream.Entry handle(Statement statement) {
        CertifiedStream.Entry entry = run.stream(statement.author()).handle(statement);
        if (!entry.statement.equals(statement)) {
            run.breaks(
                    Invariant.ONE_STREAM,
                    "handles " + statement + ", but a correct replica has handled " + entry.statement);
        }
        if (handledOf(statement.author()).add(statement.place()) && entry.ballot.isPresent()) {
            run.knows.addHandled(entry);
        }
        return entry;
    }

    @Override
    void learns(Statement statement) {
        if (statement.place() != 0
                && !run.facts.hasSharedKey(run.machines.get(statement.author().value()))) {
            run.stream(statement.author())
                    .see(statement)
                    .ifPresent(other -> run.breaks(
                            Invariant.ONE_STREAM, "accepts " + statement + ", but that counter belongs to " + other));
        }
    }

    /** A replica that has lost its store fetches its own stream, and does not store that again. */
    @Override
    void receives(Verified<? extends Message> message, List<Statement> statements) {
        if (hasUi(message) && run.isOwn(message.message())) {
            handle(statements.get(0));
        }
    }

    @Override
    void stores(Verified<? extends Message> record) {
        if (!hasUi(record)) {
            return;
        }
        Statement statement = Statement.of(record);
        if (handledOf(statement.author()).contains(statement.place())) {
            return; // Stored again, before older records are discarded.
        }
        if (run.isOwn(statement.message())) {
            certified.add(statement.place());
            certifies(handle(statement));
        } else {
            requireItsTurn(statement);
            CertifiedStream.Entry entry = handle(statement);
            requireInWindow(entry);
            counting.handled(entry);
            if (Statement.viewOf(statement.message()) > run.view.number()) {
                run.breaks(Invariant.WINDOW, "handles " + statement + " while it is in " + run.view);
            }
        }
    }

    /** A replica skips messages only up to a start. */
    private void requireItsTurn(Statement statement) {
        long place = statement.place();
        if (handledOf(statement.author()).contains(place - 1) || isFirst(place)) {
            return;
        }
        long skipped = highestPositionBefore(statement.author(), place);
        if (place > highestStart(statement.author())) {
            run.breaks(
                    Invariant.ONE_STREAM,
                    "handles " + statement
                            + " without the message before it. No correct replica has named so late a start");
        } else if (skipped > run.stable.value()) {
            run.breaks(
                    Invariant.STARTS,
                    "joins a stream at " + statement + ", but an earlier message concerns position " + skipped
                            + ", and only " + run.stable + " is stable");
        }
    }

    private static boolean isFirst(long place) {
        return place == UniqueIdentifier.firstPlace(UniqueIdentifier.epochOf(place));
    }

    private long highestPositionBefore(ReplicaId sender, long place) {
        return run.stream(sender)
                .before(place)
                .map(entry -> entry.highestPosition)
                .orElse(0L);
    }

    private void requireInWindow(CertifiedStream.Entry entry) {
        if (entry.ballot.isPresent() && run.isAboveWindow(entry.ballot.get().at())) {
            run.breaks(
                    Invariant.WINDOW, "handles " + entry.statement + " while its stable checkpoint is " + run.stable);
        }
    }

    /** Each vote of a correct replica counts, and so does the PREPARE that it is for. */
    private void certifies(CertifiedStream.Entry own) {
        if (own.ballot.isEmpty()) {
            return;
        }
        requireInWindow(own);
        own.flaw()
                .ifPresent(flaw -> run.breaks(
                        flaw.invariant(), "sends " + own.statement + ", which does not count: " + flaw.reason()));
        ReplicaId primary = run.quorums.primary(own.ballot.get().view());
        if (!handledOf(primary).contains(own.proposal())) {
            run.breaks(Invariant.NO_LOWER_COUNTER, "sends " + own.statement + " before it has handled that PREPARE");
            return;
        }
        run.stream(primary)
                .at(own.proposal())
                .filter(proposal -> proposal.ballot.isPresent())
                .flatMap(CertifiedStream.Entry::flaw)
                .ifPresent(flaw -> run.breaks(
                        flaw.invariant(),
                        "sends " + own.statement + ", whose PREPARE does not count: " + flaw.reason()));
    }

    @Override
    void sends(Verified<? extends Message> own, boolean isNew) {
        if (own.message() instanceof Checkpoint checkpoint && isNew) {
            for (int i = 0; i < checkpoint.streams().size(); i++) {
                names(new ReplicaId(i), checkpoint.streams().get(i), checkpoint.sequenceNumber());
            }
        }
    }

    /** L2 and L3 rest on what a correct replica names in its CHECKPOINT. */
    private void names(ReplicaId sender, StreamPosition start, SequenceNumber checkpoint) {
        long place = start.counter();
        String names = "names counter " + place + " of " + sender + " in its CHECKPOINT at " + checkpoint;
        if (!isFirst(place)
                && place > highestStart(sender)
                && !handledOf(sender).contains(place - 1)) {
            run.breaks(Invariant.STARTS, names + ", but has not handled the message before it");
        } else if (highestPositionBefore(sender, place) > checkpoint.value()) {
            run.breaks(Invariant.STARTS, names + ", but an earlier message concerns a later position");
        }
        View named = start.left().map(StreamPosition.Left::view).orElse(View.ZERO);
        run.stream(sender)
                .at(place)
                .filter(first -> first.ballot
                        .filter(vote -> vote.at().isAfter(checkpoint))
                        .isPresent())
                .filter(first -> !first.view.equals(named))
                .ifPresent(first -> run.breaks(
                        Invariant.SENDERS_VIEW, names + " with " + named + ", but the sender was in " + first.view));
        run.facts.named(run.machines.get(sender.value()), place);
    }
}
