package dev.quorate.core.pbft;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.NewView;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.ViewChange;
import dev.quorate.crypto.Digest;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks what one of four replicas sends, over all its runs, against tools/proofs/pbft.smt2. A failure names the fact or
 * step that is broken: "commit", "silent", "one-signature", "allowed" or "reported".
 */
final class ProvenSteps {
    /** What a history must contain for the checks to mean something. */
    enum Occasion {
        PROPOSAL,
        PREPARE,
        COMMIT,
        COMMIT_WITHOUT_VOTE,
        VIEW_CHANGE,
        NEW_VIEW,
        LOST_RECORDS,
        LOST_STORE
    }

    private record Place(View view, SequenceNumber at) {}

    private record Vote(View view, SequenceNumber at, Digest digest) {
        Place place() {
            return new Place(view, at);
        }
    }

    private final ReplicaId self;
    private final Set<Occasion> seen = EnumSet.noneOf(Occasion.class);
    private final Map<Vote, Set<ReplicaId>> signers = new HashMap<>();
    private final List<NewView> newViews = new ArrayList<>();
    private final Map<Place, Digest> ownVotes = new HashMap<>();
    private final Set<Vote> ownCommits = new LinkedHashSet<>();
    private final Set<ViewChange> ownViewChanges = new LinkedHashSet<>();

    ProvenSteps(ReplicaId self) {
        this.self = self;
    }

    Set<Occasion> seen() {
        return seen;
    }

    void note(Occasion occasion) {
        seen.add(occasion);
    }

    /** A peer has signed a message. */
    void onSigned(Message message) {
        if (message instanceof PrePrepare proposal) {
            signersOf(vote(proposal)).add(proposal.replica());
        } else if (message instanceof Prepare prepare) {
            signersOf(vote(prepare)).add(prepare.replica());
        } else if (message instanceof NewView begun) {
            newViews.add(begun);
        }
    }

    /** The replica has sent a message. Returns whether it is one of its own that the model knows. */
    boolean onSent(Message message) {
        switch (message) {
            case PrePrepare proposal
            when proposal.replica().equals(self) -> {
                note(Occasion.PROPOSAL);
                onOwnVote(vote(proposal));
            }
            case Prepare prepare
            when prepare.replica().equals(self) -> {
                note(Occasion.PREPARE);
                onOwnVote(vote(prepare));
            }
            case NewView begun
            when begun.replica().equals(self) -> {
                note(Occasion.NEW_VIEW);
                newViews.add(begun);
                begun.proposals().forEach(proposal -> onOwnVote(vote(proposal.message())));
            }
            case Commit commit -> onOwnCommit(new Vote(commit.view(), commit.sequenceNumber(), commit.digest()));
            case ViewChange left -> onOwnViewChange(left);
            default -> {
                return false;
            }
        }
        require(!seen.contains(Occasion.LOST_STORE), "silent", message);
        return true;
    }

    private void onOwnVote(Vote vote) {
        signersOf(vote).add(self);
        require(
                ownVotes.computeIfAbsent(vote.place(), first -> vote.digest()).equals(vote.digest()),
                "one-signature",
                vote);
        require(
                vote.view().equals(View.ZERO) || newViews.stream().anyMatch(begun -> allows(begun, vote)),
                "allowed",
                vote);
    }

    private static boolean allows(NewView begun, Vote vote) {
        return begun.view().equals(vote.view())
                && begun.viewChanges().stream()
                        .allMatch(left ->
                                vote.at().isAfter(left.message().stable().sequenceNumber()))
                && begun.proposals().stream()
                        .map(proposal -> vote(proposal.message()))
                        .allMatch(proposed -> !proposed.at().equals(vote.at()) || proposed.equals(vote));
    }

    private void onOwnCommit(Vote vote) {
        ReplicaId primary = vote.view().primary(4);
        if (signersOf(vote).size() < 3 && !primary.equals(self)) {
            onOwnVote(vote); // A restart counts its PREPARE without broadcasting it.
        }
        require(signersOf(vote).size() >= 3 && signersOf(vote).contains(primary), "commit", vote);
        note(ownVotes.containsKey(vote.place()) ? Occasion.COMMIT : Occasion.COMMIT_WITHOUT_VOTE);
        ownCommits.add(vote);
        ownViewChanges.forEach(left -> requireReported(left, vote));
    }

    private void onOwnViewChange(ViewChange left) {
        note(Occasion.VIEW_CHANGE);
        left.prepared().stream()
                .flatMap(certificate -> certificate.prepares().stream())
                .map(Signed::message)
                .filter(prepare -> prepare.replica().equals(self))
                .forEach(prepare -> onOwnVote(vote(prepare)));
        ownViewChanges.add(left);
        ownCommits.forEach(commit -> requireReported(left, commit));
    }

    private static void requireReported(ViewChange left, Vote commit) {
        boolean isDue = left.view().compareTo(commit.view()) > 0
                && commit.at().isAfter(left.stable().sequenceNumber());
        boolean isShown = left.prepared().stream()
                .anyMatch(shown -> shown.sequenceNumber().equals(commit.at())
                        && shown.view().compareTo(commit.view()) >= 0);
        require(!isDue || isShown, "reported", commit);
    }

    private static void require(boolean holds, String step, Object what) {
        if (!holds) {
            throw new AssertionError("\"" + step + "\" is broken by " + what);
        }
    }

    private Set<ReplicaId> signersOf(Vote vote) {
        return signers.computeIfAbsent(vote, first -> new HashSet<>());
    }

    private static Vote vote(PrePrepare proposal) {
        return new Vote(proposal.view(), proposal.sequenceNumber(), proposal.digest());
    }

    private static Vote vote(Prepare prepare) {
        return new Vote(prepare.view(), prepare.sequenceNumber(), prepare.digest());
    }
}
