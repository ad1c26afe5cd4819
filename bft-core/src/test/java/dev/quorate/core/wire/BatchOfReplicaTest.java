package dev.quorate.core.wire;

import static dev.quorate.core.wire.WireFixture.CLUSTER;
import static dev.quorate.core.wire.WireFixture.CONFIG;
import static dev.quorate.core.wire.WireFixture.MINBFT;
import static dev.quorate.core.wire.WireFixture.fromReplica;
import static dev.quorate.core.wire.WireFixture.replica;
import static dev.quorate.core.wire.WireFixture.request;
import static dev.quorate.core.wire.WireFixture.seal;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.TestUsigs;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.BatchBody;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinStarts;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.ProposedValues;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.minbft.MinBftRules;
import dev.quorate.crypto.Bytes;
import dev.quorate.usig.UniqueIdentifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A replica that rejoins, and a certificate that says where streams begin, are ordered like requests. */
class BatchOfReplicaTest {
    private static final Bytes NONCE = Bytes.wrap(new byte[Rejoin.NONCE_BYTES]);

    private final MessageValidator validator =
            new MessageValidator(MINBFT, new MinBftRules(MINBFT), TestUsigs.VERIFIER);

    private final Verified<Rejoin> rejoin = CLUSTER.replicaSealer(2)
            .seal(new Rejoin(
                    replica(2), 1, 0, NONCE, TestUsigs.of(2, 1).identity().encode()));
    private final UniqueIdentifier left = CLUSTER.replicaSealer(3)
            .seal(new MinViewChange(replica(3), new View(2)))
            .ui();

    /** @param view in which replica 3 is said to have been */
    private Verified<MinStarts> starts(int signers, long view) {
        StreamPosition position = new StreamPosition(9, Optional.of(new StreamPosition.Left(new View(view), left)));
        List<StreamPosition> streams = new ArrayList<>(Collections.nCopies(3, StreamPosition.FIRST));
        streams.add(position);
        List<Signed<Checkpoint>> checkpoints = new ArrayList<>();
        for (int i = 0; i < signers; i++) {
            checkpoints.add(WireFixture.signed(
                    i, new Checkpoint(replica(i), new SequenceNumber(256), WireFixture.DIGEST, streams)));
        }
        return CLUSTER.replicaSealer(0).seal(new MinStarts(replica(0), new StableCertificate(checkpoints)));
    }

    /** The first CHECKPOINT has the signature of the second. */
    private static Bytes forged(Verified<MinStarts> starts) {
        List<Signed<Checkpoint>> checkpoints =
                new ArrayList<>(starts.message().certificate().checkpoints());
        checkpoints.set(
                0, new Signed<>(checkpoints.get(0).message(), checkpoints.get(1).signature()));
        return seal(new MinStarts(replica(0), new StableCertificate(checkpoints)))
                .frame();
    }

    private Validation validate(Message message) {
        return validator.validate(seal(message).frame(), fromReplica(0));
    }

    private Batch accepted(Batch batch) {
        Validation validation = validate(WireFixture.minPrepare(batch));
        assertThat(validation).isInstanceOf(Validation.Accepted.class);
        Message received = ((Validation.Accepted) validation).message().message();
        return ((MinPrepare) received).batch().orElseThrow();
    }

    /** Whoever sends it, and whether it was asked for by its digest: no client vouches for it. */
    private void requireRejected(Bytes... frames) {
        Batch batch = WireFixture.batchOfFrames(frames);
        Batch withoutValues = new Batch(
                Optional.empty(),
                List.of(),
                ProposedValues.NONE,
                MessageCodec.encodeBatch(List.of(frames), ProposedValues.NONE),
                MessageCodec.batchDigest(MessageCodec.encodeBatch(List.of(frames), ProposedValues.NONE)));
        for (Batch one : List.of(batch, withoutValues)) {
            assertThat(validate(WireFixture.minPrepare(one))).isInstanceOf(Validation.Rejected.class);
            assertThat(validate(new BatchBody(replica(0), new SequenceNumber(9), one)))
                    .isInstanceOf(Validation.Rejected.class);
        }
    }

    @Test
    void aBatchHoldsARejoin() {
        Batch batch = accepted(Batches.of(rejoin));

        assertThat(batch.rejoin()).contains(rejoin.message());
        assertThat(batch.requests()).isEmpty();
    }

    @Test
    void aBatchHoldsACertificateOfAQuorumOrMore() {
        for (int signers : new int[] {3, 4}) {
            Verified<MinStarts> starts = starts(signers, 2);
            Batch batch = accepted(Batches.of(starts));

            assertThat(batch.ofReplica()).contains(starts.message());
            assertThat(batch.rejoin()).isEmpty();
        }
    }

    @Test
    @DisplayName("P2 what no replica has signed, or too few have, is no batch")
    void p2ForgedOnesAreRejected() {
        requireRejected(MessageCodec.encode(rejoin.envelope().with(Bytes.wrap(new byte[64]))));
        requireRejected(forged(starts(3, 2)));
        requireRejected(starts(2, 2).frame());
        requireRejected(starts(3, 4).frame()); // The UI is for a VIEW-CHANGE to view 2.
    }

    @Test
    @DisplayName("X3 it stands alone")
    void x3ItStandsAlone() {
        Bytes request = request(1, 1, "transfer 5 to Ada").frame();
        for (Bytes one : List.of(rejoin.frame(), starts(3, 2).frame())) {
            requireRejected(one, request);
            requireRejected(request, one);
            requireRejected(one, one);
        }
    }

    @Test
    void aMessageThatTheProtocolDoesNotOrderMakesAnEmptyBatchThatGetsNoVote() {
        Batch stable =
                Batches.of(seal(new Stable(replica(0), starts(3, 2).message().certificate())));

        Batch batch = accepted(stable);

        assertThat(batch.digest()).isEqualTo(stable.digest());
        assertThat(batch.ofReplica()).isEmpty();
        assertThat(batch.authentic()).isFalse();
        assertThat(accepted(Batches.of(rejoin)).authentic()).isTrue();
    }

    @Test
    void x3NoOtherMessageOfAReplicaMayStandInABatch() {
        Batch batch = Batches.of(seal(new MinViewChange(replica(0), new View(1))));

        assertThat(WireFixture.rejected(validate(WireFixture.minPrepare(batch))))
                .isEqualTo(RejectionReason.FORGED_REQUEST);
    }

    @Test
    void aRequestHasASpan() {
        Request request = new Request(new RequestId(new ClientId(1), 7, 2), Bytes.EMPTY, Request.Kind.OPERATION, 300);
        MessageValidator validator = WireFixture.validator(CONFIG);
        assertThat(WireFixture.accepted(validator.validate(seal(request).frame(), fromReplica(0))))
                .isEqualTo(request);
    }

    @Test
    void theMarkerIsABatch() {
        MessageValidator validator = WireFixture.validator(CONFIG);
        for (Batch batch : List.of(Batch.MARKER, Batches.nullBatch())) {
            BatchBody body = new BatchBody(replica(0), new SequenceNumber(9), batch);
            assertThat(WireFixture.accepted(validator.validate(seal(body).frame(), fromReplica(0))))
                    .isEqualTo(body);
        }
    }

    @Test
    void theUisThatACheckpointQuotesAreNotVerifiedInAProof() {
        Bytes stable = seal(new Stable(replica(0), starts(3, 4).message().certificate()))
                .frame();

        assertThat(validator.validate(stable, fromReplica(0))).isInstanceOf(Validation.Rejected.class);
        assertThat(MessageValidator.forProofs(MINBFT, new MinBftRules(MINBFT)).validate(stable, fromReplica(0)))
                .isInstanceOf(Validation.Accepted.class);
    }

    @Test
    void theUisThatTheLastCheckpointOfAnEpochQuotesAreNotVerified() {
        Checkpoint wrong =
                starts(3, 4).message().certificate().checkpoints().get(0).message();
        Checkpoint last = new Checkpoint(
                wrong.replica(),
                wrong.sequenceNumber(),
                WireFixture.DIGEST,
                wrong.streams(),
                Optional.of(WireFixture.DIGEST));
        MessageValidator withoutRules = WireFixture.validator(MINBFT).forOwnRecords(message -> Optional.empty());

        assertThat(withoutRules.validate(seal(wrong).frame(), fromReplica(0))).isInstanceOf(Validation.Rejected.class);
        assertThat(withoutRules.validate(seal(last).frame(), fromReplica(0))).isInstanceOf(Validation.Accepted.class);
    }
}
