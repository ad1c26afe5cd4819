package dev.quorate.simulator.byzantine.grammar;

import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.NewView;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.PreparedCertificate;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.ViewChange;
import dev.quorate.core.pbft.NewViewOutcome;
import dev.quorate.core.wire.Batches;
import dev.quorate.crypto.Digest;
import dev.quorate.simulator.byzantine.grammar.Certificates.Ballot;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Assembles the messages of PBFT. */
final class PbftMessages {
    /** A VIEW-CHANGE claims what prepared in one of the last so many views. */
    private static final int LAST_VIEWS = 2;

    private final Parts parts;
    private final Choices choices;
    private final Certificates certificates;
    private final Proposals proposals;

    PbftMessages(Parts parts, Certificates certificates, Proposals proposals) {
        this.parts = parts;
        this.choices = parts.choices;
        this.certificates = certificates;
        this.proposals = proposals;
    }

    PrePrepare prePrepare() {
        SequenceNumber at = parts.position();
        Batch batch = proposals.batchAt(at);
        Optional<Batch> body = choices.departs("without its batch") ? Optional.empty() : Optional.of(batch);
        return new PrePrepare(parts.sender(), parts.view(), at, batch.digest(), body);
    }

    Prepare prepare() {
        SequenceNumber at = parts.position();
        return new Prepare(parts.sender(), parts.view(), at, proposals.digestAt(at));
    }

    Commit commit() {
        SequenceNumber at = parts.position();
        return new Commit(parts.sender(), parts.view(), at, proposals.digestAt(at));
    }

    // --- VIEW-CHANGE

    ViewChange viewChange(ReplicaId sender, View view) {
        StableCertificate stable = certificates.states().isEmpty() || choices.below(2) == 0
                ? StableCertificate.ofBegin(parts.config.epoch())
                : certificates.stable();
        List<PreparedCertificate> prepared = new ArrayList<>();
        for (SequenceNumber at : parts.scope.positions()) {
            boolean fits = at.isAfter(stable.sequenceNumber()) || choices.departs("with a claim below its checkpoint");
            if (fits && choices.below(2) == 1) {
                prepared.add(prepared(view, at));
            }
        }
        if (!prepared.isEmpty() && choices.departs("with one claim twice")) {
            prepared.add(prepared.get(0));
        }
        return new ViewChange(sender, view, stable, prepared);
    }

    /** Claims that a batch has prepared at a position, in a view before {@code leftFor}. */
    private PreparedCertificate prepared(View leftFor, SequenceNumber at) {
        long back =
                choices.departs("with a claim from the view that it leaves for") ? 0 : 1 + choices.below(LAST_VIEWS);
        if (back > leftFor.number()) {
            throw new Choices.DeadEnd();
        }
        View view = new View(leftFor.number() - back);
        List<Digest> digests = proposals.digestsAt(at);
        Digest digest = choices.pick(digests);
        List<Ballot<Prepare>> misses = new ArrayList<>();
        misses.add(prepares(view.next(), at, digest));
        misses.add(prepares(view, at.next(), digest));
        misses.add(prepares(view, at, Parts.INVENTED));
        if (view.number() > 0) {
            misses.add(prepares(new View(view.number() - 1), at, digest));
        }
        digests.stream().filter(other -> !other.equals(digest)).forEach(other -> misses.add(prepares(view, at, other)));
        List<ReplicaId> backups = new ArrayList<>(parts.replicas());
        backups.remove(parts.primary(view));
        int count = parts.quorums.certificate() - 1;
        if (choices.departs("with a forged proposal and forged votes")) {
            return new PreparedCertificate(
                    parts.seal(header(parts.primary(view), view, at, digest)).signed(),
                    certificates.forged(count, backups, prepares(view, at, digest)));
        }
        return new PreparedCertificate(
                proposal(view, at, digest), certificates.of(count, backups, prepares(view, at, digest), misses));
    }

    private static Ballot<Prepare> prepares(View view, SequenceNumber at, Digest digest) {
        return Ballot.of(MessageType.PREPARE, Prepare.class, voter -> new Prepare(voter, view, at, digest));
    }

    private Signed<PrePrepare> proposal(View view, SequenceNumber at, Digest digest) {
        ReplicaId primary = parts.primary(view);
        PrePrepare genuine = header(primary, view, at, digest);
        if (primary.equals(parts.self) || choices.departs("with a forged proposal")) {
            return parts.seal(genuine).signed();
        } else if (choices.departs("with a proposal by a backup")) {
            return parts.seal(header(parts.self, view, at, digest)).signed();
        }
        return proposals.prePrepares().stream()
                .filter(known -> known.message().equals(genuine))
                .findFirst()
                .orElseThrow(Choices.DeadEnd::new);
    }

    private static PrePrepare header(ReplicaId sender, View view, SequenceNumber at, Digest digest) {
        return new PrePrepare(sender, view, at, digest, Optional.empty());
    }

    // --- NEW-VIEW

    NewView newView() {
        View view = parts.view();
        ReplicaId sender = parts.sender();
        List<Signed<ViewChange>> votes = new ArrayList<>(certificates.genuine(viewChanges(view), parts.others()));
        if (!votes.isEmpty()) {
            Collections.rotate(votes, -choices.below(votes.size()));
        }
        if (!choices.departs("without its own VIEW-CHANGE")) {
            votes.add(0, parts.seal(viewChange(parts.self, view)).signed());
        }
        List<Ballot<ViewChange>> misses = view.number() == 0
                ? List.of()
                : List.of(viewChanges(view.next()), viewChanges(new View(view.number() - 1)));
        List<Signed<ViewChange>> quorum =
                certificates.from(votes, parts.quorums.certificate(), parts.replicas(), viewChanges(view), misses);
        NewViewOutcome outcome = NewViewOutcome.of(
                quorum.stream().map(Signed::message).filter(this::isShort).toList());
        return new NewView(sender, view, quorum, proposalsOf(outcome, sender, view));
    }

    /** A VIEW-CHANGE that was made up may name any position, and the gap before that would take millions of proposals. */
    private boolean isShort(ViewChange viewChange) {
        long stable = viewChange.stable().sequenceNumber().value();
        long longest = 4L * parts.config.limits().get(Limit.WINDOW);
        return viewChange.prepared().stream()
                .allMatch(prepared -> prepared.sequenceNumber().value() - stable <= longest);
    }

    private Ballot<ViewChange> viewChanges(View view) {
        StableCertificate first = StableCertificate.ofBegin(parts.config.epoch());
        return new Ballot<>(
                MessageType.VIEW_CHANGE,
                ViewChange.class,
                vote -> vote.view().equals(view),
                voter -> new ViewChange(voter, view, first, List.of()));
    }

    private List<Signed<PrePrepare>> proposalsOf(NewViewOutcome outcome, ReplicaId sender, View view) {
        List<Digest> digests = new ArrayList<>(outcome.digests());
        if (choices.departs("with a proposal too many")) {
            digests.add(choices.pick(proposals.digestsAt(outcome.high().next())));
        } else if (!digests.isEmpty() && choices.departs("with a proposal too few")) {
            digests.removeLast();
        }
        List<Signed<PrePrepare>> signed = new ArrayList<>();
        for (Digest digest : digests) {
            SequenceNumber at = outcome.low().plus(signed.size() + 1L);
            PrePrepare proposal = header(sender, view, at, digest);
            Signed<PrePrepare> sealed = parts.seal(
                            choices.departs("with a wrong proposal") ? unlike(proposal) : proposal)
                    .signed();
            signed.add(
                    choices.departs("with a forged proposal")
                            ? new Signed<>(
                                    proposal,
                                    parts.seal(unlike(proposal)).signed().signature())
                            : sealed);
        }
        return signed;
    }

    /** The proposal with one field changed. */
    private PrePrepare unlike(PrePrepare right) {
        SequenceNumber at = right.sequenceNumber();
        List<PrePrepare> wrong = new ArrayList<>();
        Stream.concat(
                        proposals.digestsAt(at).stream(),
                        Stream.of(Batches.nullBatch().digest()))
                .filter(other -> !other.equals(right.digest()))
                .forEach(other -> wrong.add(header(right.replica(), right.view(), at, other)));
        wrong.add(header(right.replica(), right.view().next(), at, right.digest()));
        wrong.add(header(right.replica(), right.view(), at.next(), right.digest()));
        return choices.pick(wrong);
    }
}
