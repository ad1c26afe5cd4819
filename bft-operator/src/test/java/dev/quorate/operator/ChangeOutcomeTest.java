package dev.quorate.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaFiles;
import dev.quorate.junit.Ports;
import dev.quorate.junit.TestCluster;
import dev.quorate.operator.cli.StatusProbe;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A change must not lock out one replica after the other. */
class ChangeOutcomeTest {
    private static final int NOBODY = 65_534;

    private final Terminal terminal = new Terminal();

    @Test
    void aRotationStopsAtTheFirstReplicaThatCannotReadItsNewKey() throws Exception {
        try (TestCluster cluster = TestCluster.of(Nothing::new)
                .clients(1)
                .eachReplica((builder, number) -> builder.files(ReplicaFiles.NONE))
                .open()) {
            cluster.allowHalts();
            ClusterConfig before = cluster.folder().config();
            StatusProbe.askUntil(
                    cluster.client(0), Patience.LIMIT, health -> health.ready().size() == 4);

            String printed = terminal.expect(
                    1,
                    "keys",
                    "rotate",
                    cluster.folder().path().toString(),
                    "replica-0",
                    "replica-1",
                    "replica-2",
                    "--wait",
                    "1");

            assertThat(printed)
                    .contains("but there is no answer from replica 0 at", "keep their keys: replica-1 replica-2");
            assertThat(cluster.folder().config().replicas().subList(1, 4))
                    .isEqualTo(before.replicas().subList(1, 4));
            cluster.client(0).invoke(new byte[0]).get();
        }
    }

    @Test
    void whatRootMakesBelongsToTheOwnerOfTheFolder(@TempDir Path temporary) throws IOException {
        assumeTrue(Files.getAttribute(temporary, "unix:uid").equals(0), "only root can give files away");
        try (TestCluster cluster = TestCluster.of(Nothing::new)
                .replicas(3)
                .protocol(Protocol.MINBFT)
                .clients(1)
                .open()) {
            ClusterFolder folder = cluster.folder();
            String dir = folder.path().toString();
            for (Path file : List.of(folder.path(), folder.replicaKey(0), temporary)) {
                Files.setAttribute(file, "unix:uid", NOBODY);
            }

            terminal.expect(0, "keys", "rotate", dir, "replica-0");
            assertThat(terminal.expect(2, "keys", "rotate", dir, "replica-1")).contains("could not read the new key");
            terminal.expect(0, "members", "add", dir, Ports.address());
            terminal.expect(0, "card", temporary.toString(), "alpha", "host:1", "--protocol", "minbft");
            String founded = terminal.expect(0, "found", temporary.toString(), temporary + "/alpha.card");
            terminal.expect(0, "join", temporary.toString(), "--fingerprint", Terminal.fingerprintIn(founded));

            for (Path made : List.of(
                    folder.replicaKey(0),
                    folder.configFile(),
                    folder.path().resolve("change.lock"),
                    folder.replicaKey(3),
                    folder.firstStart(3),
                    folder.usigDirectory(3),
                    temporary)) {
                assertOwnedByNobody(made);
            }
        }
    }

    private static void assertOwnedByNobody(Path made) throws IOException {
        try (Stream<Path> all = Files.walk(made)) {
            for (Path file : all.toList()) {
                assertThat(Files.getAttribute(file, "unix:uid")).as("%s", file).isEqualTo(NOBODY);
            }
        }
    }
}
