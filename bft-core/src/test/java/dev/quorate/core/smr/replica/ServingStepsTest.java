package dev.quorate.core.smr.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.KeyRange;
import dev.quorate.core.ProofQuery;
import dev.quorate.core.RecordingSigner;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.Unsigned;
import dev.quorate.core.View;
import dev.quorate.core.map.MapRoot;
import dev.quorate.core.map.SealedMap;
import dev.quorate.core.message.AnswerPart;
import dev.quorate.core.message.BackupPart;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.ClientMessage;
import dev.quorate.core.message.Credit;
import dev.quorate.core.message.FetchAnswer;
import dev.quorate.core.message.FetchBackup;
import dev.quorate.core.message.FetchProof;
import dev.quorate.core.message.FetchState;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.HeldAnswer;
import dev.quorate.core.message.Origin;
import dev.quorate.core.message.ProofReply;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.StatePart;
import dev.quorate.core.message.Statement;
import dev.quorate.core.message.Watch;
import dev.quorate.core.message.WatchReply;
import dev.quorate.core.proof.KeyChange;
import dev.quorate.core.proof.Prover;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Step;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.TimerId;
import dev.quorate.core.smr.execution.OrderedRequests;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.wire.Sealer;
import dev.quorate.crypto.Bytes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A replica passes requests for key changes, backups and states to their sources, with the events that those wait for. */
class ServingStepsTest extends TestParts {
    private static final RequestId CALL = new RequestId(new ClientId(0), 1, 1);
    private static final Bytes CONTENT = Bytes.wrap(new byte[] {1});

    private final MapRoot map = new SealedMap(Prover.numbered(3)).root();
    private final StateImage image = state("a").with(Optional.of(map));

    private Step on(Event event) {
        step();
        return new Step(bare.handle(event));
    }

    private Step ask(ClientMessage message) {
        return on(new Event.Received(keys.clientSealer(0).seal(message)));
    }

    private Step askForProof(RequestId id) {
        return ask(new FetchProof(id, ProofQuery.key(CONTENT), seq(4), 0));
    }

    private static List<ReplicaMessage> replies(Step step) {
        return step.of(Effect.SendToClient.class).stream()
                .<ReplicaMessage>map(send -> send.reply().message())
                .toList();
    }

    private Step write(long at) {
        parts.checkpoints.begin(seq(at), Bookkeeping.of(Bytes.EMPTY));
        return on(new Event.SnapshotTaken(seq(at), image));
    }

    private Step stabilize(long at) {
        StableCertificate proof = Unsigned.certificate(3, id -> new Checkpoint(id(id), seq(at), image.root(seq(at))));
        return on(new Event.Received(sealed(new Stable(id(0), proof))));
    }

    private Step pass(int intervals) {
        return step(() -> repeat(intervals, () -> bare.passInterval(false)));
    }

    private void recallHandover() {
        on(new Event.Recovered(new TreeMap<>(), List.of(), false, true)
                .with(new TreeMap<>(Map.of(0L, List.of(CONTENT))), Optional.empty()));
    }

    /** Orders a backup of checkpoint 8, in an epoch that gives the client the right. */
    private void orderBackup() {
        ClusterConfig first = keys.config();
        String next =
                ClusterChange.of(first).mayBackUp(CALL.client(), true).next().toYaml();
        use(
                keys.in(first.followedBy(Bytes.wrap(next.getBytes(StandardCharsets.UTF_8)), seq(4), Unsigned.ROOT)),
                new CommonParts());
        new OrderedRequests(parts.execution.checkpointRequests())
                .afterAnOperation(CALL, keys.config().fingerprint().toBytes(), seq(5));
        write(8);
        stabilize(8);
    }

    @Test
    void aRequestForEntriesIsRejected() {
        assertThat(askForProof(CALL).rejections()).containsExactly(RejectionReason.UNEXPECTED);
    }

    @Test
    void keyChangesAreOfferedAtOnceWithinTheBudgetOfAnInterval() {
        RequestId question = new RequestId(CALL.client(), 1, RequestId.QUESTION);
        ProofReply offer =
                new ProofReply(SELF, question, Result.ok(KeyChange.offer(keys.config(), Optional.empty(), List.of())));

        repeat(64, () -> assertThat(replies(askForProof(question))).containsExactly(offer));
        assertThat(askForProof(question).rejections()).containsExactly(RejectionReason.QUOTA_EXCEEDED);

        pass(1);
        assertThat(replies(askForProof(question))).containsExactly(offer);
    }

    @Test
    void aKeyChangeInTheStoreIsOfferedAfterARestart() {
        ClusterConfig next = ClusterChange.of(keys.config())
                .replicaKey(id(3), ConfigAndKeys.pbft(5).config().replica(id(4)).key())
                .next();
        StableCertificate end = Unsigned.certificate(3, id -> new Checkpoint(id(id), seq(4), Unsigned.ROOT));
        Bytes handover =
                sealed(new Handover(id(0), end, Prover.text(next.toYaml()))).frame();
        on(new Event.Recovered(new TreeMap<>(), List.of(), false, true)
                .with(
                        new TreeMap<>(Map.of(0L, List.of(handover))),
                        Optional.of(Prover.text(keys.config().toYaml()))));

        ProofReply reply = (ProofReply)
                replies(ask(FetchProof.ofKeyChanges(CALL.client(), 1))).get(0);

        assertThat(KeyChange.inOffer(reply.result().value()))
                .extracting(KeyChange::epoch)
                .containsExactly(1);
    }

    @Test
    void anOrderedBackupIsServedUntilItsClientStopsAsking() {
        orderBackup();
        recallHandover();
        FetchBackup head = new FetchBackup(CALL, FetchBackup.Kind.HEAD, seq(8), 0, List.of());
        FetchBackup nodes = new FetchBackup(CALL, FetchBackup.Kind.STATE, seq(8), 0, List.of(map.node()));

        assertThat(((BackupPart) replies(ask(head)).get(0)).handovers()).containsExactly(CONTENT);
        assertThat(ask(nodes).effects()).containsExactly(new Effect.ReadNodes(nodes));
        assertThat(replies(on(new Event.NodesRead(nodes, CONTENT))))
                .containsExactly(new BackupPart(SELF, CALL, CONTENT));

        repeat(102, parts.queries::onTick);
        assertThat(replies(ask(head))).containsExactly(new BackupPart(SELF, CALL, Bytes.EMPTY));
    }

    @Test
    void aDamagedStateIsReportedAndNotBackedUp() {
        orderBackup();

        assertThat(on(new Event.StateDamaged("a test")).notices(Notice.StateDamaged.class))
                .containsExactly(new Notice.StateDamaged("a test"));

        assertThat(replies(ask(new FetchBackup(CALL, FetchBackup.Kind.STATE, seq(8), 0, List.of()))))
                .containsExactly(new BackupPart(SELF, CALL, Bytes.EMPTY));
    }

    @Test
    void t5APeerGetsNodesWithinTheBudgetOfAnInterval() {
        FetchState fetch = new FetchState(id(2), seq(4), 3, Collections.nCopies(FetchState.MAX_NODES, map.node()));
        Event asked = new Event.Received(sealed(fetch));
        for (int i = 0; i < 100 && on(asked).rejections().isEmpty(); i++) {
            assertThat(on(new Event.NodesRead(fetch, CONTENT)).sent(StatePart.class))
                    .containsExactly(new StatePart(SELF, seq(4), 3, CONTENT, fetch.nodes()));
        }
        assertThat(on(asked).rejections()).containsExactly(RejectionReason.QUOTA_EXCEEDED);

        pass(1);

        assertThat(on(asked).effects()).containsExactly(new Effect.ReadNodes(fetch));
    }

    @Test
    void olderMapsAreReleasedAtAStableCheckpoint() {
        write(4);

        assertThat(stabilize(4).effects()).contains(new Effect.ReleaseMaps(seq(4), List.of()));
    }

    @Test
    void onlyAStateWithAMapIsScrubbedOneStepAtATime() {
        assertThat(pass(10).of(Effect.Scrub.class)).isEmpty();

        parts.mapUpkeep.onInstalled(new Event.StateInstalled(seq(0), true));
        assertThat(pass(20).of(Effect.Scrub.class)).hasSize(1);

        on(new Event.Scrubbed(false));
        assertThat(pass(10).of(Effect.Scrub.class)).hasSize(1);
    }

    /** Fetches the stable state, which has no map, from replica 2. */
    private void repair(StateImage state) {
        pass(1);
        IntStream.rangeClosed(0, state.chunks().size())
                .forEach(part -> on(new Event.Received(sealed(new StatePart(id(2), seq(4), part, state.part(part))))));
        on(new Event.StateInstalled(seq(4), true));
    }

    @Test
    void scrubbingGoesOnAfterTheDamageThatItFoundIsRepaired() {
        parts.mapUpkeep.onInstalled(new Event.StateInstalled(seq(0), true));
        assertThat(pass(10).of(Effect.Scrub.class)).hasSize(1);
        stable(4, state("a").root(seq(4)));
        on(new Event.StateDamaged("a test"));

        repair(state("a"));

        assertThat(pass(10).of(Effect.Scrub.class)).hasSize(1);
    }

    @Test
    void anInstalledStateWakesTheWatches() {
        ask(new Watch(CALL, Watch.Kind.HOLD, KeyRange.key(CONTENT), seq(0)));
        on(new Event.ChangesRead(CALL.client(), List.of(new WatchReply.Report(seq(0), List.of(), seq(0), seq(0))), 0));
        parts.stateTransfer.recover(new TreeMap<>(Map.of(seq(4), image)));

        assertThat(on(new Event.StateInstalled(seq(4))).of(Effect.ReadChanges.class))
                .hasSize(1);
    }

    @Test
    void anAnswerBeyondItsSessionsCreditIsHeldForTheClientsTimeout() {
        ask(new Request(new RequestId(CALL.client(), 1, RequestId.QUESTION), new Credit(0).encode()));
        Reply large = new Reply(SELF, View.ZERO, CALL, Result.ok(Bytes.wrap(new byte[10_000])));
        Step sent = step(() -> parts.uploads.send(CALL, large));
        HeldAnswer held = sent.of(Effect.SendToClient.class)
                .get(0)
                .sent()
                .as(AnswerPart.class)
                .message()
                .answer();
        FetchAnswer fetch = new FetchAnswer(held, 0, held.bytes(), 0);

        assertThat(replies(ask(fetch)))
                .containsExactly(new AnswerPart(SELF, held, 0, sealed(large).frame()));

        pass(102);
        assertThat(replies(ask(fetch))).containsExactly(AnswerPart.withdrawal(SELF, held));
    }

    @Test
    void eachRoundSignsOneReceiptAndStartsAnotherRoundForTheNext() {
        Sealer external = new Sealer(keys.config(), 1, new RecordingSigner(keys.replica(1)), Optional.empty());
        bare = new BareReplica(keys.config(), SELF, external, new CommonParts(), view -> {});
        parts = bare.parts();
        for (int at = 1; at <= 2; at++) {
            Origin origin = new Origin(seq(at), 0, Instant.EPOCH, 0, Optional.empty());
            Statement statement = new Statement(origin, CALL.client(), Unsigned.ROOT, Result.ok(CONTENT));
            schedule(batch(at));
            on(new Event.Executed(seq(at), List.of(statement.toResult())));
        }

        Step first = on(new Event.Drained(0));
        Step second = on(new Event.Drained(0));

        assertThat(replies(first)).hasSize(1);
        assertThat(first.of(Effect.StartTimer.class))
                .containsExactly(new Effect.StartTimer(new TimerId(TimerId.Kind.RECEIPT, View.ZERO), Duration.ZERO));
        assertThat(replies(second)).hasSize(1);
        assertThat(second.of(Effect.StartTimer.class)).isEmpty();
    }
}
