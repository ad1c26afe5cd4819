package dev.quorate.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.message.Renewal;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.PublicKey;
import dev.quorate.usig.UsigIdentity;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A running cluster goes on with the other protocol, or with other trusted counters. */
class ProtocolChangeTest {
    private static final Map<String, String> SETTINGS = Map.of("counter", "synced");

    private final ClusterConfig pbft =
            ConfigAndKeys.of(Protocol.PBFT, 4, 1, Limits.defaults()).config();
    private final ClusterConfig minbft =
            ConfigAndKeys.of(Protocol.MINBFT, 4, 1, Limits.defaults()).config();
    private final PublicKey newKey = ConfigAndKeys.of(Protocol.PBFT, 5, 0, Limits.defaults())
            .config()
            .replica(new ReplicaId(4))
            .key();

    private static UsigIdentity usig(String provider, int replica, long epoch) {
        return new UsigIdentity(provider, epoch, Bytes.wrap(new byte[] {(byte) replica}), Bytes.EMPTY);
    }

    /** What the replicas make of a change: the same as the administrator. */
    private static ClusterConfig begun(ClusterConfig before, ClusterChange change) {
        Bytes yaml = Bytes.wrap(change.next().toYaml().getBytes(UTF_8));
        return before.followedBy(yaml, new SequenceNumber(64), Digest.sha256(yaml));
    }

    private static ClusterChange toMinBft(ClusterConfig before) {
        ClusterChange change = ClusterChange.of(before).toMinBft("card", SETTINGS);
        before.replicas().forEach(replica -> change.usig(replica.number(), usig("card", replica.number(), 0)));
        return change;
    }

    @Test
    void fromPbftToMinBftAndBack() {
        ClusterConfig there = begun(pbft, toMinBft(pbft));
        assertThat(there.protocol()).isEqualTo(Protocol.MINBFT);
        assertThat(there.usig().orElseThrow().settings()).isEqualTo(SETTINGS);
        assertThat(there.usig().orElseThrow().identity(new ReplicaId(2))).isEqualTo(usig("card", 2, 0));

        ClusterConfig back = begun(there, ClusterChange.of(there).toPbft());
        assertThat(back.protocol()).isEqualTo(Protocol.PBFT);
        assertThat(back.usig()).isEmpty();
        assertThat(back.epoch().number()).isEqualTo(2);
    }

    @Test
    void withMinBftEveryReplicaNeedsATrustedCounter() {
        ClusterChange change = ClusterChange.of(pbft).toMinBft("card", SETTINGS);
        for (int number = 0; number < 3; number++) {
            change.usig(number, usig("card", number, 0));
        }
        assertRefused(change, "USIG for replica number 3");
        assertRefused(change.usig(3, usig("tpm", 3, 0)), "'tpm'");
        assertRefused(change.usig(3, usig("card", 2, 0)), "same USIG");
        assertThat(change.usig(3, usig("card", 3, 0)).next().protocol()).isEqualTo(Protocol.MINBFT);
    }

    /** A replica has its counter by its number, whatever its place among the others is. */
    @Test
    void aClusterOfMinBftGetsAndLosesReplicas() {
        ClusterChange change =
                ClusterChange.of(minbft).removeReplica(new ReplicaId(0)).addReplica("host", 7, newKey);
        assertRefused(change, "USIG for replica number 4");

        ClusterConfig next = begun(minbft, change.usig(4, usig("test", 4, 0)));

        assertThat(next.usig().orElseThrow().identities())
                .containsExactly(usig("test", 1, 0), usig("test", 2, 0), usig("test", 3, 0), usig("test", 4, 0));
    }

    /** What a replica says with its counters has one order: with an earlier one it would seem to repeat itself. */
    @Test
    void aReplicaThatStaysOnlyGetsALaterCounter() {
        for (Optional<String> provider : List.of(Optional.<String>empty(), Optional.of("card"))) {
            ClusterChange change = ClusterChange.of(minbft);
            provider.ifPresent(other -> change.toMinBft(other, SETTINGS));
            String name = provider.orElse("test");
            for (int number = 1; number < 4; number++) {
                change.usig(number, usig(name, number, 1));
            }
            UsigIdentity another = new UsigIdentity(name, 0, Bytes.wrap(new byte[2]), Bytes.EMPTY);

            assertRefused(change.usig(0, another), "later epoch than 0");
            assertThat(begun(minbft, change.usig(0, usig(name, 0, 1)))
                            .usig()
                            .orElseThrow()
                            .provider())
                    .isEqualTo(name);
        }
    }

    @Test
    void soItIsAfterARenewalToo() {
        Renewal renewal = Renewal.of(minbft)
                .with(
                        new ReplicaId(2),
                        Bytes.wrap(new byte[32]),
                        usig("test", 2, 1).encode());
        ClusterConfig renewed = minbft.followedBy(renewal.encode(), new SequenceNumber(64), Digest.sha256());
        ClusterChange change = ClusterChange.of(renewed).toMinBft("card", SETTINGS);
        for (int number = 0; number < 4; number++) {
            change.usig(number, usig("card", number, 1));
        }

        assertRefused(change, "later epoch than 1");
        assertRefused(change.usig(2, usig("card", 2, 0)), "later epoch than 1");
        assertThat(change.usig(2, usig("card", 2, 2)).next().usig()).isPresent();
    }

    /** The others would wait for ever for the messages that it has certified for its first owner. */
    @Test
    void noReplicaGetsTheCounterOfAnother() {
        ClusterChange replacement = ClusterChange.of(minbft).replaceReplica(new ReplicaId(0), "host", 7, newKey);
        assertRefused(replacement.usig(4, minbft.usig().orElseThrow().identity(new ReplicaId(0))), "same USIG");

        ClusterChange twice = ClusterChange.of(minbft).usig(0, usig("test", 9, 1));
        assertRefused(twice.usig(1, usig("test", 9, 1)), "same USIG");

        ClusterConfig later = begun(minbft, ClusterChange.of(minbft).usig(0, usig("test", 0, 1)));
        assertRefused(ClusterChange.of(later).usig(0, usig("test", 0, 2)).usig(1, usig("test", 0, 1)), "same USIG");
    }

    @Test
    void aReplicaThatClaimsTheCounterOfAnotherBlocksNoChange() {
        Bytes nonce = Bytes.wrap(new byte[32]);
        Bytes claimed = usig("test", 2, 1).encode();
        Renewal renewal =
                Renewal.of(minbft).with(new ReplicaId(2), nonce, claimed).with(new ReplicaId(3), nonce, claimed);
        ClusterConfig renewed = minbft.followedBy(renewal.encode(), new SequenceNumber(64), Digest.sha256());

        assertThat(ClusterChange.of(renewed).fastReads(true).next().usig()).isEqualTo(renewed.usig());
    }

    /** No replica could begin the next epoch. */
    @Test
    void aCounterBeyondTheLastEpochIsRefused() {
        assertRefused(ClusterChange.of(minbft).usig(0, usig("test", 0, 1 << 22)), "at most 4194303");
    }

    private static void assertRefused(ClusterChange change, String why) {
        assertThatThrownBy(change::next)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why);
    }
}
