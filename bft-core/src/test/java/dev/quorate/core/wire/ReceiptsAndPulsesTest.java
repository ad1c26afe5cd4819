package dev.quorate.core.wire;

import static dev.quorate.core.wire.WireFixture.CLUSTER;
import static dev.quorate.core.wire.WireFixture.DIGEST;
import static dev.quorate.core.wire.WireFixture.MAX_RESULT;
import static dev.quorate.core.wire.WireFixture.REQUEST_ID;
import static dev.quorate.core.wire.WireFixture.accepted;
import static dev.quorate.core.wire.WireFixture.proposal;
import static dev.quorate.core.wire.WireFixture.rejected;
import static dev.quorate.core.wire.WireFixture.replica;
import static dev.quorate.core.wire.WireFixture.seal;
import static dev.quorate.core.wire.WireFixture.senderOf;
import static dev.quorate.core.wire.WireFixture.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.ProposedValues;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Statement;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What validation accepts of the requests, replies and batches that level 4 adds. */
class ReceiptsAndPulsesTest {
    private final Request forReceipt = new Request(REQUEST_ID, text("operation"), Request.Kind.RECEIPT);

    private static Validation validated(Message message) {
        ConfigAndKeys cluster = CLUSTER;
        Sealer sealer = message instanceof ReplicaMessage said
                ? cluster.replicaSealer(said.replica().value())
                : cluster.clientSealer(REQUEST_ID.client().value());
        return WireFixture.validator(cluster.config())
                .validate(sealer.seal(message).frame(), senderOf(message));
    }

    private static Reply signedReply(int bytes) {
        Answer answer = Answer.whole(new Result(Result.Outcome.STATED, Bytes.wrap(new byte[bytes])));
        return new Reply(
                replica(1),
                View.ZERO,
                REQUEST_ID,
                answer,
                CLUSTER.replicaSealer(1).signStatement(answer.digest()));
    }

    private static PrePrepare proposalOf(List<Bytes> frames, ProposedValues values) {
        Bytes encoded = MessageCodec.encodeBatch(frames, values);
        return proposal(
                0, 0, 1, new Batch(Optional.empty(), List.of(), values, encoded, MessageCodec.batchDigest(encoded)));
    }

    @Test
    void aRequestForAReceiptIsValid() {
        assertThat(accepted(validated(forReceipt))).isEqualTo(forReceipt);
    }

    @Test
    void aSealedProposalKeepsTheOperationOfARequestForAReceipt() {
        PrePrepare sealed =
                seal(proposal(0, 0, 1, WireFixture.batch(seal(forReceipt)))).message();

        assertThat(sealed.batch().orElseThrow().requests()).containsExactly(forReceipt);
    }

    @Test
    void aSignedReplyHasRoomForTheStatementOfTheLargestResult() {
        int most = MAX_RESULT + Statement.MAX_EXTRA_BYTES;
        Reply largest = signedReply(most);

        assertThat(accepted(validated(largest))).isEqualTo(largest);
        assertThat(rejected(validated(signedReply(most + 1)))).isEqualTo(RejectionReason.OVERSIZE);
    }

    @Test
    void aPulseIsValid() {
        PrePrepare pulse = proposal(0, 0, 1, Batches.pulse(new SequenceNumber(1), 5, Bytes.EMPTY));

        assertThat(accepted(validated(pulse))).isEqualTo(pulse);
    }

    @Test
    void aBatchMayShortenTheTurnOfTimersFromLevel9() {
        PrePrepare pulse = proposal(0, 0, 1, Batches.pulse(new SequenceNumber(1), 5, Bytes.EMPTY, 3));
        ConfigAndKeys old = CLUSTER.atLevel(8);

        assertThat(((PrePrepare) accepted(validated(pulse)))
                        .batch()
                        .orElseThrow()
                        .values()
                        .timerTurn())
                .isEqualTo(3);
        assertThat(rejected(WireFixture.validator(old.config())
                        .validate(old.replicaSealer(0).seal(pulse).frame(), senderOf(pulse))))
                .isEqualTo(RejectionReason.MALFORMED);
        assertThat(rejected(validated(proposalOf(List.of(), new ProposedValues(5, DIGEST.toBytes(), Bytes.EMPTY, -1)))))
                .isEqualTo(RejectionReason.MALFORMED);
    }

    @Test
    void aPulseHasNoPrediction() {
        PrePrepare predicting = proposalOf(List.of(), new ProposedValues(5, DIGEST.toBytes(), text("p")));

        assertThat(rejected(validated(predicting))).isEqualTo(RejectionReason.MALFORMED);
    }

    @Test
    void requestsStillNeedValuesAtLevel4() {
        PrePrepare bare = proposalOf(List.of(seal(forReceipt).frame()), ProposedValues.NONE);

        assertThat(rejected(validated(bare))).isEqualTo(RejectionReason.MALFORMED);
    }
}
