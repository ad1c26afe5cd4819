package dev.quorate.simulator.byzantine.grammar;

import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinStarts;
import dev.quorate.core.message.NewView;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.Stable;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.usig.UsigIdentity;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** Assembles batches of every kind. */
final class Proposals {
    /** Plain batches hold one of the last so many requests. */
    private static final int LAST_REQUESTS = 2;

    private static final Bytes NONCE = Parts.INVENTED.toBytes();

    private final Parts parts;
    private final Choices choices;
    private final Certificates certificates;

    Proposals(Parts parts, Certificates certificates) {
        this.parts = parts;
        this.choices = parts.choices;
        this.certificates = certificates;
    }

    /** The last requests, the newest first. */
    List<Verified<Request>> requests() {
        List<Verified<Request>> requests = new ArrayList<>(parts.known(MessageType.REQUEST, Request.class));
        requests.removeIf(request -> request.message().id().isQuestion());
        return requests.reversed().stream().distinct().limit(LAST_REQUESTS).toList();
    }

    /** The known proposals of PBFT, including those in a NEW-VIEW. */
    List<Signed<PrePrepare>> prePrepares() {
        return Stream.concat(
                        parts.known(MessageType.PRE_PREPARE, PrePrepare.class).stream()
                                .map(Verified::signed),
                        parts.said(MessageType.NEW_VIEW, NewView.class).flatMap(begun -> begun.proposals().stream()))
                .toList();
    }

    /** The digests that may stand at a position. First come those that were proposed there, from the highest view down. */
    List<Digest> digestsAt(SequenceNumber at) {
        NavigableMap<View, List<Digest>> proposed = new TreeMap<>();
        prePrepares().stream()
                .map(Signed::message)
                .filter(proposal -> proposal.sequenceNumber().equals(at))
                .forEach(proposal -> add(proposed, proposal.view(), proposal.digest()));
        parts.said(MessageType.MIN_PREPARE, MinPrepare.class)
                .filter(proposal -> proposal.sequenceNumber().equals(at))
                .forEach(proposal -> add(proposed, proposal.view(), proposal.digest()));
        return Stream.concat(
                        proposed.descendingMap().values().stream().flatMap(List::stream),
                        ofOneRequest(at)
                                .filter(batch -> !isProposed(batch.requests(), at))
                                .map(Batch::digest))
                .distinct()
                .toList();
    }

    private boolean isProposed(List<Request> requests, SequenceNumber at) {
        return knownBatches(at).anyMatch(batch -> batch.requests().equals(requests));
    }

    private Stream<Batch> knownBatches(SequenceNumber at) {
        return Stream.concat(
                parts.said(MessageType.PRE_PREPARE, PrePrepare.class)
                        .filter(proposal -> proposal.sequenceNumber().equals(at))
                        .flatMap(proposal -> proposal.batch().stream()),
                parts.said(MessageType.MIN_PREPARE, MinPrepare.class)
                        .filter(proposal -> proposal.sequenceNumber().equals(at))
                        .flatMap(proposal -> proposal.batch().stream()));
    }

    private static void add(Map<View, List<Digest>> proposed, View view, Digest digest) {
        proposed.computeIfAbsent(view, first -> new ArrayList<>()).add(digest);
    }

    Digest digestAt(SequenceNumber at) {
        return choices.departs("for another batch")
                ? choices.pick(List.of(Batches.nullBatch().digest(), Parts.INVENTED))
                : choices.pick(digestsAt(at));
    }

    /** A batch for a position. */
    Batch batchAt(SequenceNumber at) {
        return oddBatch().orElseGet(() -> {
            Digest digest = choices.pick(digestsAt(at));
            return Stream.of(knownBatches(at), ofOneRequest(at), Stream.of(Batches.nullBatch()))
                    .flatMap(Function.identity())
                    .filter(batch -> batch.digest().equals(digest))
                    .findFirst()
                    .orElseThrow(Choices.DeadEnd::new);
        });
    }

    /** At each position another request comes first. */
    private Stream<Batch> ofOneRequest(SequenceNumber at) {
        List<Verified<Request>> requests = new ArrayList<>(requests());
        Collections.rotate(requests, (int) (at.value() + 1) % LAST_REQUESTS);
        return requests.stream().map(request -> of(List.of(request)));
    }

    private Optional<Batch> oddBatch() {
        if (choices.departs("with a null batch")) {
            return Optional.of(Batches.nullBatch());
        } else if (choices.departs("with a marker")) {
            return Optional.of(Batch.MARKER);
        } else if (choices.departs("with odd requests")) {
            return Optional.of(of(oddRequests()));
        } else if (choices.departs("with a wrong time")) {
            long wrong = 2L * parts.config.limits().get(Limit.MAX_CLOCK_SKEW);
            long now = parts.scope.timeMillis();
            return Optional.of(ofNewestRequest(choices.pick(List.of(now + wrong, Math.max(0, now - wrong))), 0));
        } else if (choices.departs("with a prediction")) {
            int tooLong = parts.config.limits().get(Limit.MAX_PREDICTION_BYTES) + 1;
            return Optional.of(ofNewestRequest(parts.scope.timeMillis(), choices.pick(List.of(1, tooLong))));
        } else if (choices.departs("with a replica's message as its batch")) {
            return Optional.of(Batches.of(ofReplica()));
        }
        return Optional.empty();
    }

    private List<Verified<Request>> oddRequests() {
        Verified<Request> request = choices.pick(requests());
        Request content = request.message();
        return switch (choices.below(6)) {
            case 0 -> requests();
            case 1 -> List.of(request, request);
            case 2 -> List.of(parts.forge(new Request(content.id(), NONCE)));
            case 3 -> List.of(request, parts.forge(new Request(content.id(), NONCE, Request.Kind.CHANGE)));
            case 4 -> List.of(choices.pick(parts.known(MessageType.REQUEST, Request.class)));
            default -> List.of(choices.pick(parts.old(MessageType.REQUEST, Request.class)));
        };
    }

    private Verified<? extends ReplicaMessage> ofReplica() {
        ReplicaId self = parts.self;
        return switch (choices.below(7)) {
            case 0 -> parts.seal(rejoin(choices.pick(parts.replicas())));
            case 1 -> choices.pick(parts.known(MessageType.REJOIN, Rejoin.class));
            case 2 -> choices.pick(parts.old(MessageType.REJOIN, Rejoin.class));
            case 3 -> parts.seal(new Stable(self, certificates.stable()));
            case 4 -> parts.seal(new MinStarts(self, certificates.stable()));
            case 5 -> choices.pick(parts.known(MessageType.CHECKPOINT, Checkpoint.class));
            default -> parts.seal(new ReqViewChange(self, parts.scope.view().next()));
        };
    }

    /** In MinBFT it names the next generation of the sender's USIG. */
    Rejoin rejoin(ReplicaId sender) {
        Optional<UsigIdentity> own = parts.config.usig().map(usigs -> usigs.identity(sender));
        if (own.isEmpty()) {
            return new Rejoin(sender, 1, 0, NONCE, parts.usually(Bytes.EMPTY, "with a USIG", List.of(NONCE)));
        }
        long next = own.get().epoch() + 1;
        long generation = parts.usually(next, "with another generation", List.of(next - 1, next + (1 << 20)));
        UsigIdentity usig =
                new UsigIdentity(own.get().provider(), generation, own.get().key(), Bytes.EMPTY);
        Bytes encoded = parts.usually(usig.encode(), "with an unreadable USIG", List.of(NONCE, Bytes.EMPTY));
        return new Rejoin(sender, Math.max(1, generation), 0, NONCE, encoded);
    }

    private Batch ofNewestRequest(long timeMillis, int predictionBytes) {
        Verified<Request> request = requests().stream().findFirst().orElseThrow(Choices.DeadEnd::new);
        return Batches.of(List.of(request), timeMillis, parts.scope.secret(), Bytes.wrap(new byte[predictionBytes]));
    }

    private Batch of(List<Verified<Request>> requests) {
        return Batches.of(requests, parts.scope.timeMillis(), parts.scope.secret(), Bytes.EMPTY);
    }
}
