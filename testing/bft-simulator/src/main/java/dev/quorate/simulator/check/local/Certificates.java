package dev.quorate.simulator.check.local;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinAccept;
import dev.quorate.core.message.MinBegin;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinStarts;
import dev.quorate.core.message.NewView;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.PreparedCertificate;
import dev.quorate.core.message.ProposedValues;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.message.ViewChange;
import dev.quorate.crypto.Digest;
import dev.quorate.simulator.observation.Quorums;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds what is wrong with the evidence in a single message. Each method returns the first flaw, in words. */
final class Certificates {
    private final ClusterConfig config;
    private final Quorums quorums;

    Certificates(ClusterConfig config) {
        this.config = config;
        this.quorums = Quorums.of(config);
    }

    /** Covers everything but batches and {@link #flawOfProposals}. */
    Optional<String> flaw(Message message) {
        return switch (message) {
            case Request m -> unless(fits(m), "the operation is too large");
            case PrePrepare m -> unless(isPrimary(m.replica(), m.view()), "a backup proposes");
            case Prepare m -> unless(!isPrimary(m.replica(), m.view()), "the primary votes as a backup");
            case MinPrepare m -> unless(isPrimary(m.replica(), m.view()), "a backup proposes");
            case MinCommit m ->
                unless(!isPrimary(m.replica(), m.prepare().view()), "the primary votes as a backup")
                        .or(() -> flaw(m.prepare()));
            case Checkpoint m -> flawOfStreams(m);
            case Stable m -> flawOfStable(m.certificate());
            case MinStarts m -> flawOfStable(m.certificate());
            case Handover m -> flawOfHandover(m);
            case ViewChange m -> flawOfViewChange(m);
            case NewView m -> flawOfNewView(m);
            case MinNewView m ->
                unless(isPrimary(m.replica(), m.view()), "a backup begins the view")
                        .or(() -> tooFew(m.left().stream(), quorums.q(), "named replicas"));
            case MinBegin m -> flawOfBegin(m);
            default -> Optional.empty();
        };
    }

    private boolean isPrimary(ReplicaId replica, View view) {
        return quorums.primary(view).equals(replica);
    }

    private boolean fits(Request request) {
        return request.operation().length() <= config.limits().get(Limit.MAX_OPERATION_BYTES);
    }

    // --- checkpoints

    private Optional<String> flawOfStreams(Checkpoint checkpoint) {
        int expected = config.protocol() == Protocol.MINBFT && checkpoint.next().isEmpty() ? quorums.n() : 0;
        if (checkpoint.streams().size() != expected) {
            return Optional.of("a CHECKPOINT names " + checkpoint.streams().size() + " streams, not " + expected);
        }
        for (StreamPosition position : checkpoint.streams()) {
            if (position.left()
                    .filter(left -> left.ui().place() >= position.counter())
                    .isPresent()) {
                return Optional.of("a CHECKPOINT names a VIEW-CHANGE that is not before its start");
            }
        }
        return Optional.empty();
    }

    private Optional<String> flawOfStable(StableCertificate certificate) {
        List<Checkpoint> votes = messages(certificate.checkpoints());
        if (certificate.checkpoints().stream().anyMatch(vote -> vote.signature().isEmpty())) {
            return Optional.of("a CHECKPOINT has no signature");
        }
        for (Checkpoint vote : votes) {
            Checkpoint first = votes.get(0);
            if (!vote.sequenceNumber().equals(first.sequenceNumber())
                    || !vote.root().equals(first.root())
                    || !vote.next().equals(first.next())) {
                return Optional.of("its CHECKPOINTs differ: " + first + " and " + vote);
            }
        }
        return tooFew(votes.stream().map(Checkpoint::replica), quorums.q(), "CHECKPOINTs");
    }

    /** Whether this stands for the state with which the epoch begins, which needs no proof. */
    private boolean isBegin(StableCertificate certificate) {
        Epoch epoch = config.epoch();
        return certificate.sequenceNumber().equals(epoch.begin())
                && (certificate.checkpoints().isEmpty() || certificate.root().equals(epoch.state()));
    }

    private Optional<String> flawOfHandover(Handover handover) {
        Optional<Digest> next = Optional.of(Digest.sha256(handover.configuration()));
        return flawOfStable(handover.certificate())
                .or(() -> unless(
                        handover.certificate()
                                .checkpoints()
                                .get(0)
                                .message()
                                .next()
                                .equals(next),
                        "its CHECKPOINTs do not name its configuration"));
    }

    // --- view changes of PBFT

    private Optional<String> flawOfViewChange(ViewChange viewChange) {
        Optional<String> flaw = isBegin(viewChange.stable()) ? Optional.empty() : flawOfStable(viewChange.stable());
        long low = viewChange.stable().sequenceNumber().value();
        for (PreparedCertificate prepared : viewChange.prepared()) {
            long above = prepared.sequenceNumber().value() - low;
            flaw = flaw.or(() -> unless(
                            above > 0 && above <= config.limits().get(Limit.WINDOW),
                            "a prepared certificate is outside the window"))
                    .or(() -> unless(
                            prepared.view().compareTo(viewChange.view()) < 0,
                            "a prepared certificate is not of an earlier view"))
                    .or(() -> flawOfPrepared(prepared));
        }
        return flaw;
    }

    private Optional<String> flawOfPrepared(PreparedCertificate prepared) {
        PrePrepare proposal = prepared.proposal().message();
        List<Prepare> votes = messages(prepared.prepares());
        Optional<String> flaw = flaw(proposal);
        for (Prepare vote : votes) {
            flaw = flaw.or(() ->
                            unless(Ballot.of(vote).equals(Ballot.of(proposal)), "a PREPARE is for another proposal"))
                    .or(() -> flaw(vote));
        }
        return flaw.or(() -> tooFew(votes.stream().map(Prepare::replica), quorums.q() - 1, "PREPAREs"))
                .map(what -> what + " in the certificate \"" + prepared + "\"");
    }

    private Optional<String> flawOfNewView(NewView newView) {
        List<ViewChange> viewChanges = messages(newView.viewChanges());
        Optional<String> flaw = unless(isPrimary(newView.replica(), newView.view()), "a backup begins the view")
                .or(() -> tooFew(viewChanges.stream().map(ViewChange::replica), quorums.q(), "VIEW-CHANGEs"));
        for (ViewChange viewChange : viewChanges) {
            flaw = flaw.or(() -> unless(viewChange.view().equals(newView.view()), "a VIEW-CHANGE is for another view"))
                    .or(() -> flawOfViewChange(viewChange));
        }
        return flaw;
    }

    /** What the VIEW-CHANGEs of a NEW-VIEW demand: above their highest checkpoint, what prepared in the highest view. */
    static Beginning demandedBy(NewView newView) {
        List<ViewChange> viewChanges = messages(newView.viewChanges());
        SequenceNumber low = viewChanges.stream()
                .map(viewChange -> viewChange.stable().sequenceNumber())
                .max(Comparator.naturalOrder())
                .orElse(SequenceNumber.ZERO);
        List<Ballot> prepared = viewChanges.stream()
                .flatMap(viewChange -> viewChange.prepared().stream())
                .map(certificate -> new Ballot(certificate.view(), certificate.sequenceNumber(), certificate.digest()))
                .sorted(Comparator.comparing(Ballot::view).reversed())
                .toList();
        return Beginnings.of(newView.view(), low, prepared, 0);
    }

    /** Whether a NEW-VIEW proposes exactly what its VIEW-CHANGEs demand. */
    static Optional<String> flawOfProposals(NewView newView) {
        Beginning beginning = demandedBy(newView);
        List<PrePrepare> demanded = new ArrayList<>();
        for (Digest digest : beginning.digests()) {
            SequenceNumber at = beginning.low().plus(demanded.size() + 1);
            demanded.add(new PrePrepare(newView.replica(), newView.view(), at, digest, Optional.empty()));
        }
        return messages(newView.proposals()).equals(demanded)
                ? Optional.empty()
                : Optional.of("its VIEW-CHANGEs demand other proposals: " + beginning);
    }

    // --- view changes of MinBFT

    private Optional<String> flawOfBegin(MinBegin begin) {
        Digest digest = begin.beginning().digest();
        List<MinAccept> accepts = messages(begin.accepts());
        boolean match = accepts.stream()
                .allMatch(accept -> accept.view().equals(begin.beginning().view())
                        && accept.beginning().equals(digest));
        return unless(match, "an ACCEPT is for another beginning")
                .or(() -> tooFew(accepts.stream().map(MinAccept::replica), quorums.weak(), "ACCEPTs"));
    }

    // --- batches

    Optional<String> flawOfBatch(Batch batch) {
        if (!Digest.sha256(batch.encoded()).equals(batch.digest())) {
            return Optional.of("the batch does not have the digest that names it");
        } else if (batch.requests().size() > config.limits().get(Limit.MAX_BATCH_REQUESTS)) {
            return Optional.of("the batch has too many requests");
        } else if (!batch.requests().stream().allMatch(this::fits)) {
            return Optional.of("the batch has too large an operation");
        } else if (batch.values().prediction().length() > config.limits().get(Limit.MAX_PREDICTION_BYTES)) {
            return Optional.of("the batch has too large a prediction");
        } else if (batch.requests().isEmpty() && !batch.values().equals(ProposedValues.NONE) && !isPulse(batch)) {
            return Optional.of("the batch has proposed values, but no requests");
        }
        return batch.ofReplica().flatMap(ordered -> {
            boolean isStarts = ordered instanceof MinStarts || ordered instanceof Stable;
            boolean mayBeOrdered = ordered instanceof Rejoin || (isStarts && config.protocol() == Protocol.MINBFT);
            return unless(mayBeOrdered, "the protocol does not order a " + ordered.type())
                    .or(() -> unless(batch.requests().isEmpty(), "a replica's message is not alone in its batch"))
                    .or(() -> flaw(ordered));
        });
    }

    private boolean isPulse(Batch batch) {
        return batch.ofReplica().isEmpty() && batch.values().prediction().isEmpty();
    }

    private Optional<String> tooFew(Stream<ReplicaId> senders, int needed, String what) {
        long members = senders.filter(sender -> sender.value() < quorums.n())
                .distinct()
                .count();
        return members >= needed
                ? Optional.empty()
                : Optional.of("it has " + what + " of " + members + " distinct members, and needs " + needed);
    }

    private static <M extends Message> List<M> messages(List<Signed<M>> quoted) {
        return quoted.stream().map(Signed::message).toList();
    }

    private static Optional<String> unless(boolean holds, String flaw) {
        return holds ? Optional.empty() : Optional.of(flaw);
    }
}
