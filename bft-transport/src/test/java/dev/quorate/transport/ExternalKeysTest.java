package dev.quorate.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.ReplicaId;
import dev.quorate.crypto.ExternalKey;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.SignerException;
import dev.quorate.crypto.files.KeyFiles;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.Counter;
import dev.quorate.testing.FirstCasesInGate;
import dev.quorate.testing.Patience;
import dev.quorate.testing.SshAgent;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Members whose keys are in a real ssh-agent. */
class ExternalKeysTest {
    @TempDir
    private Path directory;

    private static PublicKey prepare(Path file, String reference) throws Exception {
        KeyFiles.write(ClusterFolder.next(file), ExternalKey.find(reference).asPrivateKey());
        return ClusterFolder.publicKey(ClusterFolder.next(file), SignatureScheme.DEFAULT);
    }

    private static long addOne(BftClient client) {
        return Counter.sum(client.invoke(Counter.add(1)).join());
    }

    @Test
    void aReferenceNamesOneEd25519Key() throws Exception {
        try (SshAgent agent = SshAgent.start(directory)) {
            String any = "ssh-agent:" + agent.socket();
            agent.newKey("other type", "ecdsa");
            assertThatThrownBy(() -> ExternalKey.find(any)).hasMessageContaining("no Ed25519 key");
            ExternalKey first = ExternalKey.find(agent.newKey("first #1"));
            assertThat(ExternalKey.find(any).publicKey()).isEqualTo(first.publicKey());

            agent.newKey("second");
            String fingerprint =
                    agent.run("ssh-add", "-l").lines().toList().get(1).split(" ", -1)[1];
            assertThatThrownBy(() -> ExternalKey.find(any)).hasMessageContainingAll(fingerprint, "second");
            assertThat(ExternalKey.find(any + "#" + fingerprint).publicKey()).isEqualTo(first.publicKey());

            agent.run("ssh-add", "-D");
            assertThatThrownBy(first::test).hasMessageContaining("Add the key with ssh-add");
            assertThatThrownBy(() -> ExternalKey.find(any + "-missing")).hasMessageContaining("Start ssh-agent");
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @FirstCasesInGate
    void aReplicaMovesIntoAnAgentWaitsForItAndMovesBack(Protocol protocol) throws Exception {
        try (SshAgent agent = SshAgent.start(directory);
                TestCluster cluster =
                        TestCluster.of(Counter::new).protocol(protocol).open()) {
            ReplicaId id = new ReplicaId(1);
            Path file = cluster.folder().replicaKey(1);
            BftClient client = cluster.client(0);
            PublicKey external = prepare(file, agent.newKey("replica"));
            cluster.change(change -> change.replicaKey(id, external));
            assertThat(addOne(client)).isEqualTo(1);
            cluster.awaitCaughtUp();
            Patience.inspect(client, 1);
            assertThat(file).content().startsWith("externalKey");

            agent.hang();
            client.invokeWithReceipt(Counter.add(0)).join(); // Needs a signature in MinBFT too.
            assertThat(addOne(client)).isEqualTo(2);
            cluster.await("the cause", () -> Patience.inspect(client, 1).health() == ReplicaHealth.NO_SIGNER);
            BftClient newcomer = cluster.connect(0);
            Patience.eventually()
                    .untilAsserted(() -> assertThatThrownBy(newcomer.inspect().get(id)::join)
                            .hasMessageContaining("external key cannot sign"));

            agent.restart();
            cluster.await(
                    "recovery", () -> Patience.inspect(newcomer, 1).health().isReady());
            cluster.kill(0);
            assertThat(addOne(client)).isEqualTo(3);

            PublicKey onDisk = ClusterFolder.newKey(ClusterFolder.next(file));
            cluster.startAll();
            cluster.change(change -> change.replicaKey(id, onDisk));
            assertThat(addOne(client)).isEqualTo(4);
            cluster.awaitCaughtUp();
            assertThat(file).content().contains("PRIVATE KEY");
        }
    }

    @Test
    @Tag("long")
    void aReplicaStopsAndStartsWithoutItsSigner() throws Exception {
        try (SshAgent agent = SshAgent.start(directory);
                TestCluster cluster = TestCluster.of(Counter::new).open()) {
            PublicKey external = prepare(cluster.folder().replicaKey(1), agent.newKey("replica"));
            cluster.change(change -> change.replicaKey(new ReplicaId(1), external));
            addOne(cluster.client(0));
            cluster.awaitCaughtUp();
            agent.hang();
            addOne(cluster.client(0));

            Replica restarted = cluster.restart(1);
            cluster.await("the cause", () -> restarted.status().health() == ReplicaHealth.NO_SIGNER);
            agent.restart();
            cluster.kill(2);
            assertThat(addOne(cluster.client(0))).isEqualTo(3);
        }
    }

    @Test
    @Tag("long")
    void aClientNamesItsHungSignerAndBlocksNoOtherClient() throws Exception {
        try (SshAgent agent = SshAgent.start(directory);
                TestCluster cluster = TestCluster.of(Counter::new).clients(2).open()) {
            PublicKey external = prepare(cluster.folder().clientKey(1), agent.newKey("client"));
            ClusterConfig config = cluster.change(change -> change.clientKey(new ClientId(1), external));
            ClusterConfig impatient = config.toBuilder()
                    .limits(config.limits().with(Limit.CLIENT_TIMEOUT, 5000))
                    .build();
            try (BftClient hasty = cluster.folder().connect(impatient, 1);
                    BftClient patient = cluster.folder().connect(config, 1)) {
                assertThat(addOne(patient)).isEqualTo(1);
                agent.hang();
                CompletableFuture<byte[]> waiting = patient.invoke(Counter.add(1));
                assertThatThrownBy(hasty.invoke(Counter.add(0))::join).hasMessageContaining("no answer within 3000 ms");
                assertThatThrownBy(() -> cluster.connect(1)).isInstanceOf(SignerException.class);
                assertThat(addOne(cluster.connect(0))).isEqualTo(2);
                assertThat(addOne(cluster.connect(0))).isEqualTo(3);

                agent.restart();
                assertThat(Counter.sum(waiting.join())).isEqualTo(4);
            }
        }
    }
}
