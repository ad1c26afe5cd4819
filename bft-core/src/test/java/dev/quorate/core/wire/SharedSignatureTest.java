package dev.quorate.core.wire;

import static dev.quorate.core.wire.WireFixture.CONFIG;
import static dev.quorate.core.wire.WireFixture.fromClient;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClientId;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Stripe;
import dev.quorate.core.pbft.PbftRules;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.SharedKey;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.Signer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests that share a signature are as good as signed ones, and as hard to forge. */
final class SharedSignatureTest {
    private static final int CLIENT = 1;
    private static final int SIGNATURE_BYTES = 64;

    private final Sealer sealer = WireFixture.CLUSTER.clientSealer(CLIENT);

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 8, 33, 64, 65, 130})
    void eachIsAcceptedWithoutTheOthers(int count) {
        List<Verified<Request>> sealed = sealer.sealAll(requests(CLIENT, count));

        assertThat(sealed).hasSize(count);
        for (int i = 0; i < count; i++) {
            Request request = sealed.get(i).message();
            assertThat(request.id().number()).isEqualTo(i + 1);
            assertThat(validate(sealed.get(i).frame(), CLIENT))
                    .isInstanceOfSatisfying(
                            Validation.Accepted.class,
                            accepted -> assertThat(accepted.message().message()).isEqualTo(request));
        }
    }

    @Test
    void nothingInAProofCanBeChanged() {
        Envelope envelope = sealer.sealAll(requests(CLIENT, 5)).get(3).envelope();
        byte[] proof = envelope.signature().toArray();

        for (int i = 0; i < proof.length; i++) {
            byte[] changed = proof.clone();
            changed[i] ^= 1;
            assertRefused(envelope.with(Bytes.wrap(changed)), CLIENT);
        }
        for (int length = 0; length < proof.length; length++) {
            assertRefused(envelope.with(Bytes.wrap(Arrays.copyOf(proof, length))), CLIENT);
        }
    }

    @Test
    void aProofIsWorthlessForAnotherRequest() {
        List<Verified<Request>> sealed = sealer.sealAll(requests(CLIENT, 4));

        assertRefused(sealed.get(1).envelope().with(sealed.get(2).envelope().signature()), CLIENT);
    }

    @Test
    void aClientCannotSignForAnotherOneInItsOwnTree() {
        int victim = 2;
        Sealer ofVictim = WireFixture.CLUSTER.clientSealer(victim);
        Envelope forged = ofVictim.seal(requests(victim, 1).get(0)).envelope();
        Envelope own = sealer.seal(requests(CLIENT, 1).get(0)).envelope();
        List<Bytes> proofs = SharedSignature.sign(
                MessageType.REQUEST, CLIENT, List.of(own.signedBytes(), forged.signedBytes()), signer()::sign);
        MessageValidator validator = new MessageValidator(CONFIG, new PbftRules(CONFIG));

        assertThat(validator.validate(
                        MessageCodec.encode(own.with(proofs.get(0)).beside(Bytes.EMPTY)), fromClient(CLIENT)))
                .isInstanceOf(Validation.Accepted.class);
        assertThat(validator.validate(
                        MessageCodec.encode(forged.with(proofs.get(1)).beside(Bytes.EMPTY)), fromClient(victim)))
                .isInstanceOfSatisfying(
                        Validation.Rejected.class,
                        rejected -> assertThat(rejected.reason()).isEqualTo(RejectionReason.BAD_SIGNATURE));
    }

    @Test
    void thereAreNoTagsBesideIt() {
        Envelope shared = sealer.sealAll(requests(CLIENT, 2)).get(0).envelope();
        Envelope alone = sealer.seal(requests(CLIENT, 1).get(0)).envelope();
        Bytes tags = Bytes.wrap(new byte[CONFIG.n() * SharedKey.TAG_BYTES]);

        assertRefused(shared.beside(tags), CLIENT);
        assertThat(validate(MessageCodec.encode(alone.beside(tags)), CLIENT)).isInstanceOf(Validation.Accepted.class);
    }

    @Test
    void aClientsVerifiedRootDoesNotPassForTheReplicaWithItsId() {
        Stripe stripe = new Stripe(
                new ReplicaId(CLIENT), new View(CLIENT), new SequenceNumber(1), 12, 0, WireFixture.text("forged"));
        Envelope forged = WireFixture.seal(stripe).envelope();
        Envelope own = sealer.seal(requests(CLIENT, 1).get(0)).envelope().beside(Bytes.EMPTY);
        List<Bytes> proofs = SharedSignature.sign(
                MessageType.REQUEST, CLIENT, List.of(own.signedBytes(), forged.signedBytes()), signer()::sign);
        MessageValidator validator = WireFixture.validator(WireFixture.STRIPING);
        WireFixture.accepted(validator.validate(MessageCodec.encode(own.with(proofs.get(0))), fromClient(CLIENT)));

        Validation validation =
                validator.validate(MessageCodec.encode(forged.with(proofs.get(1))), WireFixture.fromReplica(3));

        assertThat(WireFixture.rejected(validation)).isEqualTo(RejectionReason.BAD_SIGNATURE);
    }

    @Test
    void onlySoManyShareOne() {
        List<byte[]> tooMany = new ArrayList<>();
        for (int i = 0; i <= SharedSignature.MAX_MESSAGES; i++) {
            tooMany.add(new byte[] {(byte) i});
        }

        assertThatThrownBy(() -> SharedSignature.sign(MessageType.REQUEST, CLIENT, tooMany, signer()::sign))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aProofIsShorterThanTheRoomForIt() {
        Bytes longest = sealer.sealAll(requests(CLIENT, 64)).get(0).envelope().signature();

        assertThat(longest.length()).isEqualTo(SIGNATURE_BYTES + 1 + 6 * 32);
        assertThat(SharedSignature.isShaped(Bytes.wrap(new byte[longest.length() + 32]), SIGNATURE_BYTES))
                .isFalse();
    }

    @Test
    void oneRequestHasNoTree() {
        assertThatThrownBy(
                        () -> SharedSignature.sign(MessageType.REQUEST, CLIENT, List.of(new byte[1]), signer()::sign))
                .isInstanceOf(IllegalArgumentException.class);
        assertThat(SharedSignature.isShaped(Bytes.wrap(new byte[SIGNATURE_BYTES + 1]), SIGNATURE_BYTES))
                .isFalse();
    }

    /** Otherwise anybody could make other valid frames of one request. */
    @Test
    void aPlaceBeyondTheTreeIsRefused() {
        Envelope first = sealer.sealAll(requests(CLIENT, 2)).get(0).envelope();
        byte[] proof = first.signature().toArray();
        proof[SIGNATURE_BYTES] = 2;

        assertRefused(first.with(Bytes.wrap(proof)), CLIENT);
    }

    @Test
    void onlyRequestsShareASignature() throws InvalidKeyException {
        Envelope vote = WireFixture.seal(new Checkpoint(new ReplicaId(1), new SequenceNumber(64), WireFixture.DIGEST))
                .envelope();
        Signer replica = SignatureScheme.named(CONFIG.signatureScheme())
                .signer(WireFixture.CLUSTER.replica(1).key());
        Bytes proof = SharedSignature.sign(
                        MessageType.REQUEST, 1, List.of(vote.signedBytes(), new byte[1]), replica::sign)
                .get(0);

        assertThat(WireFixture.rejected(MessageCodec.encode(vote.with(proof)), WireFixture.fromReplica(1)))
                .isEqualTo(RejectionReason.BAD_SIGNATURE);
    }

    @Test
    void aProofHoldsWholeDigests() {
        assertThat(SharedSignature.isShaped(Bytes.wrap(new byte[SIGNATURE_BYTES + 1 + 33]), SIGNATURE_BYTES))
                .isFalse();
    }

    private static Signer signer() {
        try {
            return SignatureScheme.named(CONFIG.signatureScheme())
                    .signer(WireFixture.CLUSTER.client(CLIENT).key());
        } catch (InvalidKeyException e) {
            throw new AssertionError(e);
        }
    }

    private static List<Request> requests(int client, int count) {
        return LongStream.rangeClosed(1, count)
                .mapToObj(number -> new Request(
                        new RequestId(new ClientId(client), 1, number), Bytes.wrap(new byte[] {(byte) number})))
                .toList();
    }

    private static Validation validate(Bytes frame, int client) {
        return new MessageValidator(CONFIG, new PbftRules(CONFIG)).validate(frame, fromClient(client));
    }

    private static void assertRefused(Envelope envelope, int client) {
        assertThat(validate(MessageCodec.encode(envelope), client)).isInstanceOf(Validation.Rejected.class);
    }
}
