package dev.quorate.core.wire;

import static dev.quorate.core.wire.WireFixture.CONFIG;
import static dev.quorate.core.wire.WireFixture.accepted;
import static dev.quorate.core.wire.WireFixture.fromReplica;
import static dev.quorate.core.wire.WireFixture.proposal;
import static dev.quorate.core.wire.WireFixture.rejected;
import static dev.quorate.core.wire.WireFixture.request;
import static dev.quorate.core.wire.WireFixture.seal;
import static dev.quorate.core.wire.WireFixture.signed;
import static dev.quorate.core.wire.WireFixture.viewChange;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.NewView;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.ViewChange;
import dev.quorate.crypto.Bytes;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** What has been verified is remembered, and nothing else is taken for it. */
class SignatureCheckerTest {
    private final MessageValidator validator = WireFixture.validator(CONFIG);

    @Test
    @DisplayName("P2: an operation moved into its own signature is not taken for the request that was verified")
    void p2AnOperationMovedIntoTheSignatureIsRejected() {
        Verified<Request> good = request(1, 1, "transfer 5 to Ada");
        assertThat(accepted(validator.validate(good.frame(), fromReplica(0)))).isEqualTo(good.message());

        // Session and number alone are a request, too: one with an empty operation.
        Envelope envelope = good.envelope();
        int kept = envelope.payload().length() - "transfer 5 to Ada".length() - 2;
        Bytes forged = moved(envelope, kept);

        assertThat(rejected(validator.validate(forged, fromReplica(0)))).isEqualTo(RejectionReason.BAD_SIGNATURE);
        PrePrepare proposal = (PrePrepare) accepted(validator.validate(
                seal(proposal(0, 4, 9, WireFixture.batchOfFrames(forged))).frame(), fromReplica(0)));
        assertThat(proposal.batch().orElseThrow().authentic()).isFalse();
    }

    @Test
    @DisplayName("V5: a VIEW-CHANGE cannot be robbed of what it says was prepared")
    void v5ACertificateMovedIntoTheSignatureIsRejected() {
        ViewChange good = viewChange(2, 5);
        Verified<ViewChange> sealed = seal(good);
        assertThat(accepted(validator.validate(sealed.frame(), fromReplica(2)))).isEqualTo(good);

        ViewChange robbed = new ViewChange(good.replica(), good.view(), good.stable(), List.of());
        int kept = MessageCodec.encodePayload(robbed).length();
        assertThat(rejected(validator.validate(moved(sealed.envelope(), kept), fromReplica(2))))
                .isEqualTo(RejectionReason.BAD_SIGNATURE);
    }

    @Test
    @DisplayName("V4: neither does a robbed VIEW-CHANGE count inside a NEW-VIEW")
    void v4ARobbedViewChangeInANewViewIsRejected() {
        NewView good = WireFixture.newView(5);
        assertThat(accepted(validator.validate(seal(good).frame(), fromReplica(1))))
                .isEqualTo(good);

        List<Signed<ViewChange>> robbed =
                good.viewChanges().stream().map(SignatureCheckerTest::robbed).toList();
        NewView forged = new NewView(good.replica(), good.view(), robbed, List.of());
        assertThat(rejected(validator.validate(seal(forged).frame(), fromReplica(1))))
                .isEqualTo(RejectionReason.BAD_SIGNATURE);
    }

    @Test
    void whatWasVerifiedIsAcceptedAgainAndWhatWasNotIsNot() {
        Message prepare = WireFixture.messages().get(3);
        Envelope envelope = seal(prepare).envelope();
        byte[] wrong = envelope.signature().toArray();
        wrong[0] ^= 1;
        Bytes forged = MessageCodec.encode(new Envelope(
                envelope.clusterId(),
                envelope.type(),
                envelope.sender(),
                0,
                envelope.payload(),
                Bytes.wrap(wrong),
                Bytes.EMPTY));
        for (int i = 0; i < 3; i++) {
            assertThat(accepted(validator.validate(seal(prepare).frame(), fromReplica(1))))
                    .isEqualTo(prepare);
            assertThat(rejected(validator.validate(forged, fromReplica(1)))).isEqualTo(RejectionReason.BAD_SIGNATURE);
        }
    }

    @Test
    void aQuotedMessageHasTheSignatureOfTheOriginal() {
        for (Message message : WireFixture.messages()) {
            if (message.type() == MessageType.VIEW_CHANGE || message.type() == MessageType.PREPARE) {
                Verified<Message> sealed = seal(message);
                Signed<? extends ReplicaMessage> quoted =
                        signed(sealed.envelope().sender(), (ReplicaMessage) message);
                assertThat(Envelope.quoting(CONFIG.clusterId(), 0, quoted)).isEqualTo(sealed.envelope());
            }
        }
    }

    @Test
    void eachSignatureAndEachUiIsVerifiedOnce() {
        List<Bytes> frames = List.of(
                request(1, 1, "a").frame(),
                request(1, 2, "b").frame(),
                seal(new MinViewChange(new ReplicaId(1), new View(5))).frame());

        for (int round = 0; round < 2; round++) {
            frames.forEach(frame -> accepted(validator.validate(frame, fromReplica(1))));
            assertThat(validator.signaturesVerified()).isEqualTo(3);
        }
    }

    /** Hundreds of clients may share one process. */
    @Test
    void aClientRemembersOneSignatureAndKnowsNoOtherClient() {
        MessageValidator ofClient = MessageValidator.forClient(CONFIG, message -> Optional.empty());
        Bytes one = seal(new Checkpoint(new ReplicaId(1), new SequenceNumber(64), WireFixture.DIGEST))
                .frame();
        Bytes other = seal(new Checkpoint(new ReplicaId(1), new SequenceNumber(128), WireFixture.DIGEST))
                .frame();

        List.of(one, one, other, one).forEach(frame -> accepted(ofClient.validate(frame, fromReplica(1))));

        assertThat(ofClient.signaturesVerified()).isEqualTo(3);
        assertThat(rejected(ofClient.validate(request(1, 1, "a").frame(), fromReplica(1))))
                .isEqualTo(RejectionReason.UNKNOWN_SENDER);
    }

    /** The same bytes, hashed one behind the other: all of the payload beyond {@code kept} moves into the signature. */
    private static Bytes moved(Envelope envelope, int kept) {
        byte[] payload = envelope.payload().toArray();
        ByteArrayOutputStream signature = new ByteArrayOutputStream();
        signature.write(payload, kept, payload.length - kept);
        signature.writeBytes(envelope.signature().toArray());
        return MessageCodec.encode(new Envelope(
                envelope.clusterId(),
                envelope.type(),
                envelope.sender(),
                0,
                Bytes.copyOf(java.util.Arrays.copyOf(payload, kept)),
                Bytes.copyOf(signature.toByteArray()),
                Bytes.EMPTY));
    }

    private static Signed<ViewChange> robbed(Signed<ViewChange> whole) {
        ViewChange message = whole.message();
        ViewChange robbed = new ViewChange(message.replica(), message.view(), message.stable(), List.of());
        byte[] payload = MessageCodec.encodePayload(message).toArray();
        int kept = MessageCodec.encodePayload(robbed).length();
        ByteArrayOutputStream signature = new ByteArrayOutputStream();
        signature.write(payload, kept, payload.length - kept);
        signature.writeBytes(whole.signature().toArray());
        return new Signed<>(robbed, Bytes.copyOf(signature.toByteArray()));
    }
}
