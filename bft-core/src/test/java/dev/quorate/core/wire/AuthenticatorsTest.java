package dev.quorate.core.wire;

import static dev.quorate.core.wire.WireFixture.CLUSTER;
import static dev.quorate.core.wire.WireFixture.CONFIG;
import static dev.quorate.core.wire.WireFixture.MINBFT;
import static dev.quorate.core.wire.WireFixture.accepted;
import static dev.quorate.core.wire.WireFixture.batchOfFrames;
import static dev.quorate.core.wire.WireFixture.fromClient;
import static dev.quorate.core.wire.WireFixture.fromReplica;
import static dev.quorate.core.wire.WireFixture.proposal;
import static dev.quorate.core.wire.WireFixture.rejected;
import static dev.quorate.core.wire.WireFixture.replica;
import static dev.quorate.core.wire.WireFixture.request;
import static dev.quorate.core.wire.WireFixture.seal;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.pbft.PbftRules;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.SharedKey;
import org.junit.jupiter.api.Test;

/** A backup of PBFT votes for a request whose tag is right, without verifying its signature. */
class AuthenticatorsTest {
    private static final int CLIENT = 2;

    private final Envelope unsigned = request(CLIENT, 1, "a").envelope().with(Bytes.EMPTY);
    private final Envelope tagged = unsigned.beside(tags(CONFIG, CLIENT));

    private Bytes tags(ClusterConfig config, int client) {
        return Authenticators.of(config, CLUSTER.client(client)).over(unsigned);
    }

    private static ClientKeys keysOf(int replica) {
        return ClientKeys.of(CONFIG, replica(replica), CLUSTER.replica(replica));
    }

    private static boolean isAuthentic(Envelope request, int backup) {
        Bytes proposal = seal(proposal(0, 4, 9, batchOfFrames(MessageCodec.encode(request))))
                .frame();
        MessageValidator validator = new MessageValidator(CONFIG, new PbftRules(CONFIG), keysOf(backup));
        PrePrepare received = (PrePrepare) accepted(validator.validate(proposal, fromReplica(0)));
        return received.batch().orElseThrow().authentic();
    }

    @Test
    void aTagOrASignatureIsEnoughInAProposal() {
        assertThat(isAuthentic(tagged, 1)).isTrue();
        assertThat(isAuthentic(request(CLIENT, 1, "a").envelope(), 1)).isTrue();
        assertThat(isAuthentic(unsigned, 1)).isFalse();
    }

    @Test
    void p2EachReplicaLooksAtItsOwnTag() {
        byte[] tags = tagged.body().toArray();
        tags[SharedKey.TAG_BYTES] ^= 1;
        Envelope wrongForOne = unsigned.beside(Bytes.wrap(tags));

        assertThat(isAuthentic(wrongForOne, 1)).isFalse();
        assertThat(isAuthentic(wrongForOne, 2)).isTrue();
    }

    @Test
    void p2TagsAreBoundToTheClientAndTheRequest() {
        Envelope ofStranger = new Envelope(
                CONFIG.clusterId(), MessageType.REQUEST, 99, 0, unsigned.payload(), Bytes.EMPTY, tagged.body());

        assertThat(keysOf(1).test(unsigned.beside(tags(CONFIG, 3)))).isFalse();
        assertThat(keysOf(1).test(request(CLIENT, 1, "b").envelope().beside(tagged.body())))
                .isFalse();
        assertThat(keysOf(1).test(ofStranger)).isFalse();
    }

    @Test
    void aRequestByItselfNeedsItsSignature() {
        MessageValidator validator = new MessageValidator(CONFIG, new PbftRules(CONFIG), keysOf(1));

        assertThat(rejected(validator.validate(MessageCodec.encode(tagged), fromClient(CLIENT))))
                .isEqualTo(RejectionReason.BAD_SIGNATURE);
    }

    @Test
    void minBftHasNoTags() {
        Bytes signedAndTagged =
                MessageCodec.encode(request(CLIENT, 1, "a").envelope().beside(tagged.body()));

        assertThat(tags(MINBFT, CLIENT)).isEqualTo(Bytes.EMPTY);
        assertThat(rejected(WireFixture.validator(MINBFT).validate(signedAndTagged, fromClient(CLIENT))))
                .isEqualTo(RejectionReason.MALFORMED);
    }

    @Test
    void aLargeClusterHasNoTags() {
        assertThat(Authenticators.areUsed(
                        ConfigAndKeys.pbft(Authenticators.MAX_REPLICAS).config()))
                .isTrue();
        assertThat(Authenticators.areUsed(
                        ConfigAndKeys.pbft(Authenticators.MAX_REPLICAS + 1).config()))
                .isFalse();
    }
}
