package dev.quorate.simulator.byzantine.grammar;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.FetchLog;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.MinAccept;
import dev.quorate.core.message.MinBegin;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.MinPast;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinStatus;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.wire.Pasts;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Digest;
import dev.quorate.simulator.byzantine.grammar.Certificates.Ballot;
import dev.quorate.usig.UniqueIdentifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Assembles the messages of MinBFT. */
final class MinBftMessages {
    private final Parts parts;
    private final Choices choices;
    private final Certificates certificates;
    private final Proposals proposals;

    MinBftMessages(Parts parts, Certificates certificates, Proposals proposals) {
        this.parts = parts;
        this.choices = parts.choices;
        this.certificates = certificates;
        this.proposals = proposals;
    }

    MinPrepare prepare() {
        SequenceNumber at = parts.position();
        Batch batch = proposals.batchAt(at);
        Optional<Batch> body = choices.departs("without its batch") ? Optional.empty() : Optional.of(batch);
        return new MinPrepare(parts.sender(), parts.view(), at, batch.digest(), 0, body);
    }

    MinCommit commit() {
        ReplicaId sender = parts.sender();
        if (choices.departs("for a forged PREPARE")) {
            SequenceNumber at = choices.pick(parts.scope.positions());
            View view = parts.scope.view();
            Verified<MinPrepare> forged = parts.seal(new MinPrepare(
                    choices.pick(parts.others()),
                    view,
                    at,
                    choices.pick(proposals.digestsAt(at)),
                    0,
                    Optional.empty()));
            return new MinCommit(sender, forged.message(), forged.ui());
        }
        boolean elsewhere = choices.departs("for a PREPARE of another view or position");
        Verified<MinPrepare> known = choices.pick(parts.known(MessageType.MIN_PREPARE, MinPrepare.class).stream()
                .filter(prepare -> isInScope(prepare.message()) != elsewhere)
                .toList());
        MinPrepare header = known.message().header();
        if (choices.departs("with a UI that was given to another PREPARE")) {
            header = new MinPrepare(
                    header.replica(), header.view(), header.sequenceNumber(), Parts.INVENTED, 0, Optional.empty());
        }
        return new MinCommit(sender, header, known.ui());
    }

    private boolean isInScope(MinPrepare prepare) {
        return prepare.view().equals(parts.scope.view())
                && parts.scope.positions().contains(prepare.sequenceNumber());
    }

    // --- view change

    MinNewView newView() {
        ReplicaId sender = parts.sender();
        List<ReplicaId> others = new ArrayList<>(parts.others());
        Collections.rotate(others, -choices.below(others.size()));
        List<ReplicaId> left = new ArrayList<>(others.subList(0, parts.quorums.certificate() - 1));
        if (!choices.departs("with a replica too few")) {
            ReplicaId unknown = new ReplicaId(parts.config.n());
            left.add(parts.usually(
                    parts.self,
                    "with a wrong name among those that left",
                    List.of(others.getFirst(), others.getLast(), unknown)));
        }
        Collections.sort(left);
        return new MinNewView(sender, parts.view(), low(), left);
    }

    private SequenceNumber low() {
        if (choices.departs("above a checkpoint that is not stable")) {
            return choices.pick(parts.scope.positions());
        }
        return choices.pick(Stream.concat(
                        certificates.states().stream()
                                .map(Checkpoint::sequenceNumber)
                                .filter(at -> !at.isAfter(parts.scope.last())),
                        Stream.of(parts.config.epoch().begin()))
                .distinct()
                .toList());
    }

    MinAccept accept() {
        View view = parts.view();
        List<Digest> accepted = parts.said(MessageType.MIN_ACCEPT, MinAccept.class)
                .filter(accept -> accept.view().equals(view))
                .map(MinAccept::beginning)
                .distinct()
                .toList();
        Digest beginning =
                choices.departs("for another beginning") ? beginning(view).digest() : choices.pick(accepted);
        return new MinAccept(parts.sender(), view, beginning);
    }

    MinBegin begin() {
        View view = parts.view();
        Beginning beginning = beginning(view);
        List<Ballot<MinAccept>> misses = List.of(
                accepts(view.next(), beginning.digest()),
                new Ballot<>(
                        MessageType.MIN_ACCEPT,
                        MinAccept.class,
                        vote -> !vote.beginning().equals(beginning.digest()),
                        voter -> new MinAccept(voter, view, Parts.INVENTED)));
        return new MinBegin(
                parts.sender(),
                beginning,
                certificates.of(parts.quorums.weak(), parts.replicas(), accepts(view, beginning.digest()), misses));
    }

    private static Ballot<MinAccept> accepts(View view, Digest beginning) {
        return Ballot.of(MessageType.MIN_ACCEPT, MinAccept.class, voter -> new MinAccept(voter, view, beginning));
    }

    /** ACCEPTs show only a digest, so the liar guesses what a known NEW-VIEW may have led to. */
    private Beginning beginning(View view) {
        Verified<MinNewView> newView = choices.pick(parts.known(MessageType.MIN_NEW_VIEW, MinNewView.class).stream()
                .filter(known -> known.message().view().equals(view))
                .toList());
        SequenceNumber low = newView.message().low();
        List<Digest> digests = new ArrayList<>();
        for (int left = choices.below(parts.scope.positions().size() + 1); left > 0; left--) {
            digests.add(choices.pick(proposals.digestsAt(low.plus(digests.size() + 1L))));
        }
        return new Beginning(view, low, digests, newView.ui().place());
    }

    // --- streams

    /** Wraps a known message with a UI. Only one of an earlier epoch may be wrapped. */
    Verified<MinPast> past() {
        MessageType type = choices.pick(List.of(MessageType.MIN_PREPARE, MessageType.MIN_COMMIT));
        Verified<ReplicaMessage> said = choices.pick(
                choices.departs("for a message of this epoch")
                        ? parts.known(type, ReplicaMessage.class)
                        : parts.old(type, ReplicaMessage.class));
        ReplicaId sender = parts.usually(said.message().replica(), "in another replica's name", parts.replicas());
        return Pasts.of(said, sender, parts.config.epoch().code());
    }

    MinStatus status() {
        int streams = parts.usually(parts.config.n(), "with a stream too many", List.of(parts.config.n() + 1));
        long handled = parts.usually(0L, "with counters that do not exist", List.of(1L << 30));
        SequenceNumber first = parts.config.epoch().begin();
        return new MinStatus(
                parts.sender(),
                parts.view(),
                choices.below(2) == 1,
                parts.usually(first, "with a checkpoint that is not stable", parts.scope.positions()),
                parts.position(),
                Collections.nCopies(streams, handled));
    }

    FetchLog fetchLog() {
        ReplicaId unknown = new ReplicaId(parts.config.n());
        return new FetchLog(
                parts.sender(),
                parts.usually(choices.pick(parts.replicas()), "for an unknown stream", List.of(unknown)),
                parts.usually(1L, "from a counter that does not exist", List.of(0L, 1L << 30)));
    }

    /** Where the streams stand, for a CHECKPOINT. */
    List<StreamPosition> streams(List<StreamPosition> honest) {
        if (!choices.departs("with wrong places in the streams")) {
            return honest;
        }
        int n = parts.config.n();
        View view = parts.scope.view().next();
        UniqueIdentifier forged =
                parts.seal(new MinViewChange(parts.others().get(0), view)).ui();
        return choices.pick(List.of(
                Collections.nCopies(n, StreamPosition.FIRST),
                Collections.nCopies(n + 1, StreamPosition.FIRST),
                Collections.nCopies(n, new StreamPosition(1L << 30, Optional.empty())),
                Collections.nCopies(
                        n, new StreamPosition(1L << 30, Optional.of(new StreamPosition.Left(view, forged))))));
    }
}
