package dev.quorate.core.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Status;
import dev.quorate.core.pbft.PbftRules;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** Whoever speaks in an earlier epoch has to be known by that: only then it is told how that ended. */
class EarlierEpochTest {
    @Test
    void aReplicaThatHadAnotherIdThenSpeaksInAnEarlierEpoch() {
        ConfigAndKeys before = ConfigAndKeys.of(Protocol.PBFT, 5, 1, Limits.defaults());
        ClusterConfig next = ClusterChange.of(before.config())
                .removeReplica(new ReplicaId(0))
                .next();
        ClusterConfig now = before.config()
                .followedBy(
                        Bytes.wrap(next.toYaml().getBytes(StandardCharsets.UTF_8)),
                        new SequenceNumber(64),
                        Digest.sha256(Bytes.EMPTY));
        Bytes status = before.replicaSealer(4)
                .seal(new Status(new ReplicaId(4), View.ZERO, false, SequenceNumber.ZERO, SequenceNumber.ZERO))
                .frame();

        Validation validation =
                new MessageValidator(now, new PbftRules(now)).validate(status, new Peer.OfReplica(new ReplicaId(3)));

        assertThat(validation)
                .isInstanceOfSatisfying(
                        Validation.Rejected.class,
                        rejected -> assertThat(rejected.reason()).isEqualTo(RejectionReason.WRONG_EPOCH));
    }
}
