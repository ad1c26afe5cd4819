package dev.quorate.core.client.order;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.InvalidProofException;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.TestOperations;
import dev.quorate.core.View;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.client.ClientSteps;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.FetchProof;
import dev.quorate.core.message.Origin;
import dev.quorate.core.message.ProofReply;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Statement;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.core.wire.Sealer;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which replies make a receipt. */
class PendingReceiptsTest {
    private static final Bytes CALL = ClientSteps.bytes("call");
    private static final RequestId ID = new RequestId(ClientSteps.SELF, ClientSteps.SESSION, 1);
    private static final ClientEvent INVOKE = new ClientEvent.Invoke(1, CALL, Request.Kind.RECEIPT);
    private static final Result STATED = new Statement(
                    Origin.of(TestOperations.of(ID.client(), new SequenceNumber(5), CALL)),
                    ID.client(),
                    Digest.sha256(CALL),
                    Result.ok(CALL))
            .toResult();

    private final ClientSteps steps = ClientSteps.ofFourReplicas().on(INVOKE).whatever();

    private Sealer replica(int id) {
        return steps.cluster().in(steps.client().config()).replicaSealer(id);
    }

    private Bytes signatureOf(int id) {
        return replica(id).signStatement(Answer.whole(STATED).digest());
    }

    private List<ClientEffect> replies(int id, Answer answer, Bytes signature) {
        return steps.on(new ClientEvent.ReplyReceived(
                        replica(id).seal(new Reply(new ReplicaId(id), View.ZERO, ID, answer, signature))))
                .take();
    }

    private List<ClientEffect> signs(int id) {
        return replies(id, Answer.whole(STATED), signatureOf(id));
    }

    private List<ClientEffect> offers(int id) {
        ProofReply offer = new ProofReply(
                new ReplicaId(id),
                FetchProof.ofKeyChanges(ID.client(), ID.session()).id(),
                Result.ok(CALL));
        return steps.on(new ClientEvent.ProofReplyReceived(replica(id).seal(offer)))
                .take();
    }

    private List<Integer> signersIn(List<ClientEffect> effects) throws InvalidProofException {
        for (ClientEffect effect : effects) {
            if (effect instanceof ClientEffect.Receipted done) {
                return Receipt.decode(done.receipt().encode())
                        .check(steps.client().config())
                        .signers();
            }
        }
        return List.of();
    }

    @Test
    void aTrueResultCountsOnlyWithItsReplicasSignature() throws Exception {
        signs(0);
        signs(3);
        assertThat(replies(1, Answer.whole(STATED), signatureOf(0))).isEmpty();
        assertThat(steps.liars()).containsExactly(new ReplicaId(1));
        assertThat(replies(1, Answer.whole(STATED), Bytes.EMPTY)).isEmpty();
        assertThat(replies(1, Answer.byDigest(STATED), Bytes.EMPTY)).isEmpty();
        assertThat(signersIn(replies(2, Answer.byDigest(STATED), signatureOf(2))))
                .containsExactly(0, 2, 3);
    }

    @Test
    void aLaterEpochSignsAnewAndItsRepliesWaitForTheChangesOfKeys() throws Exception {
        signs(0);
        steps.epochBegins().whatever();
        assertThat(ClientSteps.messagesIn(signs(1), FetchProof.class)).isNotEmpty();
        assertThat(signersIn(signs(2))).isEmpty();
        assertThat(ClientSteps.messagesIn(signs(2), FetchProof.class))
                .as("the question may have been lost")
                .hasSize(1);
        assertThat(signersIn(offers(1))).isEmpty();
        assertThat(signersIn(offers(2))).isEmpty();
        signs(3);
        assertThat(signersIn(offers(3))).containsExactly(1, 2, 3);
    }

    private static List<FetchProof> questionsOf(ClientSteps step) {
        return ClientSteps.messagesIn(step.take(), FetchProof.class);
    }

    @Test
    void allReplicasAreAskedForTheChangesOfKeysAheadOfAnEpochsFirstCall() {
        steps.epochBegins().whatever();

        assertThat(questionsOf(steps.on(new ClientEvent.Invoke(2, CALL, Request.Kind.RECEIPT))))
                .hasSize(4);
        assertThat(questionsOf(steps.on(new ClientEvent.Invoke(3, CALL, Request.Kind.RECEIPT))))
                .isEmpty();
        assertThat(signs(1)).isEmpty();
    }

    @Test
    void onlyAnUnansweredQuestionIsRepeatedOnANewChannel() {
        steps.epochBegins().whatever();
        assertThat(questionsOf(steps.regains(1))).isEmpty();
        signs(1);
        assertThat(questionsOf(steps.regains(1))).hasSize(1);
        offers(1);
        assertThat(questionsOf(steps.regains(1))).isEmpty();
    }

    @Test
    void aFailureNeedsNoSignatures() {
        Result failed = Result.error(Result.Outcome.SERVICE_FAILED);
        replies(0, Answer.whole(failed), Bytes.EMPTY);
        replies(2, Answer.whole(failed), Bytes.EMPTY);

        assertThat(replies(1, Answer.whole(failed), Bytes.EMPTY)).contains(new ClientEffect.Complete(1, failed));
    }

    @Test
    void aReceiptLeavesOutSignaturesOfAnotherResultOrEpoch() {
        signs(3);
        steps.epochBegins().whatever();
        Answer other = Answer.byDigest(Result.ok(CALL));
        replies(3, other, replica(3).signStatement(other.digest()));
        signs(0);
        signs(1);
        signs(2);
        offers(0);
        offers(1);

        assertThat(offers(2))
                .last()
                .isInstanceOfSatisfying(
                        ClientEffect.Receipted.class,
                        done -> assertThat(done.receipt().signatures()).hasSize(3));
    }
}
