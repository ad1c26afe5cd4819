package dev.quorate.core.wire;

import static dev.quorate.core.wire.WireFixture.accepted;
import static dev.quorate.core.wire.WireFixture.fromReplica;
import static dev.quorate.core.wire.WireFixture.rejected;
import static dev.quorate.core.wire.WireFixture.replica;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.RecordingSigner;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.TestUsigs;
import dev.quorate.core.View;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.pbft.PbftRules;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.usig.UniqueIdentifier;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/** From level 6 on, a long message may be signed by its digest. Level 5 verifies as older clients do. */
class PrehashedMessagesTest {
    private static final ConfigAndKeys SIXTH = ConfigAndKeys.pbft(4).atLevel(6);
    private static final ConfigAndKeys FIFTH = SIXTH.atLevel(5);
    private static final Bytes CONFIGURATION = WireFixture.text("#".repeat(2000));

    /** A request whose signature covers so many bytes. */
    private static Envelope request(ConfigAndKeys cluster, int length) {
        IntFunction<Envelope> withOperation = bytes -> cluster.clientSealer(2)
                .seal(new Request(WireFixture.REQUEST_ID, Bytes.wrap(new byte[bytes])))
                .envelope();
        int overhead = withOperation.apply(length).signedBytes().length - length;
        return withOperation.apply(length - overhead);
    }

    private static SignatureChecker checker(ConfigAndKeys cluster) {
        return new SignatureChecker(cluster.config(), cluster.config().clients(), TestUsigs.VERIFIER, any -> false);
    }

    private static Validation validate(ConfigAndKeys cluster, Verified<Handover> handover) {
        return new MessageValidator(cluster.config(), new PbftRules(cluster.config()))
                .validate(handover.frame(), fromReplica(2));
    }

    private static Envelope signedByDigest(Envelope request) {
        byte[] prehash = ByteBuffer.allocate(47)
                .put(WireFixture.text("quorate-digest\0").toArray())
                .put(Digest.sha256(request.signedBytes()).toArray())
                .array();
        return request.with(Bytes.wrap(new RecordingSigner(SIXTH.client(2)).sign(prehash)));
    }

    private static Sealer external(int id) {
        return new Sealer(SIXTH.config(), id, new RecordingSigner(SIXTH.replica(id)), Optional.empty());
    }

    @Test
    void upTo1024BytesAreOnlySignedWhole() {
        Envelope whole = request(FIFTH, 1024);
        assertThat(request(SIXTH, 1024)).isEqualTo(whole);
        assertThat(checker(SIXTH).isAuthentic(whole)).isTrue();
        assertThat(checker(SIXTH).isAuthentic(signedByDigest(whole))).isFalse();
    }

    @Test
    void onlyLevel6SignsAndAcceptsTheDigestOf1025Bytes() {
        Envelope whole = request(FIFTH, 1025);
        Envelope prehashed = request(SIXTH, 1025);
        assertThat(prehashed).isEqualTo(signedByDigest(whole));
        assertThat(List.of(whole, prehashed)).allMatch(checker(SIXTH)::isAuthentic);
        assertThat(List.of(whole, prehashed)).map(checker(FIFTH)::isAuthentic).containsExactly(true, false);
    }

    @Test
    void aRememberedSignatureFitsNoOtherMessage() {
        SignatureChecker checker = checker(SIXTH);
        Envelope genuine = request(SIXTH, 1025);
        assertThat(checker.isAuthentic(genuine)).isTrue();
        assertThat(checker.isAuthentic(request(SIXTH, 1026).with(genuine.signature())))
                .isFalse();
    }

    private static Checkpoint longCheckpoint(Optional<Digest> next) {
        StreamPosition.Left left =
                new StreamPosition.Left(new View(1), new UniqueIdentifier(0, 1, Bytes.wrap(new byte[300])));
        List<StreamPosition> streams = Collections.nCopies(4, new StreamPosition(2, Optional.of(left)));
        return new Checkpoint(replica(2), new SequenceNumber(256), WireFixture.DIGEST, streams, next);
    }

    @Test
    void onlyAnExternalKeyPrehashesACheckpoint() {
        Checkpoint vote = longCheckpoint(Optional.empty());
        List<Envelope> both = List.of(
                SIXTH.replicaSealer(2).seal(vote).envelope(),
                external(2).seal(vote).envelope());
        assertThat(both).allMatch(checker(SIXTH)::isAuthentic);
        assertThat(both).map(checker(FIFTH)::isAuthentic).containsExactly(true, false);
    }

    /** Otherwise correct replicas would keep a vote that neither receipts' checkers nor older clients can verify. */
    @Test
    void aFaultyReplicaCannotPrehashItsPaddedVoteInAHandover() {
        accepted(validate(SIXTH, withPaddedVote(SIXTH.replicaSealer(2))));
        assertThat(rejected(validate(SIXTH, withPaddedVote(external(2))))).isEqualTo(RejectionReason.BAD_SIGNATURE);
    }

    private static Verified<Handover> withPaddedVote(Sealer faulty) {
        List<Signed<Checkpoint>> votes = new ArrayList<>(
                WireFixture.handover(CONFIGURATION).certificate().checkpoints());
        votes.set(
                1,
                faulty.seal(longCheckpoint(Optional.of(Digest.sha256(CONFIGURATION))))
                        .signed());
        return faulty.seal(new Handover(replica(2), new StableCertificate(votes), CONFIGURATION));
    }
}
