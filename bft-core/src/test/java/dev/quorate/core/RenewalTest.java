package dev.quorate.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.message.Renewal;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.usig.UsigIdentity;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A cluster goes on for replicas that have forgotten what they said. */
class RenewalTest {
    private static final SequenceNumber BEGIN = new SequenceNumber(64);
    private static final Digest STATE = Digest.sha256(new byte[1]);
    private static final Bytes NONCE = Bytes.wrap(new byte[32]);
    private static final ReplicaId FIRST = new ReplicaId(0);
    private static final ReplicaId SECOND = new ReplicaId(1);

    private static ClusterConfig config(Protocol protocol) {
        return ConfigAndKeys.of(protocol, 4, 1, Limits.defaults()).config();
    }

    private static Bytes usig(int replica, long epoch) {
        return TestUsigs.of(replica, epoch).identity().encode();
    }

    private static ClusterConfig after(ClusterConfig before, Renewal renewal) {
        return before.followedBy(renewal.encode(), BEGIN, STATE);
    }

    private static Bytes yaml(ClusterConfig config) {
        return Bytes.wrap(config.toYaml().getBytes(UTF_8));
    }

    @ParameterizedTest
    @EnumSource
    void nothingChangesButTheEpochAndTheNewUsigs(Protocol protocol) {
        ClusterConfig before = config(protocol);
        Bytes usig = protocol == Protocol.MINBFT ? usig(1, 3) : Bytes.EMPTY;

        ClusterConfig next = after(before, Renewal.of(before).with(SECOND, NONCE, usig));

        assertThat(next.epoch()).isEqualTo(new Epoch(0, 1, BEGIN, STATE));
        assertThat(next.usig().map(usigs -> usigs.identity(FIRST)))
                .isEqualTo(before.usig().map(usigs -> usigs.identity(FIRST)));
        assertThat(next.usig().map(usigs -> usigs.identity(SECOND).encode()))
                .isEqualTo(Optional.of(usig).filter(bytes -> !bytes.isEmpty()));
        assertThat(next.replicas()).isEqualTo(before.replicas());
        assertThat(next.limits()).isEqualTo(before.limits());
        assertThat(ClusterConfig.parse(next.toYaml())).isEqualTo(next);
    }

    @Test
    void whatIsWrittenReadsAsTheSame() {
        Renewal renewal = Renewal.of(config(Protocol.MINBFT))
                .with(SECOND, NONCE, usig(1, 1))
                .with(FIRST, Bytes.wrap(STATE.toArray()), usig(0, 7));

        assertThat(Renewal.decode(renewal.encode())).contains(renewal);
        assertThat(renewal.nonces()).containsOnlyKeys(FIRST, SECOND);
    }

    @Test
    void aConfigurationIsNoRenewal() {
        assertThat(Renewal.decode(yaml(config(Protocol.PBFT)))).isEmpty();
        assertThat(Renewal.decode(Bytes.EMPTY)).isEmpty();
    }

    @Test
    void whateverTheBytesAreTheyAreRefused() {
        byte[] good = Renewal.of(config(Protocol.MINBFT))
                .with(SECOND, NONCE, usig(1, 1))
                .encode()
                .toArray();
        for (int length = 1; length < good.length; length++) {
            Bytes cut = Bytes.wrap(Arrays.copyOf(good, length));
            assertThatThrownBy(() -> Renewal.decode(cut))
                    .as("%d bytes", length)
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void aUsigIsNewerThanTheOneBeforeAndOfTheSameKind() {
        Renewal renewal = Renewal.of(config(Protocol.MINBFT)).with(SECOND, NONCE, usig(1, 2));

        for (long epoch : new long[] {0, 1, 2}) {
            assertThatThrownBy(() -> renewal.with(SECOND, NONCE, usig(1, epoch)))
                    .isInstanceOf(IllegalArgumentException.class);
        }
        UsigIdentity another = new UsigIdentity("another", 3, Bytes.wrap(new byte[1]), Bytes.EMPTY);
        assertThatThrownBy(() -> renewal.with(SECOND, NONCE, another.encode()))
                .hasMessageContainingAll("another", "test");
        assertThatThrownBy(() -> renewal.with(SECOND, NONCE, Bytes.EMPTY)).isInstanceOf(IllegalArgumentException.class);
    }

    /** It cannot speak with that. If the configuration were refused for it, the cluster would stand still. */
    @Test
    void aFaultyReplicaMayClaimTheNewUsigOfAnother() {
        ClusterConfig before = config(Protocol.MINBFT);

        ClusterConfig next =
                after(before, Renewal.of(before).with(FIRST, NONCE, usig(0, 1)).with(SECOND, NONCE, usig(0, 1)));

        assertThat(ClusterConfig.parse(next.toYaml())).isEqualTo(next);
    }

    @Test
    void whoWasAwayNeedsTheNewestOnly() {
        ClusterConfig first = config(Protocol.MINBFT);
        ClusterConfig second = after(first, Renewal.of(first).with(FIRST, NONCE, usig(0, 1)));
        Renewal newest = Renewal.of(second).with(SECOND, NONCE, usig(1, 1));

        assertThat(after(first, newest)).isEqualTo(after(second, newest));
        assertThat(after(second, newest).epoch().renewals()).isEqualTo(2);
    }

    /** Administrators on several machines take their time, and any replica may forget something meanwhile. */
    @ParameterizedTest
    @EnumSource
    void aChangeThatWasSignedBeforeARenewalStillCounts(Protocol protocol) {
        ClusterConfig before = config(protocol);
        ConfigAndKeys keys = ConfigAndKeys.of(protocol, 4, 1, Limits.defaults());
        ClusterConfig change =
                ClusterChange.of(before).limit(Limit.PIPELINE_DEPTH, 3).next();
        SignedChange signed =
                SignedChange.of(before, change, List.of(keys.replica(0), keys.replica(1), keys.replica(2)));
        Bytes usig = protocol == Protocol.MINBFT ? usig(1, 1) : Bytes.EMPTY;
        ClusterConfig renewed = after(before, Renewal.of(before).with(SECOND, NONCE, usig));

        ClusterConfig next = renewed.followedBy(yaml(signed.verify(renewed)), BEGIN.plus(64), STATE);

        assertThat(next.epoch()).isEqualTo(new Epoch(1, 0, BEGIN.plus(64), STATE));
        assertThat(next.limits().get(Limit.PIPELINE_DEPTH)).isEqualTo(3);
        assertThat(next.usig()).isEqualTo(renewed.usig());
    }

    @Test
    void theFirstNumberCountsChangesAndTheSecondBeginsAnewWithEach() {
        ClusterConfig renewed = after(config(Protocol.PBFT), new Renewal(5, new TreeMap<>(), List.of()));

        Epoch next = ClusterChange.of(renewed).next().epoch();

        assertThat(renewed.epoch()).hasToString("epoch 0.5");
        assertThat(next).hasToString("epoch 1");
        assertThat(Epoch.isBefore(renewed.epoch().code(), next.code())).isTrue();
    }
}
