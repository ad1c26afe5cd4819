package dev.quorate.transport;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SignedChange;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.wire.Envelope;
import dev.quorate.crypto.PublicKey;
import dev.quorate.junit.TestCluster;
import dev.quorate.junit.ports.Ports;
import dev.quorate.testing.ClusterKeys;
import dev.quorate.testing.Counter;
import dev.quorate.testing.FirstCasesInGate;
import dev.quorate.testing.Patience;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica is away while the cluster changes. Then the others need it. */
class AwayDuringChangeTest {
    @AutoClose
    private TestCluster cluster;

    /** Then it has another id, by which the others know it. */
    @Test
    @Tag("long")
    @Tag("long")
    @Tag("long")
    void aReplicaComesBackThoughAnotherOneHasLeft() throws Exception {
        open(5);
        comesBack(4, false, change -> change.removeReplica(new ReplicaId(0)));
    }

    @Test
    void aReplicaOfWhichNothingChangesComesBack() throws Exception {
        open(4);
        comesBack(3, false, change -> change.moveReplica(new ReplicaId(0), "127.0.0.1", Ports.next()));
    }

    /** Replica 0 dials all others, and all others dial replica 3. */
    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    @FirstCasesInGate
    void aReplicaComesBackThoughItHasGotAnotherKey(int away) throws Exception {
        open(4);
        PublicKey next =
                ClusterFolder.newKey(ClusterFolder.next(cluster.folder().replicaKey(away)));
        comesBack(away, false, change -> change.replicaKey(new ReplicaId(away), next));
    }

    @Test
    @Tag("long")
    void aReplicaThatFindsNoPeerAnyMoreComesBackWithTheCurrentConfiguration() throws Exception {
        open(4);
        comesBack(
                0,
                true,
                change -> change.moveReplica(new ReplicaId(1), "127.0.0.1", Ports.next())
                        .moveReplica(new ReplicaId(2), "127.0.0.1", Ports.next())
                        .moveReplica(new ReplicaId(3), "127.0.0.1", Ports.next()));
    }

    /** Each epoch begins with replica 0 as its primary. No timer helps here, and only one replica sends a result whole. */
    @Test
    @Tag("long")
    void nobodyWaitsInTheNextEpochForAReplicaThatIsDown() throws Exception {
        Limits patient = Patience.limits()
                .with(Limit.VIEW_TIMEOUT, 600_000)
                .with(Limit.CLIENT_RETRY, 600_000)
                .with(Limit.CLIENT_TIMEOUT, 3_600_000)
                .with(Limit.WHOLE_REPLY_BYTES, 0);
        cluster = TestCluster.of(Counter::new).limits(patient).open();
        try (BftClient client = cluster.connect(0)) {
            eventually()
                    .until(() -> cluster.replicas().stream()
                            .map(Replica::status)
                            .allMatch(each -> each.connectedReplicas().size() == 3 && each.connectedClients() == 1));
            client.invoke(Counter.add(1)).get();
            cluster.stop(0);
            ClusterConfig inForce = cluster.config();
            ClusterConfig next = ClusterChange.of(inForce).fastReads(false).next();
            client.change(SignedChange.of(inForce, next, cluster.folder().signers(inForce)))
                    .get();

            for (int sum = 2; sum < 10; sum++) {
                assertThat(client.invoke(Counter.add(1)).get()).isEqualTo(Counter.add(sum));
            }
        }
    }

    /** The key may be stolen, and later configurations are none of the thief's business. */
    @Test
    @Tag("long")
    void aReplacedKeyLearnsHowItsOwnEpochEndedAndNothingLater() throws Exception {
        cluster = TestCluster.of(Counter::new).manualStart().open();
        ClusterKeys keys = ClusterKeys.of(cluster);
        for (int number = 1; number < 4; number++) {
            cluster.start(number);
        }
        PublicKey next =
                ClusterFolder.newKey(ClusterFolder.next(cluster.folder().replicaKey(0)));
        cluster.change(change -> change.replicaKey(new ReplicaId(0), next));
        cluster.change(change -> change.fastReads(false));
        eventually().until(() -> cluster.replica(3).cluster().epoch().number() == 2);

        try (TestPeer inEpochOne = TestPeer.member(keys, keys.port(3), keys.replica(0), 1)) {
            assertThatIOException().isThrownBy(inEpochOne::receive);
        }
        eventually().ignoreExceptions().untilAsserted(() -> {
            try (TestPeer inEpochZero = TestPeer.member(keys, keys.port(3), keys.replica(0), 0)) {
                Envelope told = Envelope.unverified(inEpochZero.receive()).orElseThrow();
                assertThat(told.type()).isEqualTo(MessageType.HANDOVER);
                assertThat(told.membershipEpoch()).isZero();
            }
        });
    }

    private void open(int n) {
        cluster = TestCluster.of(Counter::new).replicas(n).open();
    }

    private void comesBack(int away, boolean getsConfiguration, UnaryOperator<ClusterChange> what) throws Exception {
        ClusterKeys first = ClusterKeys.of(cluster);
        BftClient client = cluster.client(0);
        client.invoke(Counter.add(1)).get();
        cluster.stop(away);
        ClusterConfig next = cluster.change(what);
        // One that was removed tells the others how the epoch ended, and stops after 5 seconds.
        eventually()
                .until(() ->
                        next.n() == first.config().n() || cluster.replica(0).isRemoved());
        // The folder is shared, so it is up to date. That of a replica that was away would not be.
        Replica back = getsConfiguration
                ? cluster.start(away)
                : cluster.start(
                        away,
                        new Counter(),
                        builder -> builder.cluster(first.config()).identity(first.replica(away)));

        eventually().until(() -> back.cluster().epoch().number() == 1);
        cluster.stop(1); // The one that may be faulty.
        assertThat(client.invoke(Counter.add(1)).get()).isNotEmpty();
    }
}
