package dev.quorate.core.client.read;

import static dev.quorate.core.client.ClientSteps.SELF;
import static dev.quorate.core.client.ClientSteps.SESSION;
import static dev.quorate.core.proof.Prover.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvocationException;
import dev.quorate.core.ProofQuery;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.client.ClientSteps;
import dev.quorate.core.client.ClientTimer;
import dev.quorate.core.message.FetchProof;
import dev.quorate.core.message.ProofReply;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.proof.Prover;
import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** How a client gets a proof. Replicas 1 and 3 answer its request for a checkpoint, so it asks in the order 1, 3, 0, 2. */
class PendingProofsTest {
    private static final ProofQuery QUERY = ProofQuery.key(text("key-001"));
    private static final RequestId ID = new RequestId(SELF, SESSION, 1);
    private static final ClientTimer TIMER = new ClientTimer(ClientTimer.Kind.PROOF, 1);
    private static final Result NO = Result.refused(text("no"));

    private final ClientSteps client = ClientSteps.ofFourReplicas();
    private final Prover prover = new Prover(client.cluster(), Prover.numbered(3));
    private final ClusterConfig founding = prover.config();

    private List<ClientEffect> begin(long checkpoint, Optional<ClusterConfig> checker) {
        client.on(new ClientEvent.Prove(5, QUERY, checker)).whatever();
        Result result =
                Result.ok(Bytes.wrap(ByteBuffer.allocate(8).putLong(checkpoint).array()));
        return client.repliesTo(1, 0, ID, result).repliesTo(3, 0, ID, result).take();
    }

    private List<ClientEffect> begin() {
        return begin(64, Optional.empty());
    }

    private List<ClientEffect> answers(int replica, Result result) {
        ProofReply reply = new ProofReply(new ReplicaId(replica), ID, result);
        return client.on(new ClientEvent.ProofReplyReceived(
                        client.cluster().replicaSealer(replica).seal(reply)))
                .take();
    }

    /** The timer fires, and probes have shown that no answer is in transit. */
    private List<ClientEffect> timerFires() {
        List<ClientEffect> effects =
                client.waits(100).on(new ClientEvent.TimerFired(TIMER)).take();
        client.probed().forEach(client::answersProbe);
        boolean waitsForProbes = effects.equals(List.of(new ClientEffect.StartTimer(TIMER, Duration.ofMillis(10))));
        return waitsForProbes ? client.on(new ClientEvent.TimerFired(TIMER)).take() : effects;
    }

    @Test
    void atMostTwoAnswersAreInTransit() {
        begin();
        assertThat(asked(client.on(new ClientEvent.TimerFired(TIMER)).take())).containsExactly(3);
        assertThat(client.probed()).isEmpty();
        assertThat(asked(client.waits(900).on(new ClientEvent.TimerFired(TIMER)).take()))
                .isEmpty();
        assertThat(asked(client.answersProbe(3)
                        .on(new ClientEvent.TimerFired(TIMER))
                        .take()))
                .containsExactly(0);
    }

    private Result proof() {
        return Result.ok(prover.prove(QUERY));
    }

    private static List<Integer> asked(List<ClientEffect> effects) {
        assertThat(effects).noneMatch(ClientEffect.Complete.class::isInstance);
        return effects.stream()
                .filter(ClientEffect.Send.class::isInstance)
                .map(effect -> ((ClientEffect.Send) effect).to().value())
                .toList();
    }

    private static List<ClientEffect> completion(Result result) {
        return List.of(
                new ClientEffect.StopTimer(TIMER),
                new ClientEffect.StopTimer(new ClientTimer(ClientTimer.Kind.DEADLINE, 1)),
                new ClientEffect.Complete(5, result));
    }

    private List<ClientEffect> epochBegins() {
        ClusterConfig next = prover.config();
        return client.on(new ClientEvent.EpochBegan(
                        next, client.cluster().in(next).clientSealer(2)))
                .take();
    }

    @Test
    void ordersARequestForACheckpointAfterItsEarlierOperations() {
        client.invokes(4, "write").whatever();

        Request second = new Request(
                new RequestId(SELF, SESSION, 2), Bytes.EMPTY, Request.Kind.CHECKPOINT, 2, ClientSteps.DEADLINE);

        assertThat(client.on(new ClientEvent.Prove(5, QUERY, Optional.empty())).take())
                .anyMatch(effect -> effect instanceof ClientEffect.Send send
                        && send.message().message().equals(second));
    }

    /** Replicas hold their answers until the checkpoint, which may take seconds. Proofs are not among the kept results. */
    @Test
    void proofsThatWaitForTheirCheckpointDoNotHoldUpASmallCall() {
        ClientSteps busy = ClientSteps.withManyOutstanding();
        Result checkpoint =
                Result.ok(Bytes.wrap(ByteBuffer.allocate(8).putLong(64).array()));
        for (int number = 1; number <= 16; number++) {
            RequestId id = new RequestId(SELF, SESSION, number);
            busy.on(new ClientEvent.Prove(number, QUERY, Optional.empty())).whatever();
            busy.repliesTo(1, 0, id, checkpoint).repliesTo(3, 0, id, checkpoint).whatever();
        }

        assertThat(ClientSteps.messagesIn(busy.invokes(17, "small").take(), Request.class))
                .hasSize(1);
    }

    @Test
    void asksAReplicaThatIsUpAndReturnsItsProof() {
        FetchProof fetch = new FetchProof(ID, QUERY, new SequenceNumber(64), 0);

        assertThat(begin())
                .contains(new ClientEffect.Send(
                        new ReplicaId(1), client.cluster().clientSealer(2).seal(fetch)));
        assertThat(answers(1, proof())).isEqualTo(completion(proof()));
        assertThat(answers(1, proof())).isEmpty();
    }

    @Test
    void turnsToTheNextReplicaAfterAWrongProofAndNamesTheLiar() {
        begin();

        assertThat(asked(answers(1, Result.ok(text("no proof"))))).containsExactly(3);
        assertThat(asked(answers(3, Result.ok(prover.prove(ProofQuery.key(text("key-002")))))))
                .containsExactly(0);
        assertThat(asked(answers(0, Result.error(Result.Outcome.SERVICE_FAILED))))
                .containsExactly(2);
        assertThat(answers(2, proof())).isEqualTo(completion(proof()));
        assertThat(client.liars()).containsExactly(new ReplicaId(1), new ReplicaId(3));
    }

    @Test
    void refusesAValidProofThatIsTooOld() {
        begin(128, Optional.empty());

        assertThat(asked(answers(1, proof()))).containsExactly(3);
        assertThat(client.liars()).containsExactly(new ReplicaId(1));
    }

    @Test
    void cyclesThroughSilentReplicasAndStillAcceptsALateProof() {
        begin();
        List<Integer> asked = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            asked.addAll(asked(timerFires()));
        }

        assertThat(asked).containsExactly(3, 0, 2, 1, 3);
        assertThat(answers(0, proof())).isEqualTo(completion(proof()));
    }

    @Test
    void checksOnlyOneAnswerPerFetch() {
        begin();
        answers(1, NO);

        assertThat(answers(1, proof())).isEmpty();
        assertThat(answers(2, proof())).as("was not asked").isEmpty();
    }

    @Test
    void believesARefusalOfMoreThanFReplicasOnceAllWereAsked() {
        begin();
        answers(1, NO);
        assertThat(asked(answers(3, NO))).containsExactly(0);
        timerFires();

        assertThat(timerFires()).isEqualTo(completion(NO));
    }

    @Test
    void believesNoRefusalOfASingleReplica() {
        begin();
        answers(1, NO);
        answers(3, Result.refused(text("another reason")));
        timerFires();

        assertThat(asked(timerFires())).isEmpty();
        assertThat(asked(timerFires())).containsExactly(1);
    }

    @Test
    void skipsReplicasWithoutAChannelAndAsksThemWhenItIsBack() {
        begin();
        assertThat(asked(client.loses(3).take())).isEmpty();
        assertThat(asked(client.loses(1).take())).containsExactly(0);
        timerFires();
        assertThat(asked(timerFires())).isEmpty();

        assertThat(asked(client.regains(1).take())).containsExactly(1);
    }

    @Test
    void asksAgainInTheNextEpochAndVerifiesWithItsKeys() {
        begin();
        Result old = proof();
        prover.renew();

        assertThat(asked(epochBegins())).containsExactly(0);
        assertThat(asked(answers(0, old))).containsExactly(1);
        assertThat(answers(1, proof())).isEqualTo(completion(proof()));
    }

    /** The answer of a replica that has joined in the present epoch. */
    private Result withoutHandovers() {
        return Result.ok(new Prover(client.cluster().in(prover.config()), Prover.numbered(3)).prove(QUERY));
    }

    private void beginAfterAChange(Optional<ClusterConfig> checker) {
        prover.retune();
        epochBegins();
        begin(64, checker);
    }

    @Test
    void prefersAProofThatReachesBackToTheFirstConfiguration() {
        beginAfterAChange(Optional.empty());

        assertThat(asked(answers(1, withoutHandovers()))).containsExactly(3);
        assertThat(answers(3, proof())).isEqualTo(completion(proof()));
        assertThat(client.liars()).isEmpty();
    }

    /** A replica that was down during a rejoin starts with the rewritten file, and never gets that handover. */
    @Test
    void prefersAProofThatHasTheHandoverOfARenewal() {
        prover.renew();
        epochBegins();
        begin();

        assertThat(asked(answers(1, withoutHandovers()))).containsExactly(3);
        assertThat(answers(3, proof())).isEqualTo(completion(proof()));
    }

    @Test
    void aChangeDoesNotReachBackBeyondTheRenewalBeforeIt() {
        Prover late = new Prover(client.cluster().in(prover.renew().config()), Prover.numbered(3));
        beginAfterAChange(Optional.empty());

        assertThat(asked(answers(1, Result.ok(late.retune().prove(QUERY))))).containsExactly(3);
        assertThat(answers(3, proof())).isEqualTo(completion(proof()));
    }

    @Test
    void acceptsAProofWithoutHandoversIfNoReplicaHasThem() {
        beginAfterAChange(Optional.empty());
        List.of(1, 3, 0).forEach(replica -> answers(replica, withoutHandovers()));

        assertThat(answers(2, NO)).isEqualTo(completion(withoutHandovers()));
    }

    @Test
    void doesNotSettleForTheOnlyAnswerOfARound() {
        beginAfterAChange(Optional.empty());
        answers(1, withoutHandovers());
        for (int late = 0; late < 3; late++) {
            asked(timerFires());
        }

        assertThat(answers(3, proof())).isEqualTo(completion(proof()));
    }

    @Test
    void aReplicaThatIsNotConnectedHasNotAnswered() {
        beginAfterAChange(Optional.empty());
        List.of(0, 2, 3).forEach(replica -> client.loses(replica).whatever());

        assertThat(asked(answers(1, withoutHandovers()))).isEmpty();

        assertThat(asked(client.regains(3).take())).containsExactly(3);
        assertThat(answers(3, proof())).isEqualTo(completion(proof()));
    }

    /** Two replicas need longer than their turns in each round. */
    @Test
    void lateAnswersOfAnEarlierRoundCount() {
        beginAfterAChange(Optional.empty());
        List.of(1, 3).forEach(replica -> answers(replica, withoutHandovers()));
        timerFires();
        timerFires();
        List.of(0, 2).forEach(replica -> answers(replica, withoutHandovers()));

        assertThat(asked(timerFires())).containsExactly(1);
        List.of(1, 3).forEach(replica -> answers(replica, withoutHandovers()));
        timerFires();

        assertThat(timerFires()).isEqualTo(completion(withoutHandovers()));
    }

    @Test
    void returnsNoProofThatTheNamedCheckerWouldRefuse() {
        beginAfterAChange(Optional.of(founding));
        List.of(1, 3, 0).forEach(replica -> answers(replica, withoutHandovers()));

        assertThat(answers(2, withoutHandovers()))
                .isEqualTo(
                        completion(Result.refused(text("the proof is of epoch 1, but has no handovers that lead there"
                                + " from epoch 0: check it with a later configuration"))));
    }

    @Test
    void needsNoHandoversForACheckerOfThePresentEpoch() {
        prover.retune();
        epochBegins();
        FetchProof fetch = new FetchProof(ID, QUERY, new SequenceNumber(64), 1);

        assertThat(begin(64, Optional.of(prover.config())))
                .anyMatch(effect -> effect instanceof ClientEffect.Send send
                        && send.message().message().equals(fetch));
        assertThat(answers(1, withoutHandovers())).isEqualTo(completion(withoutHandovers()));
    }

    @Test
    void failsOnceAtItsDeadlineInEveryPhase() {
        begin();
        client.on(new ClientEvent.Prove(6, QUERY, Optional.empty())).whatever();

        assertThat(client.timerFires(-1).take())
                .containsExactly(
                        new ClientEffect.StopTimer(TIMER),
                        new ClientEffect.Fail(5, InvocationException.Reason.TIMEOUT));
        client.timerFires(-2).fails(6, InvocationException.Reason.TIMEOUT).nothingElse();
        assertThat(answers(1, proof())).isEmpty();
        client.replies(0, 2, "12345678").replies(1, 2, "12345678").nothingElse();
    }

    @Test
    void failsIfItsCheckpointRequestFails() {
        Result refused = Result.refusedByDecision(100);
        client.on(new ClientEvent.Prove(5, QUERY, Optional.empty())).whatever();

        assertThat(client.repliesTo(0, 0, ID, refused)
                        .repliesTo(1, 0, ID, refused)
                        .take())
                .contains(new ClientEffect.Complete(5, refused));
    }

    @Test
    void isOrderedAgainIfItsResultIsForgotten() {
        Result forgotten = Result.error(Result.Outcome.NUMBER_TOO_OLD);
        client.on(new ClientEvent.Prove(5, QUERY, Optional.empty())).whatever();

        assertThat(ClientSteps.messagesIn(
                        client.repliesTo(0, 0, ID, forgotten)
                                .repliesTo(1, 0, ID, forgotten)
                                .take(),
                        Request.class))
                .containsExactly(new Request(
                        new RequestId(ID.client(), ID.session(), 2),
                        Bytes.EMPTY,
                        Request.Kind.CHECKPOINT,
                        1,
                        ClientSteps.DEADLINE));
    }

    @Test
    void hasAtMostAsManyProofsOpenAsRequests() {
        begin();
        client.on(new ClientEvent.Prove(6, QUERY, Optional.empty())).whatever();

        client.on(new ClientEvent.Prove(7, QUERY, Optional.empty()))
                .fails(7, InvocationException.Reason.OVERLOADED)
                .nothingElse();
    }
}
