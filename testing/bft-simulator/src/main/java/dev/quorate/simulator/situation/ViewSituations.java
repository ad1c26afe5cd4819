package dev.quorate.simulator.situation;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.NewView;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.ViewChange;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Suspicion;
import dev.quorate.core.wire.Batches;
import dev.quorate.crypto.Digest;
import dev.quorate.simulator.observation.Situation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Detects the situations around view changes. */
final class ViewSituations {
    private static final Digest NULL_BATCH = Batches.nullBatch().digest();

    private static final Map<Suspicion, Situation> SUSPICIONS = Map.of(
            Suspicion.DISCONNECTED, Situation.PRIMARY_DISCONNECTED,
            Suspicion.CLIENT_COMPLAINS, Situation.PRIMARY_SLOW,
            Suspicion.RESIGNS, Situation.PRIMARY_RESIGNS,
            Suspicion.NO_NEW_VIEW, Situation.NEW_VIEW_OVERDUE,
            Suspicion.UNACCEPTABLE_VALUES, Situation.VALUES_REFUSED,
            Suspicion.TWO_PROPOSALS, Situation.PRIMARY_EQUIVOCATES,
            Suspicion.TOO_MANY_BYTES, Situation.PRIMARY_OVERFILLS,
            Suspicion.FORGED_REQUEST, Situation.FORGED_BATCH,
            Suspicion.WRONG_MESSAGE, Situation.PRIMARY_BREAKS_RULES,
            Suspicion.LACKS_FIRST_STATE, Situation.PRIMARY_LACKS_STATE);

    private record Position(long epoch, SequenceNumber number) {}

    private record Vote(View view, Digest batch) {}

    private final Predicate<ReplicaId> isCorrect;

    /** The last vote of any correct replica. Looked up only, never iterated over. */
    private final Map<Position, Vote> votes = new HashMap<>();

    /** The view of the first commit. Looked up only, never iterated over. */
    private final Map<Position, View> commits = new HashMap<>();

    /** @param isCorrect whether a machine runs a correct replica */
    ViewSituations(Predicate<ReplicaId> isCorrect) {
        this.isCorrect = isCorrect;
    }

    void noticed(Standing replica, Notice notice) {
        if (notice instanceof Notice.PrimarySuspected suspected) {
            Optional.ofNullable(SUSPICIONS.get(suspected.cause())).ifPresent(replica::reaches);
            // Once the tenure is over, the primary has already followed the complaints.
            replica.reaches(
                    Situation.PRIMARY_WINDS_DOWN,
                    suspected.cause() == Suspicion.TENURE_ENDS && !replica.hasAskedToLeave);
            replica.hasAskedToLeave = true;
        } else if (notice instanceof Notice.ViewLeft left) {
            replica.reaches(Situation.VIEW_CHANGES_FAIL, ++replica.viewsLeft == 3);
            replica.reaches(
                    Situation.VIEW_SKIPPED,
                    replica.view != null && left.target().compareTo(replica.view.next()) > 0);
            replica.reaches(Situation.TRANSFER_SPANS_VIEWS, replica.transfers && replica.view != null);
            replica.view = left.target();
        } else if (notice instanceof Notice.ViewEntered entered) {
            replica.reaches(Situation.PRIMARIES_WRAP, entered.view().number() >= replica.config.n());
            replica.view = entered.view();
            replica.viewsLeft = 0;
            replica.hasAskedToLeave = false;
        } else if (notice instanceof Notice.Committed committed) {
            View first = commits.computeIfAbsent(position(replica, committed.sequenceNumber()), at -> committed.view());
            replica.reaches(Situation.COMMITTED_IN_TWO_VIEWS, !first.equals(committed.view()));
            replica.reaches(Situation.COMMIT_AFTER_LEAVING, replica.viewsLeft > 0);
        }
    }

    void sent(Standing replica, Message message) {
        if (message instanceof Prepare vote) {
            voted(replica, vote.sequenceNumber(), new Vote(vote.view(), vote.digest()));
        } else if (message instanceof MinCommit commit) {
            MinPrepare vote = commit.prepare();
            voted(replica, vote.sequenceNumber(), new Vote(vote.view(), vote.digest()));
        } else if (message instanceof MinNewView newView) {
            restsOn(replica, newView.left().stream());
        } else if (message instanceof NewView newView) {
            began(replica, newView);
        }
    }

    private static Position position(Standing replica, SequenceNumber number) {
        return new Position(replica.config.epoch().code(), number);
    }

    private void voted(Standing replica, SequenceNumber at, Vote vote) {
        Vote last = votes.put(position(replica, at), vote);
        if (last != null && !last.view().equals(vote.view()) && !last.batch().equals(NULL_BATCH)) {
            replica.reaches(
                    last.batch().equals(vote.batch()) ? Situation.VOTED_IN_TWO_VIEWS : Situation.PROPOSAL_REPLACED);
            replica.reaches(
                    Situation.MARKER_VOTED_IN_TWO_VIEWS,
                    last.batch().equals(vote.batch()) && vote.batch().equals(Batch.MARKER.digest()));
        }
    }

    private void restsOn(Standing primary, Stream<ReplicaId> senders) {
        primary.reaches(
                Situation.NEW_VIEW_RESTS_ON_LIAR,
                !senders.map(primary::machineOf).allMatch(isCorrect));
    }

    private void began(Standing primary, NewView newView) {
        List<ViewChange> changes =
                newView.viewChanges().stream().map(Signed::message).toList();
        restsOn(primary, changes.stream().map(ViewChange::replica));
        primary.reaches(
                Situation.NEW_VIEW_OF_UNEVEN_REPLICAS,
                changes.stream()
                                .map(change -> change.stable().sequenceNumber())
                                .distinct()
                                .count()
                        > 1);
        primary.reaches(
                Situation.NEW_VIEW_FILLS_GAP,
                newView.proposals().stream()
                        .map(proposal -> proposal.message().digest())
                        .dropWhile(batch -> !batch.equals(NULL_BATCH))
                        .anyMatch(batch -> !batch.equals(NULL_BATCH)));
        Map<SequenceNumber, View> prepared = new TreeMap<>();
        primary.reaches(
                Situation.NEW_VIEW_CHOOSES,
                changes.stream()
                        .flatMap(change -> change.prepared().stream())
                        .map(certificate -> certificate.proposal().message())
                        .anyMatch(one -> !prepared.computeIfAbsent(one.sequenceNumber(), at -> one.view())
                                .equals(one.view())));
    }
}
