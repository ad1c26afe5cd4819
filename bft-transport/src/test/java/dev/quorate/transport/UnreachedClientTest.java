package dev.quorate.transport;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ClientInfo;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Identity;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.client.Failures;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.ClusterKeys;
import dev.quorate.testing.Counter;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients that the replicas do not hear, or do not want. */
class UnreachedClientTest {
    private final List<AutoCloseable> open = new ArrayList<>();

    @AutoClose
    private TestCluster cluster;

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable closeable : open) {
            closeable.close();
        }
    }

    private ClusterKeys start(Limits limits) throws IOException {
        cluster = TestCluster.of(Counter::new).clients(1).limits(limits).open();
        return ClusterKeys.of(cluster);
    }

    private static ClusterConfig changed(
            ClusterConfig config, List<ReplicaInfo> replicas, List<ClientInfo> clients, Limits limits) {
        return config.toBuilder()
                .replicas(replicas)
                .clients(clients)
                .limits(limits)
                .build();
    }

    @Test
    @Tag("long")
    void anEvictedClientSaysSoAndGoesOnWithANewSession() throws IOException {
        start(Patience.limits().with(Limit.SESSIONS_PER_CLIENT, 1));
        try (BftClient evicted = cluster.connect(0)) {
            evicted.invoke(Counter.add(1)).join();
            try (BftClient other = cluster.connect(0)) {
                other.invoke(Counter.add(1)).join();
            }
            assertThatThrownBy(() -> evicted.invoke(Counter.add(1)).join())
                    .hasCauseInstanceOf(InvocationException.class)
                    .hasMessageContaining("sessionsPerClient");
            assertThat(Counter.sum(evicted.invoke(Counter.add(1)).join())).isEqualTo(3);
        }
    }

    /**
     * A firewall forgets the connections of an idle client, and drops what comes over them. Nobody is told, and nothing helps
     * but to dial again.
     */
    @Test
    @DisplayName("N5 All connections of a client die without a word, and its next request gets its answer in time")
    @Tag("long")
    void n5SilentConnectionsAreReplaced() throws IOException {
        ClusterKeys keys = start(Patience.limits());
        List<SilentLink> links = new ArrayList<>();
        List<ReplicaInfo> replicas = new ArrayList<>();
        for (ReplicaInfo replica : cluster.config().replicas()) {
            SilentLink link = new SilentLink(replica.port());
            open.add(link);
            links.add(link);
            replicas.add(new ReplicaInfo(replica.id(), "127.0.0.1", link.port(), replica.key()));
        }
        // The client waits as long as this test may take, and sends nothing twice over a connection.
        ClusterConfig patient = changed(
                cluster.config(),
                replicas,
                cluster.config().clients(),
                Patience.limits().with(Limit.CLIENT_TIMEOUT, 600_000).with(Limit.CLIENT_RETRY, 600_000));
        try (BftClient client = BftClient.connect(patient, keys.client(0))) {
            assertThat(Counter.sum(client.invoke(Counter.add(1)).join())).isEqualTo(1);
            links.forEach(SilentLink::cut);
            assertThat(Counter.sum(client.invoke(Counter.add(1)).join())).isEqualTo(2);
        }
    }

    @Test
    @DisplayName("N5 All connections die silently, also those between replicas, and the next request is answered")
    @Tag("long")
    void n5SilentConnectionsBetweenReplicasAreReplacedToo() throws Exception {
        cluster = TestCluster.of(Counter::new)
                .limit(Limit.CLIENT_TIMEOUT, 600_000)
                .manualStart()
                .open();
        ClusterKeys keys = ClusterKeys.of(cluster);
        ClusterConfig config = cluster.config();
        List<SilentLink> links = new ArrayList<>();

        // A replica dials only those with higher ids. These start first, and it knows them by their links.
        for (int id = 3; id >= 0; id--) {
            ClusterConfig known = config;
            cluster.start(id, new Counter(), builder -> builder.cluster(known));
            SilentLink link = new SilentLink(keys.port(id));
            open.add(link);
            links.add(link);
            List<ReplicaInfo> members = new ArrayList<>(config.replicas());
            ReplicaInfo real = members.get(id);
            members.set(id, new ReplicaInfo(real.id(), "127.0.0.1", link.port(), real.key()));
            config = changed(config, members, config.clients(), config.limits());
        }
        try (BftClient client = BftClient.connect(config, keys.client(0))) {
            assertThat(Counter.sum(client.invoke(Counter.add(1)).join())).isEqualTo(1);
            eventually()
                    .until(() -> cluster.replicas().stream()
                            .map(Replica::status)
                            .allMatch(status ->
                                    status.connectedReplicas().size() == 3 && status.connectedClients() == 1));
            links.forEach(SilentLink::cut);
            assertThat(Counter.sum(client.invoke(Counter.add(1)).get())).isEqualTo(2);
        }
    }

    /** A client's key was added to its own copy of the configuration, and the replicas were not given the new one. */
    @Test
    @DisplayName("K2 A client whose key the replicas do not know is told so")
    void k2AClientWhoseKeyIsUnknownIsToldSo() throws Exception {
        start(Patience.limits());
        Identity added = ClusterKeys.newIdentity();
        List<ClientInfo> clients = new ArrayList<>(cluster.config().clients());
        clients.add(new ClientInfo(new ClientId(1), publicKey(added)));
        assertRefused(
                changed(cluster.config(), cluster.config().replicas(), clients, impatient()),
                added,
                "replica 0, replica 1, replica 2, replica 3: it does not know this key",
                4);
    }

    @Test
    @DisplayName("K1 A client of another cluster is told so")
    void k1AClientOfAnotherClusterIsToldSo() throws Exception {
        ClusterKeys keys = start(Patience.limits());
        ClusterConfig other = keys.withOtherClusterId().config();
        assertRefused(
                changed(other, other.replicas(), other.clients(), impatient()),
                keys.client(0),
                "a different clusterId",
                0);
    }

    private static Limits impatient() {
        return Patience.limits().with(Limit.CLIENT_TIMEOUT, 500);
    }

    /** A call that times out names the refusals that have arrived by then, so this calls until all have. */
    private static void assertRefused(ClusterConfig config, Identity identity, String refusal, int keyRefusals) {
        try (BftClient client = BftClient.connect(config, identity)) {
            eventually()
                    .untilAsserted(() -> assertThatThrownBy(
                                    () -> client.invoke(Counter.add(1)).join())
                            .cause()
                            .isInstanceOfSatisfying(
                                    InvocationException.class,
                                    e -> assertThat(Failures.keyRefusals(e)).isEqualTo(keyRefusals))
                            .hasMessageContaining("not enough replicas answered in time")
                            .hasMessageContaining(refusal)
                            .hasCauseInstanceOf(ConfigException.class));
        }
    }

    /**
     * Many machines have their own name in their hosts file, with the loopback address. Others know the right one, so a
     * replica that is configured by name does not ask what the name means at home, and starts without any name server.
     */
    @Test
    void aReplicaThatIsConfiguredByNameListensWhateverTheNameMeansAtHome() throws Exception {
        cluster = TestCluster.of(Counter::new).replicas(1).manualStart().open();
        ClusterConfig config = cluster.config();
        ReplicaInfo real = config.replicas().get(0);
        ReplicaInfo named = new ReplicaInfo(new ReplicaId(0), "replica-0.invalid", real.port(), real.key());
        cluster.start(
                0,
                new Counter(),
                builder -> builder.cluster(changed(config, List.of(named), config.clients(), config.limits())));
        try (BftClient client = cluster.connect(0)) {
            assertThat(Counter.sum(client.invoke(Counter.add(1)).join())).isEqualTo(1);
        }
    }

    private static dev.quorate.crypto.PublicKey publicKey(Identity identity) throws InvalidKeyException {
        return SignatureScheme.named(SignatureScheme.DEFAULT).publicKey(identity.key());
    }
}
