package dev.quorate.sample.guide;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.Administrators;
import dev.quorate.core.BftClient;
import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ClientInfo;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.Epoch;
import dev.quorate.core.Identity;
import dev.quorate.core.Limits;
import dev.quorate.core.Operation;
import dev.quorate.core.Protocol;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.Versions;
import dev.quorate.core.storage.MemoryStore;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.PrivateKey;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.files.KeyFiles;
import dev.quorate.junit.ports.Ports;
import dev.quorate.trace.BoundedTrace;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the guides to embedding a replica and to byte-level services show works. */
class EmbeddingGuideTest {
    private static final SignatureScheme SCHEME = SignatureScheme.named(SignatureScheme.DEFAULT);
    private static final SecureRandom RANDOM = new SecureRandom();

    private final PrivateKey replicaKey = SCHEME.generate(RANDOM);
    private final PrivateKey clientKey = SCHEME.generate(RANDOM);

    private ClusterConfig cluster() throws Exception {
        // One replica alone tolerates no fault, but it is a cluster.
        ReplicaInfo replica =
                new ReplicaInfo(new ReplicaId(0), "127.0.0.1", Ports.next(), SCHEME.publicKey(replicaKey));
        return new ClusterConfig(
                        ClusterConfig.newClusterId(RANDOM),
                        Protocol.PBFT,
                        SCHEME.name(),
                        List.of(replica),
                        List.of(new ClientInfo(new ClientId(0), SCHEME.publicKey(clientKey))),
                        Limits.defaults(),
                        false,
                        Optional.empty(),
                        Administrators.NONE,
                        Epoch.FIRST,
                        Versions.newest(0))
                .withVersions(Versions.newest(0));
    }

    @Test
    void theLedgerWorksAndItsReplicaIsTraced(@TempDir Path dir) throws Exception {
        ClusterConfig cluster = cluster();
        BoundedTrace recorder = new BoundedTrace(1000);
        try (Replica replica =
                        Embedding.startTraced(cluster, new Identity(replicaKey), dir.resolve("store"), true, recorder);
                BftClient client = BftClient.connect(cluster, new Identity(clientKey))) {
            byte[] balance = client.invoke(Embedding.deposit("alice", 50)).join();
            assertThat(ByteBuffer.wrap(balance).getLong()).isEqualTo(50);
            assertThat(Embedding.withdraw(client, "alice", 60)).isEmpty();
            assertThatThrownBy(client.invoke(Embedding.deposit("alice", -60))::join)
                    .hasRootCauseMessage("the account has 50 only");
            assertThat(Embedding.withdraw(client, "alice", 20)).isEqualTo(OptionalLong.of(30));
            assertThat(replica.isRunning()).isTrue();
        }
        Path page = dir.resolve("replica-0.html");
        Embedding.draw(recorder, page);
        assertThat(Files.readString(page)).contains("REQUEST", "REPLY");
    }

    @Test
    void aReplicaStartsFromFiles(@TempDir Path dir) throws Exception {
        ClusterConfig cluster = cluster();
        Files.writeString(dir.resolve("cluster.yaml"), cluster.toYaml());
        KeyFiles.write(dir.resolve("replica-0.key"), replicaKey);
        Files.writeString(dir.resolve("replica-0.new"), "never started");
        try (Replica replica = Embedding.start(dir);
                BftClient client = BftClient.connect(cluster, new Identity(clientKey))) {
            assertThat(client.invoke(Embedding.deposit("alice", 50)).join()).hasSize(Long.BYTES);
            assertThat(replica.isRunning()).isTrue();
        }
        assertThat(dir.resolve("replica-0.new")).doesNotExist();
    }

    @Test
    void alarmsAreTold() throws Exception {
        ClusterConfig cluster = cluster();
        List<String> told = new CopyOnWriteArrayList<>();
        Replica.builder()
                .cluster(cluster)
                .identity(new Identity(replicaKey))
                .service(new Ledger())
                .storage(owner -> MemoryStore.open())
                .bootstrap(true)
                .listener(new Alarms(told::add))
                .start()
                .close();
        eventually().until(() -> told.contains("the replica has stopped"));
    }

    @Test
    void theExchangeWorksWithFastReads() throws Exception {
        ClusterConfig cluster = cluster().toBuilder().fastReads(true).build();
        try (Replica replica = Replica.builder()
                        .cluster(cluster)
                        .identity(new Identity(replicaKey))
                        .service(new Exchange(() -> 117))
                        .storage(owner -> MemoryStore.open())
                        .bootstrap(true)
                        .start();
                BftClient client = BftClient.connect(cluster, new Identity(clientKey))) {
            byte[] ten = ByteBuffer.allocate(Long.BYTES).putLong(10).array();
            assertThat(ByteBuffer.wrap(client.invoke(ten).join()).getLong()).isEqualTo(1170);
            assertThat(Embedding.eurosChanged(client)).isEqualTo(10);
            assertThat(replica.isRunning()).isTrue();
        }
    }

    @Test
    void theExchangeRefusesWhatIsFarFromItsOwnRate() {
        Exchange exchange = new Exchange(() -> 117);
        assertThat(exchange.accepts(List.of(), new Exchange(() -> 122).predict(List.of())))
                .isTrue();
        assertThat(exchange.accepts(List.of(), new Exchange(() -> 123).predict(List.of())))
                .isFalse();
        assertThat(exchange.accepts(List.of(), new byte[0])).isFalse();
    }

    @Test
    void equalLedgersWriteEqualBytes() throws Exception {
        Ledger one = new Ledger();
        Ledger other = new Ledger();
        for (String account : List.of("bob", "alice", "carol")) {
            one.execute(operation(account));
        }
        for (String account : List.of("carol", "bob", "alice")) {
            other.execute(operation(account));
        }
        assertThat(written(other)).isEqualTo(written(one));
        Ledger restored = new Ledger();
        restored.restore(new SnapshotReader(new ByteArrayInputStream(written(one))));
        assertThat(written(restored)).isEqualTo(written(one));
    }

    private static Operation operation(String account) {
        return Operation.of(
                new ClientId(0), new SequenceNumber(1), Bytes.wrap(Embedding.deposit(account, 7)), CallRules.newest());
    }

    private static byte[] written(Ledger ledger) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        SnapshotWriter out = new SnapshotWriter(bytes);
        ledger.snapshot(out);
        out.flush();
        return bytes.toByteArray();
    }
}
