package com.example.card;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterFolder.Choices;
import dev.quorate.core.Operation;
import dev.quorate.core.Protocol;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.junit.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The guide's example in a cluster of real replicas. */
@Tag("long")
class CardClusterTest {
    private final TestCluster cluster = TestCluster.of(Sum::new)
            .choices(old -> new Choices(Protocol.MINBFT, old.limits(), false, CardUsigProvider.NAME, Map.of()))
            .open();

    @AfterEach
    void close() {
        cluster.close();
    }

    private int addOne() {
        return cluster.client(0).invoke(new byte[] {1}).join()[0];
    }

    @Test
    void itSurvivesARestartOfAllAndALostStore() throws IOException {
        assertThat(addOne()).isEqualTo(1);
        cluster.killAll();
        cluster.startAll();
        assertThat(addOne()).isEqualTo(2);

        cluster.kill(2);
        delete(cluster.folder().storeDirectory(2));
        Replica again = cluster.start(2);
        cluster.await("the rejoin", () -> again.status().health().isReady());
        cluster.kill(1);

        assertThat(addOne()).as("with the vote of replica 2").isEqualTo(3);
    }

    @Test
    void anIdleReplicaStopsWhenItsCardIsGone() throws IOException {
        cluster.allowHalts();
        cluster.awaitCaughtUp();

        Files.delete(Card.file(cluster.folder().usigDirectory(2)));

        assertThat(cluster.awaitHalt(2)).hasStackTraceContaining("unmounted while its USIG was open");
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    private static final class Sum implements ReplicatedService {
        private int sum;

        @Override
        public byte[] execute(Operation operation) {
            return new byte[] {(byte) ++sum};
        }

        @Override
        public void snapshot(SnapshotWriter out) throws IOException {
            out.writeInt(sum);
        }

        @Override
        public void restore(SnapshotReader in) throws IOException {
            sum = in.readInt();
        }
    }
}
