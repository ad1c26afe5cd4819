package dev.quorate.operator;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SignedChange;
import dev.quorate.junit.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ApplyCommandTest {

    private final Terminal terminal = new Terminal();

    /** A replica may have failed since the first administrator made the change. */
    @Test
    @Tag("long")
    void aSignedChangeWaitsUntilAQuorumOfTheNextConfigurationWorks() throws Exception {
        try (TestCluster cluster = TestCluster.of(Nothing::new)
                .clients(1)
                .administrators(2)
                .manualStart()
                .open()) {
            ClusterFolder folder = cluster.folder();
            Path file = fifthReplica(folder);
            for (int id = 0; id < 3; id++) {
                cluster.start(id);
            }
            CompletableFuture<Integer> exitCode = CompletableFuture.supplyAsync(
                    () -> terminal.run("apply", folder.path().toString(), file.toString()));
            eventually()
                    .until(() -> terminal.out()
                            .toString()
                            .contains("waiting: the new configuration needs 4 ready replicas, found 3"));
            assertThat(folder.config().n()).isEqualTo(4);
            cluster.start(3);
            assertThat(exitCode.get()).as(terminal.out().toString()).isZero();
            assertThat(folder.config().n()).isEqualTo(5);
        }
    }

    /** A wrong address would leave two of four, and no change could correct it. */
    @Test
    @Tag("long")
    void aReplicaThatMovesDoesNotCountAsWorking() throws Exception {
        try (TestCluster cluster = TestCluster.of(Nothing::new).clients(1).open()) {
            ClusterFolder folder = cluster.folder();
            Path file = signed(
                    folder,
                    ClusterChange.of(folder.config())
                            .moveReplica(new ReplicaId(0), "127.0.0.1", 1)
                            .moveReplica(new ReplicaId(1), "127.0.0.1", 2));
            String dir = folder.path().toString();

            assertThat(terminal.expect(1, "apply", dir, file.toString()))
                    .contains("needs 3 ready replicas, found 2 apart from [0, 1]", "--force");
            terminal.expect(0, "apply", dir, file.toString(), "--force", "--dry-run");
        }
    }

    private static Path fifthReplica(ClusterFolder folder) throws IOException {
        return signed(
                folder,
                ClusterChange.of(folder.config())
                        .addReplica(4, "127.0.0.1", 1, ClusterFolder.newKey(folder.replicaKey(4))));
    }

    private static Path signed(ClusterFolder folder, ClusterChange change) throws IOException {
        SignedChange signed = SignedChange.of(change.inForce(), change.next(), folder.signers(change.inForce()));
        return Files.write(folder.path().resolve("change"), signed.encode().toArray());
    }
}
