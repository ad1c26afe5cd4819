package dev.quorate.simulator.check.local;

import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinAccept;
import dev.quorate.core.message.MinBegin;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.Signed;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Verified;
import dev.quorate.simulator.observation.Invariant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** How a view of MinBFT begins: L7, L8, L9 and P2 of docs/internals/minbft-argument.md. */
final class BeginningInvariants extends LocalInvariant {
    /** The beginnings whose BEGIN is in its store. It stores them in its own name. */
    private final Map<View, Beginning> begun = new HashMap<>();

    private boolean isRecovering;

    @Override
    void began(Event.Recovered memory) {
        begun.clear();
        isRecovering = true;
    }

    @Override
    void handles(Event event) {
        isRecovering = false;
    }

    @Override
    void learns(Statement statement) {
        if (statement.message() instanceof MinBegin begin) {
            Beginning beginning = begin.beginning();
            if (run.isOwn(begin)) {
                begun.put(beginning.view(), beginning);
            }
            run.epoch.begun.putIfAbsent(beginning.view(), beginning);
            if (isRecovering && !isAccepted(beginning)) {
                // A crash may come after the BEGIN is written, and before the replica's own ACCEPT in it is sent.
                begin.accepts().stream().map(Signed::message).filter(run::isOwn).forEach(this::judge);
            }
            if (!isAccepted(beginning)) {
                run.breaks(
                        Invariant.ONE_BEGINNING,
                        "has a BEGIN with " + beginning + ", which no correct replica accepts");
            }
        }
    }

    @Override
    void reports(Notice notice) {
        if (notice instanceof Notice.ViewEntered entered && run.config.protocol() == Protocol.MINBFT) {
            run.beginning = Optional.ofNullable(begun.get(entered.view()));
            if (run.beginning.isEmpty()) {
                run.breaks(Invariant.ONE_BEGINNING, "enters " + entered.view() + " without a BEGIN in its store");
            }
        }
    }

    @Override
    void sends(Verified<? extends Message> own, boolean isNew) {
        if (own.message() instanceof MinNewView newView && isNew) {
            announces(newView);
        } else if (own.message() instanceof MinAccept accept && isNew) {
            judge(accept);
        }
    }

    private boolean isAccepted(Beginning beginning) {
        return run.epoch.beginnings.getOrDefault(beginning.view(), List.of()).contains(beginning);
    }

    private void judge(MinAccept accept) {
        run.stream(run.quorums.primary(accept.view()))
                .newView(accept.view())
                .ifPresentOrElse(
                        first -> accepts(accept, (MinNewView) first.message(), first.place()),
                        () -> run.breaks(Invariant.ONE_BEGINNING, "sends " + accept + " without a NEW-VIEW"));
    }

    /** A new primary names only replicas whose votes it could propose again. */
    private void announces(MinNewView newView) {
        requireJudgeable(newView, "sends ");
        for (Ballot vote : candidates(newView)) {
            if (run.knows.batch(vote.digest()).isEmpty()) {
                run.breaks(
                        Invariant.HOLDS_THE_BATCH, "sends " + newView + ", but could not propose " + vote + " again");
            }
        }
    }

    private void accepts(MinAccept accept, MinNewView newView, long counter) {
        requireJudgeable(newView, "accepts ");
        Beginning beginning = Beginnings.of(newView.view(), newView.low(), candidates(newView), counter);
        if (!beginning.digest().equals(accept.beginning())) {
            run.breaks(Invariant.ONE_BEGINNING, "sends " + accept + ", but " + newView + " leads to " + beginning);
        }
        run.accepts(beginning);
    }

    private void requireJudgeable(MinNewView newView, String verb) {
        if (newView.low().isAfter(run.stable)) {
            run.breaks(Invariant.BELOW_THE_CHECKPOINT, verb + newView + ", but only " + run.stable + " is stable");
        }
        for (ReplicaId named : newView.left()) {
            if (run.stream(named).view().compareTo(newView.view()) < 0) {
                run.breaks(Invariant.ONE_BEGINNING, verb + newView + " without the VIEW-CHANGE of " + named);
            }
        }
    }

    /** The votes of the named replicas, the best first: those of the highest view, and there that of the lowest counter. */
    private List<Ballot> candidates(MinNewView newView) {
        return newView.left().stream()
                .flatMap(named -> run.stream(named).votes(newView.low(), newView.view()))
                .sorted(Comparator.comparing((CertifiedStream.Entry vote) -> vote.view)
                        .reversed()
                        .thenComparingLong(CertifiedStream.Entry::proposal))
                .map(vote -> vote.ballot.orElseThrow())
                .toList();
    }
}
