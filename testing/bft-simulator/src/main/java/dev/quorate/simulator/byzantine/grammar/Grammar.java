package dev.quorate.simulator.byzantine.grammar;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SignedChange;
import dev.quorate.core.map.NodeId;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.BackupPart;
import dev.quorate.core.message.BatchBody;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Committed;
import dev.quorate.core.message.FetchBatch;
import dev.quorate.core.message.FetchCommitted;
import dev.quorate.core.message.FetchState;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.MinStarts;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.ProofReply;
import dev.quorate.core.message.Read;
import dev.quorate.core.message.ReadReply;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.Renewal;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.ReqCheckpoint;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Results;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.StatePart;
import dev.quorate.core.message.Status;
import dev.quorate.core.message.Stripe;
import dev.quorate.core.message.WatchReply;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Assembles one message of any type. */
public final class Grammar {
    private static final Bytes LIE = Bytes.wrap("a lie".getBytes(StandardCharsets.US_ASCII));

    private final Parts parts;
    private final Choices choices;
    private final Certificates certificates;
    private final Proposals proposals;
    private final PbftMessages pbft;
    private final MinBftMessages minBft;

    private Grammar(Parts parts) {
        this.parts = parts;
        this.choices = parts.choices;
        this.certificates = new Certificates(parts);
        this.proposals = new Proposals(parts, certificates);
        this.pbft = new PbftMessages(parts, certificates, proposals);
        this.minBft = new MinBftMessages(parts, certificates, proposals);
    }

    /**
     * The message that the choices lead to; empty if the liar lacks a part of it. The result has passed no check, whatever its
     * type says. If it carries the liar's own UI, it has used up a counter.
     */
    public static Optional<Verified<? extends Message>> assemble(
            MessageType type, Forger forger, Knowledge knowledge, Scope scope, Choices choices) {
        try {
            return Optional.of(new Grammar(new Parts(forger, knowledge, scope, choices)).sealed(type));
        } catch (Choices.DeadEnd | IllegalArgumentException e) {
            return Optional.empty(); // The second means a number that no message can hold.
        }
    }

    private Verified<? extends Message> sealed(MessageType type) {
        if (type.isTransferable() && choices.departs("from another epoch")) {
            return choices.pick(parts.old(type, Message.class));
        }
        return switch (type) {
            case REQUEST -> request();
            case READ,
                    FETCH_PROOF,
                    FETCH_BACKUP,
                    FETCH_ANSWER,
                    ANSWER_PART,
                    WATCH,
                    COMPLAINT,
                    CROSS_CHECK,
                    INSPECT,
                    INSPECTION -> choices.pick(parts.known(type, Message.class));
            case MIN_PAST -> minBft.past();
            default -> parts.seal(message(type));
        };
    }

    private ReplicaMessage message(MessageType type) {
        return switch (type) {
            case PRE_PREPARE -> pbft.prePrepare();
            case PREPARE -> pbft.prepare();
            case COMMIT -> pbft.commit();
            case VIEW_CHANGE -> pbft.viewChange(parts.sender(), parts.view());
            case NEW_VIEW -> pbft.newView();
            case STATUS -> status();
            case MIN_PREPARE -> minBft.prepare();
            case MIN_COMMIT -> minBft.commit();
            case MIN_VIEW_CHANGE -> new MinViewChange(parts.sender(), parts.view());
            case MIN_NEW_VIEW -> minBft.newView();
            case MIN_ACCEPT -> minBft.accept();
            case MIN_BEGIN -> minBft.begin();
            case MIN_STATUS -> minBft.status();
            case MIN_STARTS -> new MinStarts(parts.sender(), certificates.stable());
            case FETCH_LOG -> minBft.fetchLog();
            case REQ_VIEW_CHANGE -> new ReqViewChange(parts.sender(), parts.view());
            case REQ_CHECKPOINT -> new ReqCheckpoint(parts.sender(), parts.position());
            case CHECKPOINT -> checkpoint();
            case STABLE -> new Stable(parts.sender(), certificates.stable());
            case HANDOVER -> handover();
            case REJOIN -> proposals.rejoin(parts.sender());
            case RESULTS -> new Results(parts.sender(), parts.position(), Parts.INVENTED);
            case FETCH_COMMITTED -> new FetchCommitted(parts.sender(), parts.position());
            case FETCH_STATE ->
                new FetchState(parts.sender(), parts.position(), part(choices.below(2)), nodes(List.of()));
            case COMMITTED, FETCH_BATCH, BATCH_BODY -> aboutBatch(type, parts.position());
            case STRIPE -> stripe();
            case STATE_PART -> statePart();
            case REPLY -> reply();
            case READ_REPLY -> readReply();
            case PROOF_REPLY -> proofReply();
            case BACKUP_PART ->
                new BackupPart(
                        parts.sender(),
                        choices.pick(proposals.requests()).message().id(),
                        LIE);
            case WATCH_REPLY -> watchReply();
            case REQUEST,
                    READ,
                    FETCH_PROOF,
                    FETCH_BACKUP,
                    FETCH_ANSWER,
                    ANSWER_PART,
                    WATCH,
                    COMPLAINT,
                    CROSS_CHECK,
                    INSPECT,
                    INSPECTION,
                    MIN_PAST -> throw new IllegalArgumentException(type + " is passed on, not sealed");
        };
    }

    private Verified<Request> request() {
        Verified<Request> request = choices.pick(proposals.requests());
        return choices.departs("with a forged operation")
                ? parts.forge(new Request(request.message().id(), LIE))
                : request;
    }

    private Status status() {
        SequenceNumber stable = parts.usually(
                parts.config.epoch().begin(), "with a checkpoint that is not stable", parts.scope.positions());
        return new Status(parts.sender(), parts.view(), choices.below(2) == 1, stable, parts.position());
    }

    private ReplicaMessage aboutBatch(MessageType type, SequenceNumber at) {
        return switch (type) {
            case COMMITTED -> new Committed(parts.sender(), at, List.of(proposals.digestAt(at)));
            case FETCH_BATCH -> new FetchBatch(parts.sender(), at, proposals.digestAt(at));
            default -> new BatchBody(parts.sender(), at, proposals.batchAt(at));
        };
    }

    /** A stripe of no proposal. It has the length of a known one, if there is any. */
    private Stripe stripe() {
        int needed = Math.max(1, Stripe.needed(parts.config));
        int bytes = choices.pick(Stream.concat(
                        parts.said(MessageType.STRIPE, Stripe.class)
                                .limit(1)
                                .map(known -> known.data().length()),
                        Stream.of(1))
                .toList());
        return new Stripe(
                parts.sender(),
                parts.view(),
                parts.position(),
                parts.usually(bytes * needed, "with a wrong size", List.of(bytes * needed + 1, Integer.MAX_VALUE)),
                part(choices.below(needed)),
                Bytes.wrap(new byte[bytes]));
    }

    // --- states

    private Checkpoint checkpoint() {
        Checkpoint honest = choices.pick(certificates.states());
        Checkpoint vote = parts.usually(honest, "for another state", certificates.nearMisses(honest));
        return new Checkpoint(
                parts.sender(), vote.sequenceNumber(), vote.root(), minBft.streams(vote.streams()), vote.next());
    }

    private Handover handover() {
        StableCertificate certificate = certificates.stable();
        Optional<Digest> named = certificate.checkpoints().stream()
                .findFirst()
                .flatMap(vote -> vote.message().next());
        boolean fits = !choices.departs("with another configuration");
        Bytes next = choices.pick(configurations()
                .filter(known -> named.equals(Optional.of(Digest.sha256(known))) == fits)
                .distinct()
                .toList());
        return new Handover(parts.sender(), certificate, next);
    }

    /** What may follow this epoch: known changes, and the renewal for each known REJOIN and for the liar's own. */
    private Stream<Bytes> configurations() {
        Stream<Bytes> changes = parts.said(MessageType.REQUEST, Request.class)
                .filter(request -> request.kind() == Request.Kind.CHANGE)
                .flatMap(Grammar::configurationIn);
        Stream<Bytes> renewals = Stream.concat(
                        parts.said(MessageType.REJOIN, Rejoin.class), Stream.of(proposals.rejoin(parts.self)))
                .flatMap(this::renewalFor);
        Stream<Bytes> handedOver =
                parts.said(MessageType.HANDOVER, Handover.class).map(Handover::configuration);
        return Stream.of(handedOver, changes, renewals, Stream.of(LIE)).flatMap(Function.identity());
    }

    private static Stream<Bytes> configurationIn(Request change) {
        try {
            return Stream.of(SignedChange.decode(change.operation()).configuration());
        } catch (IllegalArgumentException e) {
            return Stream.empty(); // A faulty client sent it.
        }
    }

    private Stream<Bytes> renewalFor(Rejoin rejoin) {
        try {
            return Stream.of(Renewal.of(parts.config)
                    .with(rejoin.replica(), rejoin.nonce(), rejoin.usig())
                    .encode());
        } catch (IllegalArgumentException e) {
            return Stream.empty(); // Its USIG is unreadable.
        }
    }

    private int part(int plain) {
        return parts.usually(plain, "for another part", List.of(plain + 1, Integer.MAX_VALUE));
    }

    /** Answers a known FETCH-STATE, first one that nobody has answered, with a known part or with something else. */
    private StatePart statePart() {
        List<StatePart> answers =
                parts.said(MessageType.STATE_PART, StatePart.class).toList();
        FetchState asked = choices.pick(parts.said(MessageType.FETCH_STATE, FetchState.class)
                .sorted(Comparator.comparing(fetch -> answers.stream().anyMatch(known -> known.part() == fetch.part())))
                .toList());
        List<Bytes> contents = new ArrayList<>();
        for (StatePart known : answers) {
            contents.add(known.part() == asked.part() ? 0 : contents.size(), known.content());
        }
        contents.addAll(List.of(Bytes.EMPTY, LIE));
        byte[] content = choices.pick(contents.stream().distinct().toList()).toArray();
        if (content.length > 0 && choices.departs("with a changed byte")) {
            content[choices.pick(List.of(0, content.length / 2, content.length - 1))] ^= 1;
        }
        return new StatePart(
                parts.sender(), asked.sequenceNumber(), part(asked.part()), Bytes.wrap(content), nodes(asked.nodes()));
    }

    /** {@code plain}, or as a departure the nodes of another known request, in either order, or only the first of them. */
    private List<NodeId> nodes(List<NodeId> plain) {
        List<List<NodeId>> others = parts.said(MessageType.FETCH_STATE, FetchState.class)
                .map(FetchState::nodes)
                .filter(nodes -> !nodes.isEmpty())
                .flatMap(nodes -> Stream.of(nodes, nodes.reversed(), nodes.subList(0, 1), List.<NodeId>of()))
                .filter(nodes -> !nodes.equals(plain))
                .distinct()
                .toList();
        return parts.usually(plain, "for other nodes", others);
    }

    // --- to clients

    private Reply reply() {
        RequestId request = choices.pick(proposals.requests()).message().id();
        Stream<Answer> given = parts.said(MessageType.REPLY, Reply.class)
                .filter(reply -> reply.request().equals(request))
                .map(Reply::answer);
        return new Reply(parts.sender(), parts.view(), request, answer(given));
    }

    private ReadReply readReply() {
        RequestId read = choices.pick(parts.said(MessageType.READ, Read.class)
                .map(Read::id)
                .distinct()
                .toList());
        List<ReadReply> given = parts.said(MessageType.READ_REPLY, ReadReply.class)
                .filter(reply -> reply.read().equals(read))
                .toList();
        SequenceNumber stamp =
                choices.pick(Stream.concat(given.stream().map(ReadReply::stamp), Stream.of(parts.position()))
                        .distinct()
                        .toList());
        return new ReadReply(parts.sender(), read, stamp, answer(given.stream().map(ReadReply::answer)));
    }

    /** Answers a known request with key changes, with a refusal, or with something else. */
    private ProofReply proofReply() {
        RequestId request = choices.pick(proposals.requests()).message().id();
        Stream<Result> given =
                parts.said(MessageType.PROOF_REPLY, ProofReply.class).map(ProofReply::result);
        Result result = choices.pick(Stream.concat(given, Stream.of(Result.ok(LIE), Result.refused(LIE)))
                .distinct()
                .toList());
        return new ProofReply(parts.sender(), request, result);
    }

    /** Claims that a range has not changed up to some position. */
    private WatchReply watchReply() {
        RequestId watch = choices.pick(proposals.requests()).message().id();
        SequenceNumber at = parts.position();
        return new WatchReply(parts.sender(), watch, new WatchReply.Report(SequenceNumber.ZERO, List.of(), at, at));
    }

    /** What another replica has answered, or something that none has. */
    private Answer answer(Stream<Answer> given) {
        Answer answer = choices.pick(Stream.concat(given, Stream.of(Answer.whole(Result.ok(LIE))))
                .distinct()
                .toList());
        if (choices.departs("with only the digest of its result")) {
            return answer.digestOnly();
        }
        return choices.departs("with an error") ? Answer.whole(Result.error(Result.Outcome.SESSION_EVICTED)) : answer;
    }
}
