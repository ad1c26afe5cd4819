package dev.quorate.core.wire;

import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.MapChanges;
import dev.quorate.core.MapStatistics;
import dev.quorate.core.ProofQuery;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SupportedVersions;
import dev.quorate.core.View;
import dev.quorate.core.map.NodeId;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.AnswerPart;
import dev.quorate.core.message.BackupPart;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.BatchBody;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.Committed;
import dev.quorate.core.message.Complaint;
import dev.quorate.core.message.CrossCheck;
import dev.quorate.core.message.FetchAnswer;
import dev.quorate.core.message.FetchBackup;
import dev.quorate.core.message.FetchBatch;
import dev.quorate.core.message.FetchCommitted;
import dev.quorate.core.message.FetchProof;
import dev.quorate.core.message.FetchState;
import dev.quorate.core.message.HeldAnswer;
import dev.quorate.core.message.Inspect;
import dev.quorate.core.message.Inspection;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.MinStarts;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.ProofReply;
import dev.quorate.core.message.Read;
import dev.quorate.core.message.ReadReply;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.ReqCheckpoint;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Results;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StatePart;
import dev.quorate.core.message.Status;
import dev.quorate.core.message.Stripe;
import dev.quorate.core.message.Watch;
import dev.quorate.core.message.WatchReply;
import dev.quorate.core.storage.Durability;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.List;
import java.util.Optional;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;

/** Every message that a member of the cluster of {@link WireFixture} can send. */
final class WireGenerators {
    private static final int N = WireFixture.CONFIG.n();
    private static final List<Durability> DURABILITIES = List.of(Durability.MEMORY, Durability.ASYNC, Durability.SYNC);

    private WireGenerators() {}

    static Arbitrary<Message> messages() {
        return Arbitraries.of(MessageType.class).flatMap(type -> of(type).map(Message.class::cast));
    }

    /** Those of one type. What quotes others is made of good signatures: a random one would be refused. */
    private static Arbitrary<? extends Message> of(MessageType type) {
        return switch (type) {
            case REQUEST -> requests();
            case REPLY -> replies();
            case PRE_PREPARE -> prePrepares();
            case PREPARE -> prepares();
            case COMMIT ->
                Combinators.combine(replicas(), views(), sequenceNumbers(), digests())
                        .as(Commit::new);
            case CHECKPOINT ->
                Combinators.combine(replicas(), sequenceNumbers(), digests()).as(Checkpoint::new);
            case STATUS ->
                Combinators.combine(
                                replicas(), views(), Arbitraries.of(true, false), sequenceNumbers(), sequenceNumbers())
                        .as(Status::new);
            case COMPLAINT ->
                Combinators.combine(
                                clients(),
                                Arbitraries.longs().between(0, 1L << 40),
                                Arbitraries.longs().between(0, 1L << 40),
                                Arbitraries.longs().between(0, 1L << 40),
                                Arbitraries.longs().between(0, 1L << 40))
                        .as(Complaint::new);
            case CROSS_CHECK ->
                Combinators.combine(
                                replicas(),
                                Arbitraries.integers().list().ofSize(4),
                                sequenceNumbers(),
                                Arbitraries.integers().list().ofMaxSize(8),
                                sequenceNumbers(),
                                Arbitraries.integers().list().ofMaxSize(8),
                                Arbitraries.integers().list().ofMaxSize(8),
                                Arbitraries.integers().between(0, 99).list().ofMaxSize(4))
                        .flatAs((replica, declarations, first, batches, differing, calls, writes, unheard) ->
                                Arbitraries.longs()
                                        .greaterOrEqual(0)
                                        .tuple2()
                                        .map(times -> new CrossCheck(
                                                replica,
                                                declarations,
                                                first,
                                                batches,
                                                differing,
                                                calls,
                                                writes,
                                                unheard,
                                                new CrossCheck.Clock(times.get1(), times.get2()))));
            case INSPECT ->
                Combinators.combine(clients(), Arbitraries.longs(), Arbitraries.of(true, false))
                        .as(Inspect::new);
            case INSPECTION -> inspections();
            case REQ_VIEW_CHANGE -> Combinators.combine(replicas(), views()).as(ReqViewChange::new);
            case VIEW_CHANGE ->
                Combinators.combine(replicas(), laterViews())
                        .as((replica, view) -> WireFixture.viewChange(replica.value(), view.number()));
            case NEW_VIEW ->
                laterViews()
                        .filter(view -> view.primary(N).value() < N - 1) // The last one has sent no VIEW-CHANGE.
                        .map(view -> WireFixture.newView(view.number()));
            case STABLE ->
                replicas()
                        .map(replica ->
                                new Stable(replica, WireFixture.viewChange(0, 5).stable()));
            case COMMITTED ->
                Combinators.combine(
                                replicas(), sequenceNumbers(), digests().list().ofMaxSize(20))
                        .as(Committed::new);
            case FETCH_COMMITTED ->
                Combinators.combine(replicas(), sequenceNumbers().filter(at -> at.value() < MessageCodec.MAX_NUMBER))
                        .as(FetchCommitted::new);
            case FETCH_BATCH ->
                Combinators.combine(replicas(), sequenceNumbers(), digests()).as(FetchBatch::new);
            case RESULTS ->
                Combinators.combine(replicas(), sequenceNumbers(), digests()).as(Results::new);
            case STRIPE -> stripes();
            case REQ_CHECKPOINT ->
                Combinators.combine(replicas(), sequenceNumbers()).as(ReqCheckpoint::new);
            case BATCH_BODY ->
                Combinators.combine(replicas(), sequenceNumbers(), batches()).as(BatchBody::new);
            case FETCH_STATE ->
                Combinators.combine(replicas(), sequenceNumbers(), parts()).as(FetchState::new);
            case STATE_PART ->
                Combinators.combine(replicas(), sequenceNumbers(), parts(), bytes(300))
                        .as(StatePart::new);
            case READ ->
                Combinators.combine(requestIds(), bytes(WireFixture.MAX_OPERATION))
                        .as(Read::new);
            case READ_REPLY ->
                Combinators.combine(replicas(), requestIds(), sequenceNumbers(), answers())
                        .as(ReadReply::new);
            case FETCH_PROOF ->
                Combinators.combine(
                                requestIds(),
                                queries(),
                                sequenceNumbers(),
                                Arbitraries.longs().between(0, Integer.MAX_VALUE))
                        .as(FetchProof::new);
            case WATCH ->
                Combinators.combine(
                                requestIds(),
                                Arbitraries.of(Watch.Kind.class),
                                queries().map(query -> new KeyRange(query.from(), query.to())),
                                sequenceNumbers())
                        .as(Watch::new);
            case WATCH_REPLY ->
                Combinators.combine(replicas(), requestIds(), watchAnswers()).as(WatchReply::new);
            case FETCH_ANSWER ->
                Combinators.combine(
                                heldAnswers(),
                                Arbitraries.integers().between(0, 300),
                                Arbitraries.integers().between(0, 300),
                                Arbitraries.integers().greaterOrEqual(0))
                        .as(FetchAnswer::new);
            case ANSWER_PART ->
                Combinators.combine(
                                replicas(),
                                heldAnswers(),
                                Arbitraries.integers().between(0, 300),
                                bytes(300))
                        .as(AnswerPart::new);
            case FETCH_BACKUP ->
                Combinators.combine(
                                requestIds(),
                                Arbitraries.of(FetchBackup.Kind.class),
                                sequenceNumbers(),
                                parts(),
                                Arbitraries.just(List.<NodeId>of()))
                        .as(FetchBackup::new);
            case BACKUP_PART ->
                Combinators.combine(
                                replicas(),
                                requestIds(),
                                Arbitraries.of(true, false),
                                bytes(300),
                                bytes(40).list().ofMaxSize(3))
                        .as(BackupPart::new);
            case PROOF_REPLY ->
                Combinators.combine(replicas(), requestIds(), results()).as(ProofReply::new);
            case REJOIN ->
                Combinators.combine(replicas(), Arbitraries.longs().between(1, 1L << 60), digests())
                        .as((replica, incarnation, nonce) -> new Rejoin(
                                replica, incarnation, incarnation / 2, Bytes.wrap(nonce.toArray()), Bytes.EMPTY));
            case HANDOVER -> bytes(300).map(WireFixture::handover);
            case MIN_PREPARE -> MinGenerators.prepares();
            case MIN_COMMIT -> MinGenerators.commits();
            case MIN_VIEW_CHANGE -> MinGenerators.viewChanges();
            case MIN_NEW_VIEW -> MinGenerators.newViews();
            case MIN_ACCEPT -> MinGenerators.accepts();
            case MIN_BEGIN -> MinGenerators.begins();
            case MIN_STARTS ->
                replicas()
                        .map(replica ->
                                new MinStarts(replica, WireFixture.starts().certificate()));
            case MIN_PAST -> MinGenerators.pasts();
            case MIN_STATUS -> MinGenerators.statuses();
            case FETCH_LOG -> MinGenerators.logFetches();
        };
    }

    static Arbitrary<Request> requests() {
        return Combinators.combine(requestIds(), bytes(WireFixture.MAX_OPERATION))
                .as(Request::new);
    }

    private static Arbitrary<ProofQuery> queries() {
        Arbitrary<Bytes> bounds = bytes(KeyRange.MAX_BOUND_BYTES);
        return Combinators.combine(bounds, bounds, Arbitraries.integers().greaterOrEqual(1))
                .as((from, to, limit) ->
                        new ProofQuery(from, Optional.of(to).filter(end -> end.compareTo(from) > 0), limit));
    }

    private static Arbitrary<Reply> replies() {
        return Combinators.combine(replicas(), views(), requestIds(), results()).as(Reply::new);
    }

    private static Arbitrary<Result> results() {
        Arbitrary<Result> ok = bytes(WireFixture.MAX_RESULT).map(Result::ok);
        Arbitrary<Result> refused = bytes(WireFixture.MAX_RESULT).map(Result::refused);
        Arbitrary<Result> errors = Arbitraries.of(Result.Outcome.class)
                .filter(outcome -> outcome != Result.Outcome.OK)
                .map(Result::error);
        return Arbitraries.oneOf(ok, refused, errors);
    }

    private static Arbitrary<Answer> answers() {
        return Arbitraries.oneOf(results().map(Answer::whole), results().map(Answer::byDigest));
    }

    static Arbitrary<Batch> batches() {
        return requests()
                .map(WireFixture::seal)
                .list()
                .ofMaxSize(WireFixture.MAX_BATCH_REQUESTS)
                .map(WireFixture::batch);
    }

    static Arbitrary<PrePrepare> prePrepares() {
        return Combinators.combine(views(), sequenceNumbers(), batches())
                .as((view, sequenceNumber, batch) ->
                        WireFixture.proposal(view.primary(N).value(), view.number(), sequenceNumber.value(), batch));
    }

    private static Arbitrary<Stripe> stripes() {
        return Combinators.combine(
                        views(),
                        sequenceNumbers(),
                        Arbitraries.integers().between(0, N - 2),
                        bytes(300).filter(data -> data.length() >= WireFixture.STRIPE_BYTES))
                .as((view, at, index, data) -> new Stripe(
                        view.primary(N), view, at, data.length() * Stripe.needed(WireFixture.STRIPING), index, data));
    }

    private static Arbitrary<Prepare> prepares() {
        return Combinators.combine(replicas(), views(), sequenceNumbers(), digests())
                .as(Prepare::new)
                .filter(prepare -> !prepare.view().primary(N).equals(prepare.replica()));
    }

    private static Arbitrary<Inspection> inspections() {
        Arbitrary<Integer> counts = Arbitraries.integers().greaterOrEqual(0);
        Arbitrary<long[]> numbers = Arbitraries.longs()
                .between(0, MessageCodec.MAX_NUMBER)
                .array(long[].class)
                .ofSize(4);
        return Combinators.combine(
                        replicas(),
                        Arbitraries.longs(),
                        numbers,
                        counts,
                        counts,
                        Arbitraries.longs().greaterOrEqual(0),
                        counts.map(ReplicaId::new).list().ofMaxSize(20),
                        replicas())
                .as((replica, nonce, at, pending, clients, rejected, connected, primary) -> new Inspection(
                        replica,
                        nonce,
                        new ReplicaStatus(
                                replica,
                                new View(at[0]),
                                primary,
                                new SequenceNumber(at[1]),
                                new SequenceNumber(at[2]),
                                new SequenceNumber(at[3]),
                                pending,
                                connected,
                                clients,
                                rejected,
                                at[1],
                                at[2] % 2 == 0
                                        ? Optional.empty()
                                        : Optional.of(new SequenceNumber(Math.min(at[3], MessageCodec.MAX_NUMBER - 1))),
                                at[0] % 4 == 3 ? Optional.empty() : Optional.of(DURABILITIES.get((int) (at[0] % 4))),
                                connected.subList(connected.size() / 2, connected.size()),
                                nonce % 2 == 0,
                                clients % 2 == 0
                                        ? Optional.empty()
                                        : Optional.of(new MapStatistics(
                                                at[0],
                                                at[1],
                                                at[2],
                                                at[3],
                                                pending,
                                                clients,
                                                at[0] / 2,
                                                at[1] / 2,
                                                pending % 2 == 0)),
                                at[2],
                                new SupportedVersions(1, Math.max(1, clients), pending / 2, pending),
                                ReplicaHealth.ofCode(at[3] % 14),
                                connected.subList(0, connected.size() / 2),
                                Optional.empty(),
                                ReplicaStatus.Details.NONE),
                        true));
    }

    private static Arbitrary<RequestId> requestIds() {
        Arbitrary<Long> positive = Arbitraries.longs().between(1, MessageCodec.MAX_NUMBER);
        return Combinators.combine(clients(), positive, positive).as(RequestId::new);
    }

    private static Arbitrary<ClientId> clients() {
        return Arbitraries.integers().between(0, 3).map(ClientId::new);
    }

    private static Arbitrary<Integer> parts() {
        return Arbitraries.integers().greaterOrEqual(0);
    }

    static Arbitrary<ReplicaId> replicas() {
        return Arbitraries.integers().between(0, N - 1).map(ReplicaId::new);
    }

    static Arbitrary<View> views() {
        return Arbitraries.longs().between(0, MessageCodec.MAX_NUMBER).map(View::new);
    }

    /** Views after that in which the fixture has something prepared. */
    private static Arbitrary<View> laterViews() {
        return Arbitraries.longs().between(5, MessageCodec.MAX_NUMBER).map(View::new);
    }

    static Arbitrary<SequenceNumber> sequenceNumbers() {
        return Arbitraries.longs().between(0, MessageCodec.MAX_NUMBER).map(SequenceNumber::new);
    }

    static Arbitrary<Digest> digests() {
        return Arbitraries.bytes().array(byte[].class).ofSize(Digest.LENGTH).map(Digest::of);
    }

    private static Arbitrary<Bytes> bytes(int max) {
        return Arbitraries.bytes().array(byte[].class).ofMaxSize(max).map(Bytes::copyOf);
    }

    private static Arbitrary<WatchReply.Content> watchAnswers() {
        SequenceNumber at = new SequenceNumber(7);
        Arbitrary<WatchReply.Content> reports = Combinators.combine(
                        bytes(20), bytes(20).optional(), sequenceNumbers())
                .as((key, value, executed) -> new WatchReply.Report(
                        SequenceNumber.ZERO, List.of(new MapChanges.Change(at, key, value)), at, executed));
        return Arbitraries.oneOf(
                reports, bytes(20).map(WatchReply.Refusal::new), Arbitraries.just(new WatchReply.Overloaded()));
    }

    private static Arbitrary<HeldAnswer> heldAnswers() {
        return Combinators.combine(
                        Arbitraries.of(MessageType.class).filter(MessageType::isAnswer),
                        requestIds(),
                        digests(),
                        Arbitraries.integers().greaterOrEqual(600))
                .as(HeldAnswer::new);
    }
}
