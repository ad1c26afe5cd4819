package dev.quorate.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.Backup;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.InvalidBackupException;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.Replica;
import dev.quorate.core.Restore;
import dev.quorate.core.Trouble;
import dev.quorate.core.Versions;
import dev.quorate.core.receipt.ClusterHistory;
import dev.quorate.junit.TestCluster;
import dev.quorate.junit.TestClusterBuilder;
import dev.quorate.testing.FirstCasesInGate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The way out of a halt or a split, in a folder that has all replicas. */
class RecoverCommandTest {
    @TempDir
    private Path directory;

    private TestClusterBuilder cluster(Protocol protocol, int flaw) {
        return TestCluster.of(() -> new Notebook(flaw))
                .protocol(protocol)
                .versions(Versions.newest(0))
                .clients(2)
                .administrators(2)
                .limit(Limit.CHECKPOINT_INTERVAL, 4)
                .limit(Limit.WINDOW, 16)
                .folder(folder());
    }

    private Path folder() {
        return directory.resolve("cluster");
    }

    private Path backUp(String name, Object... options) {
        Path file = directory.resolve(name);
        Notebook.run(0, "backup", folder(), file, "--stores", List.of(options));
        return file;
    }

    private static String call(TestCluster cluster, String operation) throws Exception {
        return Notebook.call(cluster.client(0), operation).get();
    }

    /** Returns the call that has halted the replicas, and its name for {@code --refuse}. */
    private Map.Entry<CompletableFuture<String>, String> halt(TestCluster cluster) throws Exception {
        cluster.allowHalts();
        for (String line : List.of("a", "b", "c", "d", "e")) {
            call(cluster, line);
        }
        CompletableFuture<String> bad = Notebook.call(cluster.client(1), "overflow");
        cluster.await(
                "a halt",
                () -> cluster.replicas().size()
                        < cluster.config().protocol().quorum(cluster.config().n()));
        cluster.config().replicas().forEach(replica -> cluster.kill(replica.number()));
        Matcher named = Pattern.compile("StackOverflowError in a call of overflow by client 1 at position (\\d+)")
                .matcher(Notebook.run(1, "status", folder(), "--timeout", "0.2"));
        assertThat(named.find()).isTrue();
        return Map.entry(bad, "1@" + named.group(1));
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @FirstCasesInGate
    void aCallThatHaltsAllReplicasIsRefusedAndClientsGoOn(Protocol protocol) throws Exception {
        try (TestCluster cluster = cluster(protocol, 0).open()) {
            var bad = halt(cluster);
            Path backup = backUp("all.backup");
            assertThat(Notebook.run(2, "recover", folder(), backup))
                    .contains("StackOverflowError in a call of overflow");

            assertThat(Notebook.run(0, "recover", folder(), backup, "--refuse", bad.getValue()))
                    .contains(
                            "None of the results",
                            "No backup records the results at " + bad.getValue().substring(2) + ",",
                            "is carried out");
            cluster.startAll();

            assertThatThrownBy(bad.getKey()::get).hasMessageContaining("The administrators have refused this call");
            assertThat(call(cluster, "f")).isEqualTo("a b c d e f");
            assertThat(cluster.config().recoveries().checkpoints()).containsOnlyKeys(0L);
            assertThat(Notebook.run(2, "verify-backup", backup, "--cluster", folder()))
                    .as("its tail has the refused call")
                    .contains("may have been undone");
            cluster.awaitCaughtUp();
            cluster.killAll();
            assertThat(Notebook.run(2, "recover", folder(), backup, folder().resolve("epoch-0-admin-0.decision")))
                    .as("a replay")
                    .contains("is from epoch 1");
            cluster.startAll();
            assertThat(call(cluster, "")).isEqualTo("a b c d e f");
        }
    }

    @Test
    @Tag("long")
    void backupsWithAnUndoneCallAreUsedAgainOnlyOnRequest() throws Exception {
        try (TestCluster cluster = cluster(Protocol.PBFT, 0).open()) {
            call(cluster, "a");
            call(cluster, "b");
            cluster.awaitCaughtUp();
            cluster.killAll();
            Path backup = backUp("all.backup");
            String fingerprint =
                    Terminal.fingerprintIn(Notebook.run(0, "verify-backup", backup, "--cluster", folder()));
            Notebook.run(4, "dump-backup", backup, "--cluster", folder());
            List<Object> undo = List.of("recover", folder(), backup, "--up-to", 1, "--accept-changes", "1-99");
            Notebook.run(0, undo);
            Notebook.run(0, undo);

            Path administrator = Files.createDirectories(directory.resolve("administrator/history"))
                    .getParent();
            for (String file : List.of("cluster.yaml", "history/epoch-1.decision")) {
                Files.copy(folder().resolve(file), administrator.resolve(file));
            }
            assertThat(Notebook.run(2, "verify-backup", backup, "--cluster", administrator))
                    .contains("may have been undone");
            assertThatThrownBy(() -> Backup.verify(backup, ClusterHistory.of(new ClusterFolder(administrator))))
                    .hasMessageContaining("may have been undone");
            List<Object> another = List.of("recover", administrator, backup, "--dry-run");
            assertThat(Notebook.run(2, another)).contains("another decision", "--no-strict");
            assertThat(Notebook.run(0, another, "--no-strict")).contains("warning: ");
            Path unasked = directory.resolve("unasked");
            Restore restore = Restore.of(List.of(backup), cluster.folder(), step -> {});
            assertThatThrownBy(() -> restore.withKeysOf(cluster.folder(), unasked, new Notebook(0)))
                    .isInstanceOf(InvalidBackupException.class)
                    .hasMessageContaining("acceptDoubts");

            cluster.startAll();
            assertThat(call(cluster, "c")).doesNotContain("b");
            cluster.killAll();
            List<Object> command =
                    List.of("restore", unasked, backup, "--from", folder(), "--backup-fingerprint", fingerprint);
            assertThat(Notebook.run(2, command)).contains("has withdrawn", "--no-strict");
            Files.writeString(folder().resolve("history/epoch-1.decision"), "damaged");
            assertThat(Notebook.run(2, command)).contains("is damaged", "--no-strict");
            assertThat(unasked.resolve("cluster.yaml")).doesNotExist();
            assertThat(Notebook.run(0, command, "--no-strict")).contains("warning: ");
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @Tag("long")
    void oneAdministratorAloneChangesNoStoreAndAMinorityOfReplicasServesNothing(Protocol protocol) throws Exception {
        try (TestCluster cluster = cluster(protocol, 0).open()) {
            String bad = halt(cluster).getValue();
            Path backup = backUp("all.backup");
            Path second = Files.createDirectory(directory.resolve("second"));
            Files.move(folder().resolve("admin-1.key"), second.resolve("admin-1.key"));
            Files.copy(cluster.folder().configFile(), second.resolve("cluster.yaml"));
            Path decision = folder().resolve("epoch-0-admin-0.decision");

            assertThat(Notebook.run(1, "recover", folder(), backup, "--refuse", bad, "--revoke", "1"))
                    .contains("client 1 is revoked", "1 of the 2 signatures");
            assertThat(Notebook.run(2, "recover", folder(), backup, decision, "--refuse", "0@1"))
                    .contains("the options differ");
            assertThat(Notebook.run(1, "recover", second, backup, decision))
                    .contains("nothing has been signed", "add --refuse " + bad + " --revoke 1");
            assertThat(second).isDirectoryNotContaining("glob:**.decision");
            assertThat(Notebook.run(0, "sign", second, decision)).contains("the calls " + bad + " are refused");
            Notebook.run(0, "recover", folder(), backup, decision);
            Replica alone = cluster.start(0);
            assertThat(alone.status().trouble().orElseThrow().kind()).isEqualTo(Trouble.Kind.AWAITS_QUORUM);
            cluster.stop(0);
            Files.move(second.resolve("admin-1.key"), folder().resolve("admin-1.key"));
            assertThat(Notebook.run(2, "recover", folder(), backup, "--refuse", bad))
                    .contains("has carried out another decision");
            assertThat(Notebook.run(2, "recover", folder(), backup, "--refuse", bad, "--no-strict")
                            .lines())
                    .last()
                    .asString()
                    .contains("has carried out another decision")
                    .doesNotContain("warning");
            cluster.startAll();

            assertThat(call(cluster, "f")).isEqualTo("a b c d e f");
            assertThat(cluster.config().revokedClients()).hasToString("1");
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @Tag("long")
    void changedResultsNeedConsentInARecoveryAndInARestore(Protocol protocol) throws Exception {
        try (TestCluster cluster = cluster(protocol, 1).open()) {
            call(cluster, "a");
            assertThat(call(cluster, "draw")).isEqualTo("a drawn1");
            cluster.killAll();
            Path backup = backUp("all.backup");
            Path restored = directory.resolve("restored");

            for (List<Object> command : List.of(
                    List.<Object>of("restore", restored, backup, "--from", folder()),
                    List.<Object>of("recover", folder(), backup))) {
                assertThat(Notebook.run(1, command)).contains("position 3: draw by client 0", "--accept-changes 3");
                Notebook.run(1, command, "--accept-changes", "2");
                Notebook.run(0, command, "--accept-changes", "3");
            }
            cluster.startAll(() -> new Notebook(0));

            assertThat(call(cluster, "")).isEqualTo("a drawn0");
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @Tag("long")
    void aReplicaDoesNotVouchForBackupsThatLackWhatItHas(Protocol protocol) throws Exception {
        try (TestCluster cluster = cluster(protocol, 0).open()) {
            call(cluster, "a");
            cluster.killAll();
            Path early = backUp("early.backup");
            cluster.startAll();
            call(cluster, "b");
            cluster.killAll();

            assertThat(Notebook.run(2, "recover", folder(), early)).contains("that the backups lack");
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @Tag("long")
    void aFailedMigrationIsRefusedAndCanBeRepeatedWithCorrectedCode(Protocol protocol) throws Exception {
        try (TestCluster cluster = cluster(protocol, 1).open()) {
            call(cluster, "a");

            assertThat(Notebook.run(1, "upgrade", "service", folder(), "1"))
                    .contains("the migration has failed and was undone");
            assertThat(call(cluster, "b")).isEqualTo("a b");
            cluster.upgradeInTurn(() -> new Notebook(0));
            Notebook.run(0, "upgrade", "service", folder(), "1");
            assertThat(call(cluster, "")).isEqualTo("migrated a b");
        }
    }
}
