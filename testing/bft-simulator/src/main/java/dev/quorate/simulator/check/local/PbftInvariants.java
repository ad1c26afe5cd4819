package dev.quorate.simulator.check.local;

import dev.quorate.core.Protocol;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.NewView;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.PreparedCertificate;
import dev.quorate.core.message.ViewChange;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Digest;
import dev.quorate.simulator.observation.Invariant;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** The steps of "Why committed batches survive" in docs/internals/pbft.md. {@link EvidenceInvariants} checks each NEW-VIEW by itself. */
final class PbftInvariants extends LocalInvariant {
    /** For each position, the highest view in which it has sent COMMIT in this epoch. */
    private final NavigableMap<SequenceNumber, Ballot> commits = new TreeMap<>();
    /** The NEW-VIEW that it has received or made last: the only one by which it can enter a view. */
    private Optional<NewView> offered = Optional.empty();

    @Override
    void began(Event.Recovered memory) {
        if (!run.continues) {
            commits.clear();
        }
        offered = Optional.empty();
        if (run.view.equals(View.ZERO)) {
            run.beginning = Optional.of(Beginnings.ofViewZero(run.config));
        }
        for (Verified<? extends Message> record : memory.records()) {
            if (record.message() instanceof PrePrepare proposal) {
                run.knows.addRecovered(Ballot.of(proposal).orElseThrow());
            } else if (record.message() instanceof NewView newView
                    && newView.view().equals(run.view)) {
                enter(newView);
            }
        }
    }

    @Override
    void learns(Statement statement) {
        if (statement.message() instanceof NewView newView) {
            offered = Optional.of(newView);
        } else if (statement.message() instanceof ViewChange viewChange) {
            for (PreparedCertificate certificate : viewChange.prepared()) {
                hasPrepared(Ballot.of(certificate.proposal().message()).orElseThrow());
            }
        }
    }

    @Override
    void reports(Notice notice) {
        if (notice instanceof Notice.ViewEntered entered && run.config.protocol() == Protocol.PBFT) {
            offered.filter(newView -> newView.view().equals(entered.view()))
                    .ifPresentOrElse(
                            this::enter,
                            () -> run.breaks(
                                    Invariant.SOUND_NEW_VIEW, "enters " + entered.view() + " without its NEW-VIEW"));
        }
    }

    private void enter(NewView newView) {
        run.beginning = Optional.of(Certificates.demandedBy(newView));
        run.accepts(run.beginning.get());
    }

    @Override
    void sends(Verified<? extends Message> own, boolean isNew) {
        Message message = own.message();
        if (message instanceof Prepare || message instanceof Commit || (message instanceof PrePrepare && isNew)) {
            Ballot ballot = Ballot.of(message).orElseThrow();
            votes(message, ballot);
            if (isNew) {
                requireInWindow(message, ballot.at());
            }
            if (message instanceof Commit) {
                commits(ballot);
            }
        } else if (message instanceof ViewChange viewChange && isNew) {
            leaves(viewChange);
        } else if (message instanceof NewView newView && isNew) {
            begins(Certificates.demandedBy(newView));
        }
    }

    private void votes(Message vote, Ballot ballot) {
        if (run.beginning
                .filter(beginning -> beginning.view().equals(ballot.view()))
                .isEmpty()) {
            run.breaks(Invariant.VOTES_FOR_THE_PROPOSAL, "sends " + vote + ", but does not take part in that view");
        } else if (!ballot.at().isAfter(run.beginning.get().low())) {
            run.breaks(Invariant.BELOW_THE_CHECKPOINT, "sends " + vote + ", but its view begins after that position");
        } else if (Beginnings.contradicts(run.beginning.get(), ballot)) {
            run.breaks(Invariant.COMMITTED_STAYS, "sends " + vote + ", but its NEW-VIEW demands another batch");
        } else if (!run.knows.isProposed(ballot)) {
            run.breaks(Invariant.VOTES_FOR_THE_PROPOSAL, "sends " + vote + ", but has no such proposal");
        }
    }

    private void requireInWindow(Message vote, SequenceNumber at) {
        if (!at.isAfter(run.stable) || run.isAboveWindow(at)) {
            run.breaks(
                    run.isAboveWindow(at) ? Invariant.WINDOW : Invariant.BELOW_THE_CHECKPOINT,
                    "sends " + vote + " while its stable checkpoint is " + run.stable);
        }
    }

    private void commits(Ballot ballot) {
        if (!run.knows.isPrepared(ballot)) {
            run.breaks(
                    Invariant.PREPARED_BEFORE_COMMIT,
                    "sends COMMIT for " + ballot + " without " + (run.quorums.q() - 1) + " matching PREPAREs");
        }
        hasPrepared(ballot);
        commits.put(ballot.at(), ballot);
    }

    private void hasPrepared(Ballot ballot) {
        Digest first = run.epoch
                .prepared
                .computeIfAbsent(ballot.view(), view -> new HashMap<>())
                .computeIfAbsent(ballot.at(), at -> ballot.digest());
        if (!first.equals(ballot.digest())) {
            run.breaks(
                    Invariant.ONE_BATCH_IN_A_VIEW,
                    "sees " + ballot + " prepared, where " + first + " has prepared, too");
        }
    }

    private void leaves(ViewChange viewChange) {
        SequenceNumber low = viewChange.stable().sequenceNumber();
        if (run.stable.isAfter(low)) {
            run.breaks(
                    Invariant.COMPLETE_VIEW_CHANGE,
                    "reports the checkpoint " + low + " in its VIEW-CHANGE, but " + run.stable + " is stable");
        }
        Map<SequenceNumber, View> reported = new HashMap<>();
        viewChange.prepared().forEach(certificate -> reported.put(certificate.sequenceNumber(), certificate.view()));
        for (Ballot ballot : commits.tailMap(low, false).values()) {
            View view = reported.get(ballot.at());
            if (view == null || view.compareTo(ballot.view()) < 0) {
                run.breaks(
                        Invariant.COMPLETE_VIEW_CHANGE,
                        "has sent COMMIT for " + ballot + ", but its VIEW-CHANGE for " + viewChange.view()
                                + " leaves that out");
            }
        }
    }

    /** A primary that demands a batch which nobody holds would block its view. */
    private void begins(Beginning beginning) {
        for (int i = 0; i < beginning.digests().size(); i++) {
            SequenceNumber at = beginning.low().plus(i + 1);
            if (at.isAfter(run.stable)
                    && run.knows.batch(beginning.digests().get(i)).isEmpty()) {
                run.breaks(Invariant.HOLDS_THE_BATCH, "begins " + beginning.view() + " without the batch for " + at);
            }
        }
    }
}
