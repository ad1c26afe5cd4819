package dev.quorate.sample.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.ReadSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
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
                .open(client, cluster.folder().path());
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
    void theChoiceDoesNotPassToAnotherReplicaWithTheSameNumber() throws IOException {
        open(Protocol.PBFT, 5);
        KvClient reader = new KvClient(viewByOption(cluster.client(0)));
        assertThat(reader.get(KEY).join()).isEmpty();
        var former = cluster.config().replica(new ReplicaId(own));
        Path otherKey = cluster.folder().path().resolve("other.key");
        var key = ClusterFolder.newKey(otherKey, cluster.config().signatureScheme());

        cluster.change(change -> change.removeReplica(former.id()));
        cluster.change(change -> change.addReplica(own, former.host(), former.port(), key));
        reader.put(KEY, VALUE).join();

        assertThatThrownBy(() -> reader.get(KEY).join()).hasMessageContaining("has left the cluster");
        assertThatThrownBy(() -> viewByOption(cluster.client(0)))
                .isInstanceOf(CliException.class)
                .hasMessageContaining("another key");
        Files.delete(cluster.folder().path().resolve("trusted-replica-" + own + ".txt"));
        assertThat(viewByOption(cluster.client(0))).isNotNull();
    }
}
