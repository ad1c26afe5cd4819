package dev.quorate.transport;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterAdmin;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Limit;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicaFiles;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.storage.FileStore;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.junit.Ports;
import dev.quorate.testing.Counter;
import dev.quorate.testing.LocalCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A running cluster is changed while a client works. */
class ChangingClusterTest {

    @TempDir
    private Path directory;

    private final List<Replica> replicas = new ArrayList<>();
    private final List<Identity> nextKeys = new ArrayList<>();
    private final List<Identity> nextKeysOfClient = List.of(LocalCluster.newIdentity(), LocalCluster.newIdentity());
    private LocalCluster cluster;
    private ClusterAdmin admin;
    private Load load;

    @BeforeEach
    void start() throws IOException {
        cluster = LocalCluster.of(4, 3);
        for (int i = 0; i < 4; i++) {
            nextKeys.add(LocalCluster.newIdentity());
            replicas.add(start(cluster.config(), cluster.replica(i), "store-" + i, List.of(nextKeys.get(i))));
        }
        admin = ClusterAdmin.connect(
                cluster.config(),
                cluster.client(1),
                List.of(cluster.replica(0), cluster.replica(1), cluster.replica(2), cluster.replica(3)));
        load = new Load(BftClient.connect(cluster.config(), cluster.client(0), inForce -> nextKeysOfClient));
        load.start();
    }

    @AfterEach
    void stop() throws Exception {
        load.end();
        admin.close();
        replicas.forEach(Replica::close);
    }

    private Replica start(ClusterConfig config, Identity identity, String store, List<Identity> next)
            throws IOException {
        return Replica.builder()
                .cluster(config)
                .identity(identity)
                .service(new Counter())
                .storage(FileStore.in(directory.resolve(store)))
                .bootstrap(true)
                .files(new ReplicaFiles() {
                    @Override
                    public List<Identity> nextIdentities() {
                        return next;
                    }
                })
                .start();
    }

    @Test
    void aReplicaJoinsAndAnotherOneLeaves() throws Exception {
        Identity key = LocalCluster.newIdentity();
        ClusterConfig five =
                change(ClusterChange.of(admin.cluster()).addReplica("127.0.0.1", Ports.next(), publicOf(key)));
        Replica newcomer = start(five, key, "store-4", List.of());
        replicas.add(newcomer);
        load.awaitMore(50);
        eventually()
                .until(() -> newcomer.status().executed().isAfter(five.epoch().begin()));

        ClusterConfig four = change(ClusterChange.of(admin.cluster()).removeReplica(new ReplicaId(3)));
        load.awaitMore(50);

        assertThat(four.n()).isEqualTo(4);
        eventually().until(replicas.get(3)::isRemoved);
        assertThat(replicas.get(3).isRunning()).isFalse();
        assertThat(newcomer.id()).isEqualTo(new ReplicaId(3));
        // The removed one has tried to tell it how the epoch ended.
        assertThat(NettyRuntime.metrics(newcomer).rejections()).containsEntry(RejectionReason.UNKNOWN_SENDER, 0L);
    }

    @Test
    @DisplayName("R4: a replica gets another key, and restarts with it")
    void r4AReplicaGetsAnotherKey() throws Exception {
        ClusterConfig next =
                change(ClusterChange.of(admin.cluster()).replicaKey(new ReplicaId(2), publicOf(nextKeys.get(2))));
        load.awaitMore(20);
        replicas.remove(2).close();
        // With the file and the key of before, and then with the current ones only.
        replicas.add(2, start(cluster.config(), cluster.replica(2), "store-2", List.of(nextKeys.get(2))));
        load.awaitMore(20);
        replicas.remove(2).close();
        replicas.add(2, start(next, nextKeys.get(2), "store-2", List.of()));
        replicas.remove(1).close();

        // The others cannot go on without it.
        load.awaitMore(20);
        assertThat(replicas.get(1).cluster()).isEqualTo(next);
    }

    @Test
    void r4AClientGetsOtherKeysAndItsSessionGoesOn() throws Exception {
        for (Identity key : nextKeysOfClient) {
            load.awaitMore(20);
            ClusterConfig next = change(ClusterChange.of(admin.cluster()).clientKey(new ClientId(0), publicOf(key)));
            load.awaitMore(20);
            assertThat(load.client.cluster()).isEqualTo(next);
        }
    }

    @Test
    void limitsAndClientsChange() throws Exception {
        Identity another = LocalCluster.newIdentity();
        BftClient leaving = cluster.connect(2);
        ClusterConfig next = change(ClusterChange.of(admin.cluster())
                .limit(Limit.MAX_BATCH_REQUESTS, 17)
                .removeClient(new ClientId(2))
                .addClient(new ClientId(7), publicOf(another)));

        try (BftClient client = BftClient.connect(next, another)) {
            assertThat(client.invoke(Counter.add(0)).get()).hasSize(Long.BYTES);
        }
        assertThatThrownBy(() -> leaving.invoke(Counter.add(0)).get()).cause().isInstanceOf(InvocationException.class);
        load.awaitMore(2);
        assertThat(load.client.cluster().limits().get(Limit.MAX_BATCH_REQUESTS)).isEqualTo(17);
        leaving.close();
    }

    /** Otherwise all of them would have to connect anew at the same moment. */
    @Test
    void clientsStayConnected() throws Exception {
        try (TestPeer client = TestPeer.member(cluster, cluster.port(0), cluster.client(2), 1)) {
            for (int requests : new int[] {17, 18}) {
                change(ClusterChange.of(admin.cluster()).limit(Limit.MAX_BATCH_REQUESTS, requests));
                client.receive(); // How the epoch has ended.
                assertThat(new String(client.receive().toArray(), StandardCharsets.ISO_8859_1))
                        .as("the replica's HELLO in the next one")
                        .startsWith("QRTM");
            }
        }
    }

    /** It has one connection to each replica, over which it is told of one epoch after the other. */
    @Test
    void aClientThatMissedManyChangesFollowsAtOnce() throws Exception {
        ClusterConfig last = cluster.config();
        for (int requests = 1; requests <= 8; requests++) {
            last = change(ClusterChange.of(admin.cluster()).limit(Limit.MAX_BATCH_REQUESTS, requests));
        }
        try (BftClient client = cluster.connect(2)) {
            client.invoke(Counter.add(0)).get();
            assertThat(client.cluster()).isEqualTo(last);
        }
    }

    private ClusterConfig change(ClusterChange change) throws Exception {
        return admin.change(change).get();
    }

    private static PublicKey publicOf(Identity identity) throws Exception {
        return SignatureScheme.named(SignatureScheme.DEFAULT).publicKey(identity.key());
    }

    /** A client that counts without a break: each number has to come once, and in its order. */
    private static final class Load extends Thread {
        private final BftClient client;
        private volatile long last;
        private volatile boolean ending;
        private volatile Throwable failure;

        private Load(BftClient client) {
            this.client = client;
        }

        @Override
        public void run() {
            try {
                while (!ending) {
                    long next =
                            ByteBuffer.wrap(client.invoke(Counter.add(1)).get()).getLong();
                    if (next != last + 1) {
                        throw new AssertionError(next + " after " + last);
                    }
                    last = next;
                }
            } catch (Throwable e) {
                failure = e;
            }
        }

        private void awaitMore(long count) {
            long until = last + count;
            eventually().until(() -> last >= until || failure != null);
        }

        private void end() throws Exception {
            ending = true;
            join();
            client.close();
            assertThat(failure).isNull();
        }
    }
}
