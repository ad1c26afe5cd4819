package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.PublicKey;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ClusterChangeTest {
    private final ConfigAndKeys keys = ConfigAndKeys.of(Protocol.PBFT, 8, 3, Limits.defaults());
    private final ClusterConfig four = first(4);

    /** The first {@code n} of the replicas that there are keys for. */
    private ClusterConfig first(int n) {
        ClusterConfig all = keys.config();
        return all.toBuilder().replicas(all.replicas().subList(0, n)).build();
    }

    private PublicKey keyOf(int replica) {
        return keys.config().replica(new ReplicaId(replica)).key();
    }

    private static ReplicaId id(int value) {
        return new ReplicaId(value);
    }

    /** The configuration once it is in force, as it stands in a file. */
    private static ClusterConfig begun(ClusterConfig before, ClusterChange change) {
        Bytes yaml = Bytes.wrap(change.next().toYaml().getBytes(StandardCharsets.UTF_8));
        ClusterConfig next = before.followedBy(yaml, new SequenceNumber(64), Digest.sha256(yaml));
        assertThat(ClusterConfig.parse(next.toYaml())).isEqualTo(next);
        return next;
    }

    @Test
    void aReplacementUnderTheSameNumberNeedsADecisionAboutBackups() {
        ClusterConfig four =
                ConfigAndKeys.of(Protocol.PBFT, 4, 2, Limits.defaults()).config();
        ClusterConfig granted = begun(four, ClusterChange.of(four).mayBackUp(new ClientId(1), true));

        assertThatThrownBy(ClusterChange.of(granted).replaceReplica(id(3), 3, "host", 9, keyOf(5))::next)
                .hasMessageContaining("mayBackUp");
    }

    @Test
    void severalThingsChangeAtOnce() {
        ClusterConfig next = begun(
                four,
                ClusterChange.of(four)
                        .addReplica("host", 7, keyOf(4))
                        .moveReplica(id(1), "elsewhere", 8)
                        .replicaKey(id(2), keyOf(5))
                        .removeClient(new ClientId(0))
                        .limit(Limit.PIPELINE_DEPTH, 3)
                        .fastReads(true)
                        .administrators(1, List.of(keyOf(6), keyOf(7))));

        assertThat(next.n()).isEqualTo(5);
        assertThat(next.replica(id(1)).host()).isEqualTo("elsewhere");
        assertThat(next.replica(id(2)).key()).isEqualTo(keyOf(5));
        assertThat(next.clients()).hasSize(2);
        assertThat(next.limits().get(Limit.PIPELINE_DEPTH)).isEqualTo(3);
        assertThat(next.fastReads()).isTrue();
        assertThat(next.epoch().number()).isEqualTo(1);
        assertThat(SignedChange.needed(next)).isEqualTo(1);
    }

    @Test
    void aReplicaKeepsItsNumberWhateverItsIdIs() {
        ClusterConfig five = begun(four, ClusterChange.of(four).addReplica("host", 7, keyOf(4)));
        ClusterConfig next = begun(five, ClusterChange.of(five).removeReplica(id(0)));

        assertThat(next.replicaNumbered(0)).isEmpty();
        assertThat(next.replicaNumbered(1).orElseThrow().id()).isEqualTo(id(0));
        assertThat(next.replicaNumbered(4).orElseThrow().id()).isEqualTo(id(3));

        // Another machine in the place of one is another replica.
        ClusterConfig last = begun(next, ClusterChange.of(next).replaceReplica(id(0), "host", 9, keyOf(5)));
        assertThat(last.replicaNumbered(1)).isEmpty();
        assertThat(last.replica(id(0)).number()).isEqualTo(5);
        assertRefused(ClusterChange.of(last).addReplica(5, "host", 10, keyOf(6)), "two replicas have the number 5");
    }

    @Test
    void whatWouldEndangerTheQuorumIsRefusedWithTheReason() {
        assertRefused(
                ClusterChange.of(four).removeReplica(id(0)).removeReplica(id(1)),
                "2 of 4 replicas cannot leave or be replaced at once: at most 1");
        assertRefused(
                ClusterChange.of(four)
                        .addReplica("host", 1, keyOf(4))
                        .addReplica("host", 2, keyOf(5))
                        .addReplica("host", 3, keyOf(6)),
                "of 7 replicas 5 have to work, and only 4 are members already");
        assertRefused(ClusterChange.of(four).addReplica("host", 1, keyOf(0)), "same key");
        assertThatThrownBy(() -> ClusterChange.of(four).removeReplica(id(4))).hasMessageContaining("no replica 4");
        assertThatThrownBy(() -> ClusterChange.of(four).addClient(new ClientId(1), keyOf(5)))
                .hasMessageContaining("client 1 already");
    }

    /** Replicas of the previous release refuse this change, so accepting it would split the cluster. */
    @Test
    void aChangeBelowLevel6MayNotNameItsLimitEvenWithTheDefault() {
        ClusterConfig old = four.toBuilder().versions(new Versions(5, 0)).build();
        String yaml = ClusterChange.of(old)
                .limit(Limit.PIPELINE_DEPTH, 3)
                .next()
                .toYaml()
                .replace("pipelineDepth: 3", "keptResultSeconds: " + Limit.KEPT_RESULT_SECONDS.defaultValue());
        SignedChange change = new SignedChange(Bytes.wrap(yaml.getBytes(StandardCharsets.UTF_8)), new TreeMap<>());

        assertThatThrownBy(() -> change.next(old)).hasMessageContaining("unknown key 'keptResultSeconds'");
    }

    /** At level 1, the reason is a replicated result. */
    @Test
    void anUnusableAdministratorKeyIsRefusedInTheWordsOfEarlierReleases() {
        PublicKey unusable = new PublicKey(four.signatureScheme(), Bytes.wrap(new byte[32]));
        ClusterConfig old = four.toBuilder()
                .versions(Versions.FIRST)
                .limits(Limits.defaults())
                .administrators(new Administrators(1, List.of(unusable)))
                .build();
        SignedChange change = new SignedChange(Bytes.EMPTY, new TreeMap<>(Map.of(0, Bytes.wrap(new byte[64]))));

        assertThatThrownBy(() -> change.verify(old)).hasMessage("administrator 0 has no usable key");
    }

    private static void assertRefused(ClusterChange change, String why) {
        assertThatThrownBy(change::next)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why);
    }

    /** A client whose request or result is too large in the next epoch would never get on. */
    @Test
    void sizesOfWhatClientsWaitForCannotBeLowered() {
        for (Limit size : List.of(Limit.MAX_OPERATION_BYTES, Limit.MAX_RESULT_BYTES)) {
            int now = four.limits().get(size);
            assertThat(ClusterChange.of(four)
                            .limit(size, now + 1)
                            .next()
                            .limits()
                            .get(size))
                    .isEqualTo(now + 1);
            assertRefused(ClusterChange.of(four).limit(size, now - 1), size.configName() + " cannot be lowered");
        }
        assertRefused(ClusterChange.of(four).limit(Limit.MAX_FRAME_BYTES, 8192), "maxFrameBytes cannot be changed");
    }

    @Test
    void aReplicaGetsNoAddressThatAnotherOneKeeps() {
        ReplicaInfo one = four.replica(id(1));
        String taken = "that is the address of replica 1";
        assertRefused(ClusterChange.of(four).addReplica(one.host(), one.port(), keyOf(4)), taken);
        assertRefused(ClusterChange.of(four).moveReplica(id(2), one.host(), one.port()), taken);
        assertRefused(ClusterChange.of(four).removeReplica(id(1)).moveReplica(id(2), one.host(), one.port()), taken);

        ClusterConfig replaced = ClusterChange.of(four)
                .replaceReplica(id(1), one.host(), one.port(), keyOf(4))
                .next();
        assertThat(replaced.replica(id(1)).port()).isEqualTo(one.port());
    }

    @Test
    void aChangeNeedsAQuorumOfReplicasOrAsManyAdministratorsAsTheClusterSays() {
        ClusterChange change = ClusterChange.of(four).limit(Limit.PIPELINE_DEPTH, 3);
        SignedChange one = SignedChange.of(four, change.next(), List.of(keys.replica(0)));
        SignedChange two = SignedChange.of(four, change.next(), List.of(keys.replica(1), keys.replica(3)));

        assertThatThrownBy(() -> two.verify(four)).hasMessageContaining("has 2 signatures, and needs 3");
        assertThat(one.with(two).verify(four)).isEqualTo(change.next());
        assertThat(SignedChange.decode(one.with(two).encode())).isEqualTo(one.with(two));
        assertThatThrownBy(() -> SignedChange.of(four, change.next(), List.of(keys.client(0))))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("not one of those that may change this cluster");

        ClusterConfig administered = four.withAdministrators(new Administrators(2, List.of(keyOf(5), keyOf(6))));
        ClusterChange another = ClusterChange.of(administered).limit(Limit.PIPELINE_DEPTH, 3);
        SignedChange good = SignedChange.of(administered, another.next(), List.of(keys.replica(5), keys.replica(6)));
        assertThat(good.verify(administered)).isEqualTo(another.next());
    }

    @Test
    void nobodySignsForAnotherOneTwiceOrForAnotherCluster() {
        ClusterConfig next =
                ClusterChange.of(four).limit(Limit.PIPELINE_DEPTH, 3).next();
        SignedChange signed = SignedChange.of(four, next, List.of(keys.replica(0), keys.replica(1), keys.replica(2)));
        TreeMap<Integer, Bytes> moved = new TreeMap<>(signed.signatures());
        moved.put(3, moved.remove(2));

        assertThatThrownBy(() -> new SignedChange(signed.configuration(), moved).verify(four))
                .hasMessageContaining("not that of administrator 3");
        ClusterConfig other = four.toBuilder()
                .clusterId(
                        Bytes.wrap(Digest.sha256(Bytes.EMPTY).toBytes().last(16).toArray()))
                .build();
        assertThatThrownBy(() -> signed.verify(other)).hasMessageContaining("not that of administrator 0");
        ClusterConfig later = begun(four, ClusterChange.of(four));
        assertThatThrownBy(() -> signed.verify(later)).hasMessageContaining("not one of epoch 1");
    }

    @Test
    void whateverTheBytesAreTheyAreRefused() {
        for (String hex : List.of("", "00", "7fffffff", "0000000100000000ffffffff", "00000001000000007fffffff00")) {
            assertThatThrownBy(() -> SignedChange.decode(Bytes.fromHex(hex)))
                    .as(hex)
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void theLastClientStays() {
        ClusterChange change = ClusterChange.of(four);
        four.clients().forEach(client -> change.removeClient(client.id()));

        assertThatThrownBy(change::next).hasMessageContaining("at least one client");
    }
}
