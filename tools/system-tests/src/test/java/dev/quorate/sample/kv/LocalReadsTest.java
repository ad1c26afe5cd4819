package dev.quorate.sample.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Epoch;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.files.Scratch;
import dev.quorate.junit.TestCluster;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.ReadSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;

/** Real replicas, of which the last lets client 0 read locally. */
class LocalReadsTest {
    private static final Bytes KEY = Bytes.fromHex("01");
    private static final Bytes VALUE = Bytes.fromHex("02");

    @AutoClose
    private TestCluster cluster;

    private int own;

    private void open(Protocol protocol, int replicas) {
        own = replicas - 1;
        cluster = TestCluster.of(KeyValueStore::new)
                .protocol(protocol)
                .replicas(replicas)
                .clients(2)
                .eachReplica(
                        (builder, number) -> builder.localReaders(number == own ? Set.of(new ClientId(0)) : Set.of()))
                .open();
    }

    private BftClient viewByOption(BftClient client) {
        return CommandLine.populateCommand(new ReadSource(), "--read-from", "" + own)
                .open(client);
    }

    @Test
    void aNewClientReadsWithoutAQuorumIfTheReplicaAllowsIt() {
        open(Protocol.PBFT, 4);
        KvClient writer = new KvClient(cluster.client(0).readingFrom(own));
        writer.put(KEY, VALUE).join();
        assertThat(writer.get(KEY).join()).contains(VALUE);
        for (int other = 0; other < own; other++) {
            cluster.kill(other);
        }

        try (BftClient late = cluster.connect(0)) {
            BftClient view = viewByOption(late);
            assertThat(new KvClient(view).get(KEY).join()).contains(VALUE);
            assertThat(ReadSource.probe(view).join()).isEmpty();
        }
        BftClient stranger = cluster.client(1).readingFrom(own);
        assertThatThrownBy(() -> new KvClient(stranger).get(KEY).join())
                .hasRootCauseInstanceOf(ConfigException.class)
                .hasMessageContaining("--local-reader");
        assertThat(ReadSource.probe(stranger).join().orElseThrow()).contains("does not allow");
        assertThatThrownBy(() -> cluster.client(0).readingFrom(9)).hasMessage("the cluster has no replica 9");
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(Protocol.class)
    void aRestartedReplicaNeverAnswersFromAnOlderState(Protocol protocol) throws IOException {
        open(protocol, protocol == Protocol.PBFT ? 4 : 3);
        KvClient writer = new KvClient(cluster.client(0).readingFrom(own));
        writer.put(KEY, VALUE).join();
        assertThat(writer.get(KEY).join()).contains(VALUE);
        cluster.killAll();
        cluster.start(own);

        var impatient = cluster.config().withLimits(cluster.config().limits().with(Limit.CLIENT_TIMEOUT, 1_000));
        try (BftClient late = cluster.folder().connect(impatient, 0)) {
            KvClient reader = new KvClient(late.readingFrom(own));
            cluster.await(
                    "the value, or the reason",
                    () -> reader.get(KEY)
                            .handle((value, failure) -> {
                                if (failure == null) {
                                    assertThat(value).contains(VALUE);
                                }
                                return failure == null || failure.getMessage().contains("has restarted");
                            })
                            .join());
        }
        cluster.startAll();
        assertThat(new KvClient(cluster.connect(0).readingFrom(own)).get(KEY).join())
                .contains(VALUE);
    }

    @Tag("long")
    @Test
    void aPinFollowsRotationsAndNeitherItNorAnOutdatedConfigurationNeedsAQuorum(@TempDir Path elsewhere)
            throws IOException {
        open(Protocol.PBFT, 4);
        ClusterFolder home = cluster.folder();
        ClusterFolder away = new ClusterFolder(elsewhere);
        Files.copy(home.configFile(), away.configFile());
        Files.copy(home.clientKey(0), away.clientKey(0), StandardCopyOption.COPY_ATTRIBUTES);
        try (BftClient first = cluster.connect(0)) {
            new KvClient(first.readingFrom(own)).put(KEY, VALUE).join();
        }
        var key = ClusterFolder.newKey(ClusterFolder.next(home.replicaKey(own)));
        cluster.change(change -> change.replicaKey(new ReplicaId(own), key));
        cluster.awaitCaughtUp();
        cluster.kill(0);
        cluster.kill(1);

        // The second start from the outdated directory finds the files that the first has left.
        for (ClusterFolder folder : List.of(home, away, away)) {
            try (BftClient client = folder.connect(0)) {
                assertThat(new KvClient(client.readingFrom(own)).get(KEY).join())
                        .contains(VALUE);
            }
        }
        cluster.kill(2);
        Files.delete(elsewhere.resolve("trusted-replica-" + own + ".txt"));
        try (BftClient client = away.connect(0)) {
            assertThat(new KvClient(viewByOption(client)).get(KEY).join()).contains(VALUE);
        }
    }

    @Test
    void anOutdatedClientNeedsNoQuorumAfterItsReplicaHasLostItsStore() throws IOException {
        open(Protocol.PBFT, 4);
        ClusterConfig first = cluster.config();
        new KvClient(cluster.client(0)).put(KEY, VALUE).join();
        cluster.change(change -> change.fastReads(false));
        cluster.awaitCaughtUp();
        cluster.kill(own);
        Scratch.deleteTree(cluster.folder().storeDirectory(own));
        cluster.start(own);
        cluster.await(
                "the replica has rejoined",
                () -> Epoch.renewalsOf(cluster.replica(own).recentStatus().epoch()) > 0);
        cluster.awaitCaughtUp();
        IntStream.range(0, own).forEach(cluster::kill);

        try (BftClient client = cluster.folder().connect(first, 0)) {
            assertThat(new KvClient(client.readingFrom(own)).get(KEY).join()).contains(VALUE);
        }
    }

    @Tag("long")
    @Test
    void hundredsOfReadsFromAnOutdatedClientAreAllAnsweredByOneReplica() throws IOException {
        open(Protocol.PBFT, 4);
        ClusterConfig first = cluster.config();
        Bytes large = Bytes.wrap(new byte[100_000]);
        new KvClient(cluster.client(0)).put(KEY, large).join();
        cluster.change(change -> change.fastReads(false));
        cluster.change(change -> change.fastReads(true));
        cluster.awaitCaughtUp();
        IntStream.range(0, own).forEach(cluster::kill);

        try (BftClient client = cluster.folder().connect(first, 0)) {
            KvClient reader = new KvClient(client.readingFrom(own));
            var reads = Stream.generate(() -> reader.get(KEY)).limit(600).toList();
            assertThat(reads).allMatch(read -> read.join().equals(Optional.of(large)));
        }
    }

    @Tag("long")
    @Test
    void theChoiceDoesNotPassToAnotherReplicaWithTheSameNumber() throws IOException {
        open(Protocol.PBFT, 5);
        ClusterConfig first = cluster.config();
        KvClient reader = new KvClient(cluster.client(0).readingFrom(own));
        assertThat(reader.get(KEY).join()).isEmpty();
        var former = cluster.config().replica(new ReplicaId(own));
        Path otherKey = cluster.folder().path().resolve("other.key");
        var key = ClusterFolder.newKey(otherKey, cluster.config().signatureScheme());

        cluster.change(change -> change.removeReplica(former.id()));
        cluster.change(change -> change.addReplica(own, former.host(), former.port(), key));
        reader.put(KEY, VALUE).join();

        assertThatThrownBy(() -> reader.get(KEY).join()).hasMessageContaining("has left the cluster");
        try (BftClient restarted = cluster.connect(0)) {
            assertThatThrownBy(() -> restarted.readingFrom(own))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("another key");
        }
        try (BftClient outdated = BftClient.connect(first, cluster.folder().clientIdentity(first, 0))) {
            new KvClient(outdated).get(KEY).join();
            assertThatThrownBy(() -> outdated.readingFrom(own)).hasMessageContaining("another key");
        }
        assertThatThrownBy(() -> viewByOption(cluster.client(0)))
                .isInstanceOf(CliException.class)
                .hasMessageContaining("another key");
        Files.delete(cluster.folder().path().resolve("trusted-replica-" + own + ".txt"));
        assertThat(viewByOption(cluster.client(0))).isNotNull();
    }
}
