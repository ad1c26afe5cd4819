package dev.quorate.core.wire;

import static dev.quorate.core.wire.WireFixture.CLUSTER;
import static dev.quorate.core.wire.WireFixture.RENEWED;
import static dev.quorate.core.wire.WireFixture.accepted;
import static dev.quorate.core.wire.WireFixture.fromReplica;
import static dev.quorate.core.wire.WireFixture.past;
import static dev.quorate.core.wire.WireFixture.rejected;
import static dev.quorate.core.wire.WireFixture.replica;
import static dev.quorate.core.wire.WireFixture.seal;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.TestUsigs;
import dev.quorate.core.View;
import dev.quorate.core.message.MinPast;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.minbft.MinBftRules;
import dev.quorate.crypto.Bytes;
import dev.quorate.usig.Usig;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What was said with a USIG in an earlier epoch takes up its counter, and whoever says it cannot make more of it. */
class PastsTest {
    private static final long NOW = RENEWED.config().epoch().code();
    private static final int EPOCH_AT = Envelope.DOMAIN.length + ClusterConfig.CLUSTER_ID_BYTES + 2 * Integer.BYTES;

    private final Verified<MinViewChange> said =
            CLUSTER.replicaSealer(1).seal(new MinViewChange(replica(1), new View(5)));

    /** A word of replica 1, certified as it is: its USIG does not look at it. */
    private static Bytes certified(Bytes word, long epoch) {
        Sealer sealer = epoch == NOW ? RENEWED.replicaSealer(1) : CLUSTER.replicaSealer(1);
        return sealer.seal(new MinPast(replica(1), word)).frame();
    }

    private Bytes saidIn(long epoch) {
        byte[] word = said.envelope().signedBytes();
        ByteBuffer.wrap(word).putLong(EPOCH_AT, epoch);
        return Bytes.wrap(word);
    }

    @Test
    void itHasTheUiOfTheMessageThatItWas() {
        Verified<MinPast> past = Pasts.of(said, replica(1), NOW);

        assertThat(accepted(past.frame(), fromReplica(3)))
                .isEqualTo(past.message())
                .isEqualTo(past(said.message()));
        assertThat(past.ui()).isEqualTo(said.ui());
        assertThat(Pasts.of(past, replica(1), NOW + 1).message())
                .as("in the epoch after that")
                .isEqualTo(past.message());
    }

    @Test
    @DisplayName("U10 in the new epoch the message itself means nothing")
    void u10TheMessageItselfIsOfAnotherEpoch() {
        Envelope old = said.envelope();
        Envelope moved = new Envelope(old.clusterId(), old.type(), 1, NOW, old.payload(), old.signature(), Bytes.EMPTY);

        assertThat(rejected(MessageCodec.encode(moved), fromReplica(1))).isEqualTo(RejectionReason.BAD_SIGNATURE);
    }

    @Test
    @DisplayName("U2 what is said in this epoch, or in none, cannot be passed over as one of the past")
    void u2OnlyEarlierEpochsArePast() {
        assertThat(accepted(certified(saidIn(0), NOW), fromReplica(1))).isInstanceOf(MinPast.class);
        for (long epoch : new long[] {NOW, NOW + 1, 1, Long.MAX_VALUE}) {
            assertThat(rejected(certified(saidIn(epoch), NOW), fromReplica(1)))
                    .as("epoch %x", epoch)
                    .isEqualTo(RejectionReason.WRONG_EPOCH);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 1L << 32, -1, Long.MIN_VALUE, 1L << 31, Long.MAX_VALUE})
    @DisplayName("U2 before the first epoch nothing was said")
    void u2NothingIsPastInTheFirstEpoch(long epoch) {
        assertThat(rejected(certified(saidIn(epoch), 0), fromReplica(1))).isEqualTo(RejectionReason.WRONG_EPOCH);
    }

    @Test
    @DisplayName("K1 nor can a word that was certified for another cluster, or for no cluster")
    void k1AnotherClustersWordIsRejected() {
        byte[] foreign = said.envelope().signedBytes();
        foreign[Envelope.DOMAIN.length] ^= 1;
        byte[] another = said.envelope().signedBytes();
        another[0] ^= 1;
        byte[] cut = Arrays.copyOf(said.envelope().signedBytes(), EPOCH_AT + Long.BYTES - 1);

        for (byte[] word : new byte[][] {foreign, another, cut, {}}) {
            assertThat(rejected(certified(Bytes.wrap(word), NOW), fromReplica(1)))
                    .isEqualTo(RejectionReason.WRONG_EPOCH);
        }
    }

    @Test
    @DisplayName("U10 a UI proves the one word for which it was given, and whose it is")
    void u10TheUiIsBoundToTheWordAndTheReplica() {
        MessageValidator validator = WireFixture.validator(RENEWED.config());
        Verified<MinPast> past = Pasts.of(said, replica(1), NOW);
        assertThat(accepted(validator.validate(past.frame(), fromReplica(1))))
                .as("and remembered")
                .isEqualTo(past.message());
        Envelope good = past.envelope();
        Bytes other = seal(past(new MinViewChange(replica(1), new View(6))))
                .envelope()
                .payload();

        for (Envelope forged : new Envelope[] {
            new Envelope(good.clusterId(), good.type(), 1, NOW, other, good.signature(), Bytes.EMPTY),
            new Envelope(good.clusterId(), good.type(), 2, NOW, good.payload(), good.signature(), Bytes.EMPTY)
        }) {
            assertThat(rejected(validator.validate(MessageCodec.encode(forged), fromReplica(1))))
                    .isEqualTo(RejectionReason.BAD_SIGNATURE);
        }
    }

    /** The replica before it was removed, and its USIG stayed the same. */
    @Test
    void aReplicaMayHaveHadAnotherId() {
        Usig itsOwn = TestUsigs.of(2);
        Verified<MinViewChange> before =
                CLUSTER.replicaSealer(2, itsOwn).seal(new MinViewChange(replica(2), new View(5)));
        ClusterConfig config = RENEWED.config();
        UiVerifier verifier =
                (id, message, ui) -> TestUsigs.VERIFIER.verify(new ReplicaId(id.value() + 1), message, ui);

        assertThat(new MessageValidator(config, new MinBftRules(config), verifier)
                        .validate(Pasts.of(before, replica(1), NOW).frame(), fromReplica(1)))
                .isInstanceOf(Validation.Accepted.class);
    }

    @Test
    void aMessageWithoutAPayloadCanBeOfThePast() {
        Bytes shortest = Bytes.wrap(Arrays.copyOf(said.envelope().signedBytes(), EPOCH_AT + Long.BYTES));

        assertThat(accepted(certified(shortest, NOW), fromReplica(1))).isInstanceOf(MinPast.class);
    }
}
