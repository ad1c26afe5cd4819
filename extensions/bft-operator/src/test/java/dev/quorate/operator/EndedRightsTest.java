package dev.quorate.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import dev.quorate.junit.ports.Ports;
import dev.quorate.testing.Counter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rights end when their reason ends, and only verified evidence gives a result. */
class EndedRightsTest {
    @TempDir
    private Path directory;

    private static String run(int exitCode, Object... args) {
        return ClusterSamplesTest.runWith(Counter::new, exitCode, args);
    }

    private TestCluster open(int replicas) {
        TestCluster cluster =
                TestCluster.of(Counter::new).replicas(replicas).folder(old()).open();
        cluster.change(change -> change.mayBackUp(new ClientId(0), true));
        return cluster;
    }

    private Path old() {
        return directory.resolve("old");
    }

    private static boolean mayBackUp(ClusterConfig config, int client) {
        return config.clientNumbered(client).orElseThrow().mayBackUp();
    }

    @Test
    void aReplicaLeavesOnlyWithADecisionAboutBackups() throws IOException {
        try (TestCluster cluster = open(5)) {
            cluster.change(change -> change.mayBackUp(new ClientId(1), true));
            ClusterChange removal = ClusterChange.of(cluster.config()).removeReplica(new ReplicaId(4));

            assertThatIllegalArgumentException().isThrownBy(removal::next).withMessageContaining("mayBackUp");
            assertThat(run(2, "members", "remove", old(), 4)).contains("These clients may: 0, 1", "--revoke-backup");
            assertThat(run(2, "members", "replace", old(), 4, "127.0.0.1:1")).contains("--keep-backup");
            assertThat(run(2, "members", "remove", old(), 4, "--revoke-backup", 2))
                    .contains("client 2 has no right");
            run(0, "members", "remove", old(), 4, "--revoke-backup", 1);

            ClusterConfig after = new ClusterFolder(old()).config();
            assertThat(after.n()).isEqualTo(4);
            assertThat(mayBackUp(after, 0)).isTrue();
            assertThat(mayBackUp(after, 1)).isFalse();
        }
    }

    @Test
    void aRestoreRevivesARevokedKeyOnlyIfAskedTo() throws IOException {
        Path backup = directory.resolve("backup");
        String fingerprint;
        try (TestCluster cluster = open(1)) {
            cluster.client(0).invoke(Counter.add(1)).join();
            fingerprint = Terminal.fingerprintIn(run(0, "backup", old(), backup));
            cluster.change(change -> change.removeClient(new ClientId(1)));
        }
        Path known = directory.resolve("known");
        Path lost = directory.resolve("lost");
        run(0, "card", lost, "lost", "host:1");
        Path card = lost.resolve("lost.card");

        run(0, "verify-backup", backup, "--cluster", old());
        run(0, "restore", known, backup, "--from", old());
        assertThat(run(2, "restore", lost, backup, "--backup-fingerprint", fingerprint, "--cards", card))
                .contains("--revive-revoked-keys");
        assertThat(run(
                        2,
                        "restore",
                        lost,
                        backup,
                        "--backup-fingerprint",
                        fingerprint,
                        "--cards",
                        card,
                        "--from",
                        known))
                .contains("different clusters");
        run(0, "restore", lost, backup, "--backup-fingerprint", fingerprint, "--cards", card, "--revive-revoked-keys");

        assertThat(new ClusterFolder(known).config().clientNumbered(1)).isEmpty();
        ClusterConfig revived = new ClusterFolder(lost).config();
        assertThat(revived.clientNumbered(1)).isPresent();
        assertThat(mayBackUp(revived, 0))
                .as("an old client, whose party has no card")
                .isFalse();
    }

    @Test
    void aFileBesideAReplicaEntersNoBackupUnasked() throws IOException {
        run(0, "init", old(), "--replicas", 1, "--base-port", Ports.next());
        Files.writeString(old().resolve("application.properties"), "password=secret\n");
        new ClusterFolder(old()).start(0, new Counter()).close();

        assertThat(run(2, "backup", old(), directory.resolve("backup"), "--stores"))
                .contains("settings.list");
    }

    @Test
    void aReceiptFromAFileGivesItsResultOnlyToAChecker() throws Exception {
        try (TestCluster cluster = open(1)) {
            ClusterConfig outdated = cluster.config();
            cluster.change(change -> change.removeClient(new ClientId(1)));
            Receipt own = cluster.client(0).invokeWithReceipt(Counter.add(7)).join();
            Receipt read = Receipt.decode(own.encode());

            assertThatThrownBy(read::result).isInstanceOf(IllegalStateException.class);
            assertThatThrownBy(read.forChecker(outdated)::result).isInstanceOf(IllegalStateException.class);
            assertThat(read.check(outdated).value()).isEqualTo(Bytes.wrap(own.result()));
        }
    }
}
