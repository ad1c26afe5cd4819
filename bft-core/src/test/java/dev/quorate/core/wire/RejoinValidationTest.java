package dev.quorate.core.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.TestUsigs;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.BatchBody;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.minbft.MinBftRules;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.usig.UniqueIdentifier;
import dev.quorate.usig.UsigIdentity;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A replica that has lost its memory names its new USIG itself: it has to be a trusted counter, however others hear of it. */
class RejoinValidationTest {
    private static final ConfigAndKeys CLUSTER = ConfigAndKeys.of(Protocol.MINBFT, 3, 1, Limits.defaults());
    private static final ReplicaId REJOINS = new ReplicaId(1);
    private static final Bytes SUCCESSOR = Bytes.wrap(new byte[] {1});
    private static final Bytes SELF_MADE = Bytes.wrap(new byte[] {2});

    private final MessageValidator validator =
            new MessageValidator(CLUSTER.config(), new MinBftRules(CLUSTER.config()), new UiVerifier() {
                @Override
                public boolean verify(ReplicaId replica, Digest message, UniqueIdentifier ui) {
                    return TestUsigs.VERIFIER.verify(replica, message, ui);
                }

                @Override
                public boolean mayRejoinWith(ReplicaId replica, UsigIdentity usig) {
                    return replica.equals(REJOINS) && usig.key().equals(SUCCESSOR);
                }
            });

    /** A REJOIN by itself, proposed in a batch, and in the answer to one who lacks that batch. */
    private static List<ReplicaMessage> ways(Bytes key) {
        Bytes usig = new UsigIdentity("test", 1, key, Bytes.EMPTY).encode();
        Rejoin rejoin = new Rejoin(REJOINS, 1, 0, Digest.sha256(Bytes.EMPTY).toBytes(), usig);
        Batch batch = Batches.of(CLUSTER.replicaSealer(REJOINS.value()).seal(rejoin));
        ReplicaId primary = new ReplicaId(0);
        SequenceNumber at = new SequenceNumber(1);
        return List.of(
                rejoin,
                new MinPrepare(primary, View.ZERO, at, batch.digest(), 1, Optional.of(batch)),
                new BatchBody(primary, at, batch));
    }

    private Validation validate(ReplicaMessage message) {
        int sender = message.replica().value();
        return validator.validate(
                CLUSTER.replicaSealer(sender).seal(message).frame(), new Peer.OfReplica(message.replica()));
    }

    @Test
    void aRejoinWithASelfMadeKeyIsRejected() {
        assertThat(ways(SELF_MADE))
                .allSatisfy(message -> assertThat(validate(message))
                        .isInstanceOfSatisfying(Validation.Rejected.class, rejected -> {
                            assertThat(rejected.reason()).isEqualTo(RejectionReason.BAD_CERTIFICATE);
                            assertThat(rejected.detail())
                                    .contains("an administrator must name the new one")
                                    .hasSizeLessThan(200);
                        }));
    }

    @Test
    void aRejoinWithTheRightSuccessorIsAccepted() {
        assertThat(ways(SUCCESSOR))
                .allSatisfy(message -> assertThat(validate(message)).isInstanceOf(Validation.Accepted.class));
    }
}
