package dev.quorate.core.pbft;

import static dev.quorate.core.Unsigned.OTHER;
import static dev.quorate.core.Unsigned.ROOT;
import static dev.quorate.core.Unsigned.certificate;
import static dev.quorate.core.Unsigned.checkpoint;
import static dev.quorate.core.Unsigned.handover;
import static dev.quorate.core.Unsigned.quoted;
import static dev.quorate.core.pbft.Steps.prePrepare;
import static dev.quorate.core.pbft.Steps.prepare;
import static dev.quorate.core.pbft.Steps.seq;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.NewView;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.PreparedCertificate;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.message.ViewChange;
import dev.quorate.core.wire.Batches;
import dev.quorate.crypto.Bytes;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * The rules by themselves, without the encoding, which cannot express some of these faults. {@link NewViewRulesTest} has
 * those that go over the wire.
 */
class PbftRulesTest {
    private static final ReplicaId ONE = new ReplicaId(1);
    private static final View NEXT = new View(1);
    private static final Batch BATCH = Batches.nullBatch();

    private final PbftRules rules = new PbftRules(ConfigAndKeys.pbft(4).config());

    @Test
    void g5AStableProvesACheckpoint() {
        assertThat(rules.violation(new Stable(ONE, certificate(3, id -> checkpoint(id, 64)))))
                .isEmpty();
        assertBad(new Stable(ONE, certificate(2, id -> checkpoint(id, 64))));
        assertBad(new Stable(ONE, StableCertificate.INITIAL));
    }

    @Test
    void aHandoverNeedsAQuorum() {
        assertThat(rules.violation(handover(3))).isEmpty();
        assertBad(handover(2));
    }

    @Test
    void nothingOfMinBftIsPermitted() {
        Bytes nonce = ROOT.toBytes();

        assertThat(List.of(withStreams(1), new Rejoin(ONE, 1, 0, nonce, nonce), new MinViewChange(ONE, NEXT)))
                .allSatisfy(message -> assertThat(rules.violation(message)).contains(RejectionReason.NOT_PERMITTED));
        assertBad(new Stable(ONE, certificate(3, PbftRulesTest::withStreams)));
    }

    @Test
    void onlyARejoinIsOrdered() {
        assertThat(Arrays.stream(MessageType.values()).filter(rules::orders)).containsExactly(MessageType.REJOIN);
    }

    @Test
    void nobodyLeavesForTheFirstView() {
        assertBad(new ViewChange(ONE, View.ZERO, StableCertificate.INITIAL, List.of()));
    }

    @Test
    void b3EachPrepareOfACertificateIsForItsProposal() {
        assertThat(rules.violation(viewChange(1, prepare(2, 0, 1, BATCH)))).isEmpty();
        assertBad(viewChange(1, prepare(2, 4, 1, BATCH)));
        assertBad(viewChange(1, prepare(2, 0, 2, BATCH)));
        assertBad(viewChange(1, new Prepare(new ReplicaId(2), View.ZERO, seq(1), OTHER)));
    }

    @Test
    void v4EachViewChangeOfANewViewIsValid() {
        assertBad(newView(prepare(1, 0, 1, BATCH), prePrepare(1, 1, BATCH)));
    }

    @Test
    void v5EachProposalOfANewViewIsOfItsPrimaryItsViewAndItsPosition() {
        Prepare second = prepare(2, 0, 1, BATCH);
        PrePrepare ofBackup = new PrePrepare(new ReplicaId(2), NEXT, seq(1), BATCH.digest(), Optional.empty());

        assertThat(rules.violation(newView(second, prePrepare(1, 1, BATCH)))).isEmpty();
        assertThat(List.of(ofBackup, prePrepare(5, 1, BATCH), prePrepare(1, 2, BATCH)))
                .allSatisfy(proposal ->
                        assertThat(rules.violation(newView(second, proposal))).contains(RejectionReason.WRONG_OUTCOME));
    }

    private static Checkpoint withStreams(int replica) {
        return new Checkpoint(new ReplicaId(replica), seq(64), ROOT, List.of(StreamPosition.FIRST));
    }

    /** With a certificate for position 1, whose second PREPARE is this one. */
    private static ViewChange viewChange(int replica, Prepare second) {
        PreparedCertificate prepared = new PreparedCertificate(
                quoted(prePrepare(0, 1, BATCH)), List.of(quoted(prepare(1, 0, 1, BATCH)), quoted(second)));
        return new ViewChange(new ReplicaId(replica), NEXT, StableCertificate.INITIAL, List.of(prepared));
    }

    private static NewView newView(Prepare second, PrePrepare proposal) {
        return new NewView(
                ONE,
                NEXT,
                IntStream.range(0, 3)
                        .mapToObj(id -> quoted(viewChange(id, second)))
                        .toList(),
                List.of(quoted(proposal)));
    }

    private void assertBad(Message message) {
        assertThat(rules.violation(message)).contains(RejectionReason.BAD_CERTIFICATE);
    }
}
