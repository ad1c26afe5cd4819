package dev.quorate.core.wire;

import static dev.quorate.core.wire.WireFixture.CLUSTER;
import static dev.quorate.core.wire.WireFixture.RENEWED;
import static dev.quorate.core.wire.WireFixture.accepted;
import static dev.quorate.core.wire.WireFixture.fromReplica;
import static dev.quorate.core.wire.WireFixture.replica;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Renewal;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.pbft.PbftRules;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Who was away is told how epochs ended of which it knows nothing, and believes what their quorum has signed. */
class HandoverValidationTest {
    private static final ConfigAndKeys LATER = RENEWED.renewedAt(new SequenceNumber(512));
    private static final Bytes RENEWAL = Renewal.of(LATER.config()).encode();

    private final MessageValidator validator = new MessageValidator(CLUSTER.config(), new PbftRules(CLUSTER.config()));

    /** @param signers of the last CHECKPOINT, in their epoch */
    private static Bytes handover(ConfigAndKeys sender, ConfigAndKeys signers, Bytes configuration) {
        List<Signed<Checkpoint>> checkpoints = new ArrayList<>();
        for (int i = 1; i < 4; i++) {
            Checkpoint last = new Checkpoint(replica(i), new SequenceNumber(768), WireFixture.DIGEST)
                    .endingWith(Digest.sha256(configuration));
            checkpoints.add(signers.replicaSealer(i).seal(last).signed());
        }
        return sender.replicaSealer(2)
                .seal(new Handover(replica(2), new StableCertificate(checkpoints), configuration))
                .frame();
    }

    private static Bytes changeOf(ClusterConfig config) {
        ClusterConfig next =
                ClusterChange.of(config).limit(Limit.PIPELINE_DEPTH, 3).next();
        return Bytes.wrap(next.toYaml().getBytes(UTF_8));
    }

    private RejectionReason rejected(Bytes frame) {
        Validation validation = validator.validate(frame, fromReplica(2));
        assertThat(validation).isInstanceOf(Validation.Rejected.class);
        return ((Validation.Rejected) validation).reason();
    }

    @Test
    void aLaterRenewalOfTheSameConfigurationIsBelieved() {
        assertThat(validator.validate(handover(LATER, LATER, RENEWAL), fromReplica(0)))
                .isInstanceOf(Validation.Accepted.class);
    }

    @Test
    void anEarlierOneIsOld() {
        MessageValidator ahead = new MessageValidator(LATER.config(), new PbftRules(LATER.config()));

        assertThat(ahead.validate(handover(RENEWED, RENEWED, RENEWAL), fromReplica(0)))
                .isInstanceOfSatisfying(
                        Validation.Rejected.class,
                        rejected -> assertThat(rejected.reason()).isEqualTo(RejectionReason.WRONG_EPOCH));
    }

    @Test
    @DisplayName("R3 a change can only be told to one who knows the epoch before it")
    void r3AChangeOfAnUnknownEpochIsRejected() {
        assertThat(rejected(handover(LATER, LATER, changeOf(LATER.config())))).isEqualTo(RejectionReason.WRONG_EPOCH);
        ClusterConfig changed =
                CLUSTER.config().followedBy(changeOf(CLUSTER.config()), new SequenceNumber(256), WireFixture.DIGEST);
        ConfigAndKeys other = CLUSTER.in(changed);
        assertThat(rejected(handover(other, other, RENEWAL))).isEqualTo(RejectionReason.WRONG_EPOCH);
        assertThat(accepted(handover(CLUSTER, CLUSTER, changeOf(CLUSTER.config())), fromReplica(2)))
                .isInstanceOf(Handover.class);
    }

    @Test
    @DisplayName("K1 what a quorum has signed in another epoch proves nothing")
    void k1SignaturesOfAnotherEpochAreRejected() {
        assertThat(rejected(handover(LATER, RENEWED, RENEWAL))).isEqualTo(RejectionReason.BAD_SIGNATURE);
        assertThat(rejected(handover(LATER, CLUSTER, RENEWAL))).isEqualTo(RejectionReason.BAD_SIGNATURE);
        assertThat(rejected(handover(CLUSTER, LATER, RENEWAL))).isEqualTo(RejectionReason.BAD_SIGNATURE);
    }

    /** The limit that docs/internals/epochs.md states, and what protects against it. */
    @Test
    void keysOfRemovedReplicasMisleadOnlyThoseWhoStartFromAConfigurationOfTheirTime() {
        ClusterConfig newcomers =
                ConfigAndKeys.of(Protocol.PBFT, 8, 1, Limits.defaults()).config();
        ClusterConfig current = CLUSTER.config();
        for (int i = 1; i < 4; i++) {
            ClusterConfig next = ClusterChange.of(current)
                    .replaceReplica(
                            replica(i),
                            "new",
                            i,
                            newcomers.replica(replica(4 + i)).key())
                    .next();
            current = current.followedBy(
                    Bytes.wrap(next.toYaml().getBytes(UTF_8)), new SequenceNumber(128L * i), WireFixture.DIGEST);
        }
        Bytes otherHistory = handover(CLUSTER, CLUSTER, changeOf(CLUSTER.config()));
        ConfigAndKeys withOldKeys = CLUSTER.in(current);
        Bytes otherFuture = handover(withOldKeys, withOldKeys, changeOf(current));

        assertThat(validator.validate(otherHistory, fromReplica(0))).isInstanceOf(Validation.Accepted.class);
        MessageValidator fromCurrent = new MessageValidator(current, new PbftRules(current));
        assertThat(List.of(otherHistory, otherFuture))
                .extracting(frame -> ((Validation.Rejected) fromCurrent.validate(frame, fromReplica(0))).reason())
                .containsExactly(RejectionReason.WRONG_EPOCH, RejectionReason.BAD_SIGNATURE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"00", "00ff", "00000000000000000200000001ffffffff", "0000000000000000020000000000000001ffffffff"
            })
    @DisplayName("X1 what begins like a renewal and is none is rejected: no quorum has signed it")
    void x1DamagedRenewalsAreRejected(String hex) {
        rejected(handover(LATER, CLUSTER, Bytes.fromHex(hex)));
    }

    @Test
    void nothingElseOfALaterEpochIsBelieved() {
        Bytes frame = LATER.replicaSealer(2)
                .seal(new ReqViewChange(replica(2), View.ZERO))
                .frame();

        assertThat(rejected(frame)).isEqualTo(RejectionReason.WRONG_EPOCH);
    }
}
