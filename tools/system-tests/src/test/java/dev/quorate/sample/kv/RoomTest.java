package dev.quorate.sample.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.storage.DiskUse;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.format.KvLimits;
import dev.quorate.transport.NettyRuntime;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The disk of real replicas: its room comes back, its quota grows, and its loss is noticed. */
@Tag("long")
class RoomTest {
    private static final Bytes LARGE = Bytes.wrap(new byte[KvLimits.MAX_VALUE_BYTES]);

    private static TestCluster cluster(Protocol protocol, int replicas, long quotaMib) {
        return TestCluster.of(() -> KeyValueStore.onMap(quotaMib << 20))
                .protocol(protocol)
                .replicas(replicas)
                .open();
    }

    private static Bytes key(int number) {
        return Bytes.fromHex("%04x".formatted(number));
    }

    private static long mibOfMap(TestCluster cluster) {
        return DiskUse.of(cluster.folder().storeDirectory(0).resolve("map-rocksdb"))
                        .orElseThrow()
                        .usedBytes()
                >> 20;
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void anIdleClusterGivesBackTheRoomOfAMassDeletion(Protocol protocol) throws Exception {
        try (TestCluster cluster = cluster(protocol, 1, 1024)) {
            KvClient kv = new KvClient(cluster.client(0));
            for (int key = 0; key < 800; key++) {
                kv.put(key(key), LARGE).get();
            }
            cluster.await("all is stored", () -> mibOfMap(cluster) > 180);

            List<CompletableFuture<Boolean>> deletions =
                    IntStream.range(1, 800).mapToObj(key -> kv.delete(key(key))).toList();
            deletions.forEach(CompletableFuture::join);

            cluster.await("the room is back", () -> mibOfMap(cluster) < 100);
            assertThat(kv.get(key(0)).get()).contains(LARGE);
        }
    }

    @Test
    void aSignedChangeRaisesTheQuotaForGood() throws Exception {
        try (TestCluster cluster = cluster(Protocol.PBFT, 4, 1)) {
            KvClient kv = new KvClient(cluster.client(0));
            for (int key = 0; key < 3; key++) {
                kv.put(key(key), LARGE).get();
            }
            assertThatThrownBy(() -> kv.put(key(3), LARGE).get()).hasMessageContaining("quotaMib");
            cluster.await(
                    "the gauge",
                    () -> NettyRuntime.service(cluster.replica(0)).quotaRatios().get(Limit.QUOTA_MIB) > 0.75);

            cluster.change(change -> change.limit(Limit.QUOTA_MIB, 2));
            kv.put(key(3), LARGE).get();
            cluster.killAll();
            cluster.startAll();

            kv.put(key(4), LARGE).get();
            assertThat(kv.get(key(3)).get()).contains(LARGE);
        }
    }

    @Test
    void anIdleReplicaWhoseStoreIsDeletedStops() {
        try (TestCluster cluster = cluster(Protocol.PBFT, 4, 1)) {
            cluster.allowHalts();

            LocalCluster.delete(cluster.folder().storeDirectory(3));

            assertThat(cluster.awaitHalt(3)).hasMessageContaining("deleted or unmounted");
            assertThat(cluster.folder().storeDirectory(3)).doesNotExist();
        }
    }
}
