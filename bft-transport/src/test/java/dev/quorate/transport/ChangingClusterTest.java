package dev.quorate.transport;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Limit;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicaId;
import dev.quorate.crypto.PublicKey;
import dev.quorate.junit.TestCluster;
import dev.quorate.junit.ports.Ports;
import dev.quorate.testing.ClusterKeys;
import dev.quorate.testing.Counter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A running cluster is changed while a client works. */
class ChangingClusterTest {

    @RegisterExtension
    final TestCluster cluster =
            TestCluster.of(Counter::new).clients(3).administrators(0).build();

    private ClusterFolder folder;
    private ClusterKeys first;
    private Load load;

    @BeforeEach
    void start() throws IOException {
        folder = cluster.folder();
        first = ClusterKeys.of(cluster);
        load = new Load(cluster.connect(0));
        load.start();
    }

    @AfterEach
    void stop() throws Exception {
        load.end();
    }

    @Test
    void aReplicaJoinsAndAnotherOneLeaves() throws Exception {
        PublicKey key = ClusterFolder.newKey(folder.replicaKey(4));
        folder.markAsNew(4);
        ClusterConfig five = cluster.change(change -> change.addReplica("127.0.0.1", Ports.next(), key));
        Replica newcomer = cluster.start(4);
        load.awaitMore(50);
        eventually()
                .until(() -> newcomer.status().executed().isAfter(five.epoch().begin()));

        ClusterConfig four = cluster.change(change -> change.removeReplica(new ReplicaId(3)));
        load.awaitMore(50);

        assertThat(four.n()).isEqualTo(4);
        eventually().until(cluster.replica(3)::isRemoved);
        assertThat(cluster.replica(3).isRunning()).isFalse();
        assertThat(newcomer.id()).isEqualTo(new ReplicaId(3));
        // The removed one has tried to tell it how the epoch ended.
        assertThat(NettyRuntime.metrics(newcomer).rejections()).containsEntry(RejectionReason.UNKNOWN_SENDER, 0L);
    }

    @Test
    @DisplayName("R4: a replica gets another key, and restarts with it")
    @Tag("long")
    void r4AReplicaGetsAnotherKey() throws Exception {
        PublicKey key = ClusterFolder.newKey(ClusterFolder.next(folder.replicaKey(2)));
        ClusterConfig next = cluster.change(change -> change.replicaKey(new ReplicaId(2), key));
        load.awaitMore(20);
        cluster.stop(2);
        // With the file and the key of before, and then with the current ones only.
        cluster.start(
                2, new Counter(), builder -> builder.cluster(first.config()).identity(first.replica(2)));
        load.awaitMore(20);
        cluster.restart(2);
        cluster.stop(1);

        // The others cannot go on without it.
        load.awaitMore(20);
        assertThat(cluster.replica(2).cluster()).isEqualTo(next);
    }

    @Test
    @Tag("long")
    void r4AClientGetsOtherKeysAndItsSessionGoesOn() throws Exception {
        for (int round = 0; round < 2; round++) {
            PublicKey key = ClusterFolder.newKey(ClusterFolder.next(folder.clientKey(0)));
            load.awaitMore(20);
            ClusterConfig next = cluster.change(change -> change.clientKey(new ClientId(0), key));
            load.awaitMore(20);
            assertThat(load.client.cluster()).isEqualTo(next);
        }
    }

    @Test
    @Tag("long")
    void limitsAndClientsChange() throws Exception {
        PublicKey another = ClusterFolder.newKey(folder.clientKey(7));
        BftClient leaving = cluster.connect(2);
        cluster.change(change -> change.limit(Limit.MAX_BATCH_REQUESTS, 17)
                .removeClient(new ClientId(2))
                .addClient(new ClientId(7), another));

        try (BftClient client = cluster.connect(7)) {
            assertThat(client.invoke(Counter.add(0)).get()).hasSize(Long.BYTES);
        }
        assertThatThrownBy(() -> leaving.invoke(Counter.add(0)).get()).cause().isInstanceOf(InvocationException.class);
        load.awaitMore(2);
        assertThat(load.client.cluster().limits().get(Limit.MAX_BATCH_REQUESTS)).isEqualTo(17);
    }

    /** Otherwise all of them would have to connect anew at the same moment. */
    @Test
    @Tag("long")
    void clientsStayConnected() throws Exception {
        try (TestPeer client = TestPeer.member(first, first.port(0), first.client(2), 1)) {
            for (int requests : new int[] {17, 18}) {
                cluster.change(change -> change.limit(Limit.MAX_BATCH_REQUESTS, requests));
                client.receive(); // How the epoch has ended.
                assertThat(new String(client.receive().toArray(), StandardCharsets.ISO_8859_1))
                        .as("the replica's HELLO in the next one")
                        .startsWith("QRTM");
            }
        }
    }

    /** It has one connection to each replica, over which it is told of one epoch after the other. */
    @Test
    @Tag("long")
    void aClientThatMissedManyChangesFollowsAtOnce() throws Exception {
        ClusterConfig last = cluster.config();
        for (int requests : new int[] {1, 2, 3, 4, 5, 6, 7, 8}) {
            last = cluster.change(change -> change.limit(Limit.MAX_BATCH_REQUESTS, requests));
        }
        try (BftClient client = first.connect(2)) {
            client.invoke(Counter.add(0)).get();
            assertThat(client.cluster()).isEqualTo(last);
        }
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
