package dev.quorate.transport;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterAdmin;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Identity;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicaFiles;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SignedChange;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.storage.FileStore;
import dev.quorate.core.wire.Envelope;
import dev.quorate.crypto.PublicKey;
import dev.quorate.junit.Ports;
import dev.quorate.testing.Counter;
import dev.quorate.testing.LocalCluster;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica is away while the cluster changes. Then the others need it. */
class AwayDuringChangeTest {
    private interface Change {
        ClusterChange of(ClusterChange change) throws Exception;
    }

    @TempDir
    private Path directory;

    private final List<Identity> nextKeys = new ArrayList<>();

    /** Then it has another id, by which the others know it. */
    @Test
    void aReplicaComesBackThoughAnotherOneHasLeft() throws Exception {
        comesBack(5, 4, change -> change.removeReplica(new ReplicaId(0)));
    }

    @Test
    void aReplicaOfWhichNothingChangesComesBack() throws Exception {
        comesBack(4, 3, change -> change.moveReplica(new ReplicaId(0), "127.0.0.1", Ports.next()));
    }

    /** Replica 0 dials all others, and all others dial replica 3. */
    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void aReplicaComesBackThoughItHasGotAnotherKey(int away) throws Exception {
        PublicKey next = ClusterFolder.newKey(directory.resolve("next.key"));
        nextKeys.add(Identity.load(directory.resolve("next.key")));
        comesBack(4, away, change -> change.replicaKey(new ReplicaId(away), next));
    }

    @Test
    void aReplicaThatFindsNoPeerAnyMoreComesBackWithTheCurrentConfiguration() throws Exception {
        comesBack(
                4,
                0,
                true,
                change -> change.moveReplica(new ReplicaId(1), "127.0.0.1", Ports.next())
                        .moveReplica(new ReplicaId(2), "127.0.0.1", Ports.next())
                        .moveReplica(new ReplicaId(3), "127.0.0.1", Ports.next()));
    }

    /** Each epoch begins with replica 0 as its primary. No timer helps here, and only one replica sends a result whole. */
    @Test
    void nobodyWaitsInTheNextEpochForAReplicaThatIsDown() throws Exception {
        Limits patient = Patience.limits()
                .with(Limit.VIEW_TIMEOUT, 600_000)
                .with(Limit.CLIENT_RETRY, 600_000)
                .with(Limit.CLIENT_TIMEOUT, 3_600_000)
                .with(Limit.WHOLE_REPLY_BYTES, 0);
        LocalCluster cluster = LocalCluster.of(4, 1, patient);
        List<Replica> replicas = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            replicas.add(start(cluster, i, cluster.config()));
        }
        List<Identity> keys = List.of(cluster.replica(1), cluster.replica(2), cluster.replica(3));
        try (BftClient client = cluster.connect(0)) {
            eventually()
                    .until(() -> replicas.stream()
                            .map(Replica::status)
                            .allMatch(each -> each.connectedReplicas().size() == 3 && each.connectedClients() == 1));
            client.invoke(Counter.add(1)).get();
            replicas.get(0).close();
            ClusterConfig next =
                    ClusterChange.of(cluster.config()).fastReads(true).next();
            client.change(SignedChange.of(cluster.config(), next, keys)).get();

            for (int sum = 2; sum < 10; sum++) {
                assertThat(client.invoke(Counter.add(1)).get()).isEqualTo(Counter.add(sum));
            }
        } finally {
            replicas.forEach(Replica::close);
        }
    }

    /** The key may be stolen, and later configurations are none of the thief's business. */
    @Test
    void aReplacedKeyLearnsHowItsOwnEpochEndedAndNothingLater() throws Exception {
        LocalCluster cluster = LocalCluster.of(4, 2);
        List<Replica> replicas = new ArrayList<>();
        List<Identity> keys = new ArrayList<>();
        for (int i = 1; i < 4; i++) {
            replicas.add(start(cluster, i, cluster.config()));
            keys.add(cluster.replica(i));
        }
        PublicKey next = ClusterFolder.newKey(directory.resolve("next.key"));
        try (ClusterAdmin admin = ClusterAdmin.connect(cluster.config(), cluster.client(1), keys)) {
            admin.change(ClusterChange.of(admin.cluster()).replicaKey(new ReplicaId(0), next))
                    .get();
            admin.change(ClusterChange.of(admin.cluster()).fastReads(true)).get();
            eventually().until(() -> replicas.get(2).cluster().epoch().number() == 2);

            try (TestPeer inEpochOne = TestPeer.member(cluster, cluster.port(3), cluster.replica(0), 1)) {
                assertThatIOException().isThrownBy(inEpochOne::receive);
            }
            eventually().ignoreExceptions().untilAsserted(() -> {
                try (TestPeer inEpochZero = TestPeer.member(cluster, cluster.port(3), cluster.replica(0), 0)) {
                    Envelope told = Envelope.unverified(inEpochZero.receive()).orElseThrow();
                    assertThat(told.type()).isEqualTo(MessageType.HANDOVER);
                    assertThat(told.membershipEpoch()).isZero();
                }
            });
        } finally {
            replicas.forEach(Replica::close);
        }
    }

    private void comesBack(int n, int away, Change what) throws Exception {
        comesBack(n, away, false, what);
    }

    private void comesBack(int n, int away, boolean getsConfiguration, Change what) throws Exception {
        LocalCluster cluster = LocalCluster.of(n, 2);
        List<Replica> replicas = new ArrayList<>();
        List<Identity> keys = new ArrayList<>();
        for (int i = 0; i < n; i++) {
            replicas.add(start(cluster, i, cluster.config()));
            keys.add(cluster.replica(i));
        }
        try (ClusterAdmin admin = ClusterAdmin.connect(cluster.config(), cluster.client(1), keys);
                BftClient client = cluster.connect(0)) {
            client.invoke(Counter.add(1)).get();
            replicas.get(away).close();
            admin.change(what.of(ClusterChange.of(admin.cluster()))).get();
            // One that was removed tells the others how the epoch ended, and stops after 5 seconds.
            eventually().until(() -> admin.cluster().n() == n || replicas.get(0).isRemoved());
            replicas.set(away, start(cluster, away, getsConfiguration ? admin.cluster() : cluster.config()));

            eventually().until(() -> replicas.get(away).cluster().epoch().number() == 1);
            replicas.get(1).close(); // The one that may be faulty.
            assertThat(client.invoke(Counter.add(1)).get()).isNotEmpty();
        } finally {
            replicas.forEach(Replica::close);
        }
    }

    private Replica start(LocalCluster cluster, int id, ClusterConfig config) throws IOException {
        return Replica.builder()
                .cluster(config)
                .identity(cluster.replica(id))
                .service(new Counter())
                .storage(FileStore.in(directory.resolve("store-" + id)))
                .bootstrap(true)
                .files(new ReplicaFiles() {
                    @Override
                    public List<Identity> nextIdentities() {
                        return nextKeys;
                    }
                })
                .start();
    }
}
