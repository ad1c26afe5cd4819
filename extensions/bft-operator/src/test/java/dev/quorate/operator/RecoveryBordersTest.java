package dev.quorate.operator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.Versions;
import dev.quorate.junit.TestCluster;
import dev.quorate.junit.TestClusterBuilder;
import dev.quorate.operator.backup.RecoverCommand;
import dev.quorate.operator.cli.Program;
import dev.quorate.testing.OldLevels;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Recoveries that meet changes, absent replicas and full windows. */
@Tag("long")
class RecoveryBordersTest {
    @TempDir
    private Path directory;

    private int backups;

    private TestClusterBuilder cluster(Protocol protocol) {
        return TestCluster.of(() -> new Notebook(0))
                .protocol(protocol)
                .versions(Versions.newest(0))
                .clients(3)
                .limit(Limit.CHECKPOINT_INTERVAL, 4)
                .limit(Limit.WINDOW, 16)
                .folder(folder());
    }

    private Path folder() {
        return directory.resolve("cluster");
    }

    private Path backUp() {
        Path file = directory.resolve(backups++ + ".backup");
        Notebook.run(0, "backup", folder(), file, "--stores");
        return file;
    }

    private void recover(Object... options) {
        Notebook.run(0, "recover", folder(), backUp(), "--accept-changes", "1-999", List.of(options));
    }

    private static String call(TestCluster cluster, String operation) throws Exception {
        return Notebook.call(cluster.client(0), operation).get();
    }

    private static void load(TestCluster cluster, int calls) throws Exception {
        for (int i = 0; i < calls; i++) {
            call(cluster, "");
        }
    }

    /** Gives each replica of a cluster that was not started another state. */
    private static void split(TestCluster cluster) throws Exception {
        IntStream.range(0, cluster.config().n()).forEach(number -> cluster.start(number, new Notebook(number)));
        call(cluster, "a");
        awaitExecuted(cluster, 2); // The first request was for the time. The next session learns it with its id.
        var _ = Notebook.call(cluster.client(1), "draw");
        awaitExecuted(cluster, 3);
    }

    private static void awaitExecuted(TestCluster cluster, long position) {
        cluster.await(
                "position " + position,
                () -> cluster.replicas().stream()
                        .allMatch(replica -> replica.status().executed().value() >= position));
    }

    /** The replicas execute the change, but cannot agree on the epoch's end. */
    private static CompletableFuture<ClusterConfig> splitWith(TestCluster cluster, UnaryOperator<ClusterChange> change)
            throws Exception {
        split(cluster);
        CompletableFuture<ClusterConfig> changed =
                CompletableFuture.supplyAsync(() -> cluster.change(change), task -> new Thread(task).start());
        awaitExecuted(cluster, 4);
        cluster.killAll();
        return changed;
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void aReplicaThatAnOrderedChangeRemovesStillVouches(Protocol protocol) throws Exception {
        int n = protocol == Protocol.PBFT ? 5 : 4;
        try (TestCluster cluster = cluster(protocol).replicas(n).manualStart().open()) {
            var changed = splitWith(cluster, change -> change.removeReplica(new ReplicaId(1)));
            recover();
            int quorum = protocol.quorum(n);
            IntStream.range(0, quorum).filter(number -> number != 1).forEach(cluster::start);
            cluster.start(1);
            assertThat(changed.get().n()).isEqualTo(n - 1);
            assertThat(call(cluster, "b")).isEqualTo("a drawn0 b");
            cluster.await("the stop", () -> !cluster.replica(1).isRunning());
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void anOrderedMigrationTakesEffectWithTheDecision(Protocol protocol) throws Exception {
        try (TestCluster cluster = cluster(protocol).manualStart().open()) {
            var _ = splitWith(
                    cluster,
                    change -> change.raiseServiceVersion()
                            .limit(Limit.CHECKPOINT_INTERVAL, 7)
                            .limit(Limit.WINDOW, 14));
            recover("--revoke", "2");
            cluster.startAll();
            cluster.await(
                    "the next epoch",
                    () -> cluster.replicas().stream()
                            .allMatch(replica -> replica.cluster().versions().service() == 1));
            cluster.killAll();
            recover();
            cluster.startAll();
            assertThat(call(cluster, "b")).isEqualTo("migrated a drawn0 b");
            load(cluster, 30);
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void aReplicaWhoseRejoinWasOrderedRejoinsAfterTheDecision(Protocol protocol) throws Exception {
        try (TestCluster cluster = cluster(protocol).manualStart().open()) {
            split(cluster);
            cluster.kill(2);
            Files.move(cluster.folder().storeDirectory(2), directory.resolve("lost"));
            cluster.start(2);
            cluster.await(
                    "the end of the epoch",
                    () -> cluster.replica(0).status().executed().value() >= 4);
            cluster.killAll();
            recover();
            cluster.start(2);
            cluster.startAll();
            cluster.kill(0);
            assertThat(call(cluster, "b")).isEqualTo("a drawn0 b");
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void aStoreOfAnEarlierEpochVouches(Protocol protocol) throws Exception {
        try (TestCluster cluster = cluster(protocol).open()) {
            call(cluster, "a");
            load(cluster, 10);
            cluster.kill(2);
            cluster.change(change -> change.limit(Limit.CHECKPOINT_INTERVAL, 2));
            call(cluster, "b");
            cluster.killAll();
            recover();
            IntStream.range(1, cluster.config().n()).forEach(cluster::start);
            load(cluster, 20);
            assertThat(call(cluster, "c")).isEqualTo("a b c");
            cluster.killAll();
            Notebook.run(0, "restore", directory.resolve("r"), backUp(), "--from", folder());
        }
    }

    @ParameterizedTest
    @CsvSource({"MINBFT, 3", "MINBFT, 1", "PBFT, 1"})
    void aClusterAtAnOldLevelRecoversSeveralTimesAndIsRaisedAfterAViewChange(Protocol protocol, int level)
            throws Exception {
        try (TestCluster cluster = OldLevels.open(cluster(protocol), level)) {
            for (int i = 0; i < 3; i++) {
                for (int position = 0; position < 6; position++) {
                    // A new session has its request for the time ordered.
                    OldLevels.requireAdvice(level, Notebook.call(cluster.connect(0), "refused"));
                }
                cluster.killAll();
                recover();
                cluster.startAll();
            }
            cluster.awaitCaughtUp();
            cluster.killAll();
            cluster.startAll();
            cluster.kill(cluster.primary());
            OldLevels.raiseIfAwaited(cluster);
            call(cluster, "a");
            load(cluster, 50);
            cluster.startAll();
            cluster.killAll();
            cluster.startAll();
            cluster.kill(cluster.primary());

            assertThat(call(cluster, "b")).isEqualTo("a b");
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void viewsChangeAndReplicasRestartAfterSeveralRecoveries(Protocol protocol) throws Exception {
        try (TestCluster cluster = cluster(protocol).open()) {
            load(cluster, 70);
            for (int i = 0; i < 3; i++) {
                cluster.killAll();
                recover();
                cluster.startAll();
                call(cluster, "a");
            }
            cluster.killAll();
            cluster.startAll();
            cluster.kill(cluster.primary());
            load(cluster, 50);
            cluster.startAll();
            cluster.killAll();
            cluster.startAll();
            cluster.kill(cluster.primary());
            assertThat(call(cluster, "b")).isEqualTo("a a a b");
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void aSplitThatHasUsedUpTheWindowEnds(Protocol protocol) throws Exception {
        try (TestCluster cluster = cluster(protocol).manualStart().open()) {
            split(cluster);
            for (int at = 4; at <= 17; at++) {
                var _ = Notebook.call(cluster.client(2), "draw");
                awaitExecuted(cluster, Math.min(16, at));
            }
            // Replica 1 will miss the recovery. From an earlier state, it would replay its draws with the corrected
            // code, and halt.
            Path state = cluster.folder().storeDirectory(1).resolve("snapshot-0000000000000000016");
            cluster.await("replica 1 to store its last state", () -> Files.exists(state));
            cluster.killAll();
            Path backup = backUp();
            Path saved = directory.resolve("saved");
            Files.move(cluster.folder().storeDirectory(1), saved);
            Notebook.run(0, "recover", folder(), backup, "--accept-changes", "1-99");
            Notebook.run(0, "recover", folder(), backup, "--accept-changes", "1-99");
            Files.move(saved, cluster.folder().storeDirectory(1));
            cluster.startAll();
            assertThat(call(cluster, "")).startsWith("a drawn0 drawn0").doesNotContain("drawn1", "drawn2");
            cluster.kill(0);
            load(cluster, 20);
            cluster.startAll();
            cluster.killAll();
            cluster.startAll();
            load(cluster, 5);
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void aSingleReplicaRecovers(Protocol protocol) throws Exception {
        try (TestCluster cluster = cluster(protocol).replicas(1).open()) {
            call(cluster, "a");
            cluster.killAll();
            recover();
            cluster.startAll();
            assertThat(call(cluster, "b")).isEqualTo("a b");
            load(cluster, 20);
        }
    }

    @ParameterizedTest
    @CsvSource({"PBFT, 0", "PBFT, 1", "MINBFT, 0", "MINBFT, 1"})
    void aReplicaWhoseMigrationAloneEndsOtherwiseRepairsItself(Protocol protocol, int flawOfMost) throws Exception {
        try (TestCluster cluster = cluster(protocol).manualStart().open()) {
            IntStream.range(0, cluster.config().n())
                    .forEach(number -> cluster.start(number, new Notebook(number == 2 ? 1 - flawOfMost : flawOfMost)));
            call(cluster, "a");
            Notebook.run(flawOfMost, "upgrade", "service", folder(), "1");
            cluster.kill(0);
            assertThat(call(cluster, "b")).isEqualTo(flawOfMost == 0 ? "migrated a b" : "a b");
            load(cluster, 20);
            cluster.killAll();
            recover();
            Notebook.run(
                    0,
                    "restore",
                    directory.resolve("r"),
                    directory.resolve("0.backup"),
                    "--from",
                    folder(),
                    "--no-strict");
            cluster.startAll();

            assertThat(call(cluster, "")).isEqualTo(flawOfMost == 0 ? "migrated a b" : "a b");
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void aReplicaThatHasReachedAnotherEndOfTheEpochFollowsByItself(Protocol protocol) throws Exception {
        try (TestCluster cluster = cluster(protocol).manualStart().open()) {
            var _ = splitWith(
                    cluster, change -> change.fastReads(!change.inForce().fastReads()));
            Path backup = backUp();
            Path saved = directory.resolve("saved");
            Files.move(cluster.folder().storeDirectory(2), saved);
            Notebook.run(0, "recover", folder(), backup, "--accept-changes", "3");
            Files.move(saved, cluster.folder().storeDirectory(2));
            cluster.start(2, new Notebook(2));
            awaitExecuted(cluster, 4);
            cluster.startAll();
            cluster.kill(0);
            assertThat(call(cluster, "b")).isEqualTo("a drawn0 b");
        }
    }

    @Test
    void aDecisionCannotGiveUpAStableCheckpoint() throws Exception {
        try (TestCluster cluster = cluster(Protocol.PBFT).open()) {
            call(cluster, "a");
            cluster.awaitCaughtUp();
            cluster.kill(3);
            // So large that the stores delete the records of these calls.
            for (int at = 3; at <= 32; at++) {
                Notebook.call(cluster.client(0), "x".repeat(900_000))
                        .exceptionally(e -> "")
                        .get();
            }
            cluster.await(
                    "a checkpoint",
                    () -> cluster.replicas().stream()
                            .allMatch(replica -> replica.status().stable().value() >= 32));
            cluster.killAll();
            try (Stream<Path> files = Files.walk(folder())) {
                for (Path state : files.filter(
                                file -> file.getFileName().toString().startsWith("snapshot-"))
                        .toList()) {
                    Files.delete(state);
                }
            }
            Path backup = directory.resolve("without-state.backup");
            Notebook.run(-1, "backup", folder(), backup, "--stores");

            assertThat(Notebook.run(2, "recover", folder(), backup, "--up-to", "1", "--accept-changes", "32"))
                    .contains("cannot discard the stable checkpoint");
        }
    }

    @Test
    void aRepeatedStartCommandDoesNothingInLaterEpochs() throws Exception {
        try (TestCluster cluster = cluster(Protocol.PBFT).open()) {
            call(cluster, "a");
            cluster.killAll();
            Path backup = backUp();
            Notebook.run(0, "recover", folder(), backup);
            cluster.startAll();
            call(cluster, "b");
            cluster.change(change -> change.limit(Limit.WINDOW, 32));
            StringWriter out = new StringWriter();
            CommandLine program = new CommandLine(CommandSpec.create()).setOut(new PrintWriter(out, true));

            new RecoverCommand()
                    .carryOut(
                            program.getCommandSpec(),
                            folder(),
                            List.of(backup, folder().resolve("epoch-0-admin-0.decision")));

            assertThat(out.toString()).contains("is not carried out");
        }
    }

    @Test
    void theBackupsMayBeInAFolderNamedRecovery() throws Exception {
        try (TestCluster cluster = cluster(Protocol.PBFT).open()) {
            call(cluster, "a");
            cluster.killAll();
            Path mail = Files.createDirectory(folder().resolve("recovery"));

            Notebook.run(0, "recover", folder(), Files.move(backUp(), mail.resolve("all.backup")));
        }
    }

    @Test
    void aReplicaWithoutItsStoreIsToldThatItDoesNotVouch() throws Exception {
        try (TestCluster cluster = cluster(Protocol.PBFT).open()) {
            call(cluster, "a");
            cluster.killAll();
            Files.move(cluster.folder().storeDirectory(2), directory.resolve("lost"));
            Path backup = backUp();
            assertThat(Notebook.run(0, "recover", folder(), backup)).contains("not carried out for replica 2");

            StringWriter out = new StringWriter();
            CommandLine program = new CommandLine(new WithService())
                    .setOut(new PrintWriter(out, true))
                    .setErr(new PrintWriter(out, true));
            new RecoverCommand()
                    .carryOut(
                            program.getCommandSpec(),
                            folder(),
                            List.of(backup, folder().resolve("epoch-0-admin-0.decision")));
            assertThat(out.toString())
                    .containsOnlyOnce("not carried out for replica")
                    .contains("replica 2");
        }
    }

    @Test
    void volatileCountersRuleOutARecovery() {
        Notebook.run(0, "init", folder(), "--protocol", "minbft", "--usig", "ed25519", "--counter", "volatile");

        assertThat(Notebook.run(2, "recover", folder(), folder().resolve("cluster.yaml")))
                .contains("volatile", "Restore it");
    }

    @CommandLine.Command(name = "notebook")
    private static final class WithService implements Program {
        @Override
        public String startedAs() {
            return "notebook";
        }

        @Override
        public Optional<ReplicatedService> service(Path folder) {
            return Optional.of(new Notebook(0));
        }
    }
}
