package dev.quorate.operator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.PredictingService;
import dev.quorate.core.Protocol;
import dev.quorate.core.SignedChange;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.Versions;
import dev.quorate.junit.TestCluster;
import dev.quorate.junit.TestClusterBuilder;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** A program with a plain service of its own restores a cluster. */
class RestoreOwnServiceTest {
    @TempDir
    private Path directory;

    @Command(name = "journal")
    static final class Main {}

    /** Notes all that it is given. The result of an operation is the whole journal, and an empty operation only reads. */
    static class Journal implements PredictingService {
        private String text = "";

        @Override
        public byte[] execute(Operation operation) throws OperationRefusedException {
            if (operation.asString().equals("refuse")) {
                throw new OperationRefusedException("as asked");
            } else if (!operation.bytes().isEmpty()) {
                note(List.of(
                        operation.asString(),
                        operation.client(),
                        operation.sequenceNumber(),
                        operation.time(),
                        operation.random().nextLong(),
                        operation.prediction(),
                        operation.serviceVersion()));
            }
            return text.getBytes(UTF_8);
        }

        void note(Object line) {
            text += line + "\n";
        }

        @Override
        public byte[] predict(List<Operation> operations) {
            return Long.toString(System.nanoTime()).getBytes(UTF_8);
        }

        @Override
        public boolean accepts(List<Operation> operations, byte[] prediction) {
            return true;
        }

        @Override
        public int newestServiceVersion() {
            return 1;
        }

        @Override
        public void migrateToVersion(int version) {
            note("migrated to " + version);
        }

        @Override
        public void snapshot(SnapshotWriter out) throws IOException {
            out.writeByteArray(text.getBytes(UTF_8));
        }

        @Override
        public void restore(SnapshotReader in) throws IOException {
            text = new String(in.readByteArray(), UTF_8);
        }
    }

    /** Never gets through the migration, so the epoch never ends. */
    static final class FailingJournal extends Journal {
        @Override
        public void migrateToVersion(int version) {
            throw new StackOverflowError("not yet");
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @Tag("long")
    void theTailIsExecutedWithItsValuesAndItsMigration(Protocol protocol) throws Exception {
        String acknowledged = "";
        try (TestCluster old =
                cluster(FailingJournal::new, "old").protocol(protocol).open()) {
            old.allowHalts();
            for (int i = 0; i < 10; i++) {
                acknowledged = call(old, "write " + i);
            }
            assertThat(old.client(1)
                            .invoke("refuse".getBytes(UTF_8))
                            .handle((result, refusal) -> refusal)
                            .get())
                    .isNotNull();
            ClusterConfig config = old.config();
            SignedChange change = SignedChange.of(
                    config,
                    ClusterChange.of(config).raiseServiceVersion().next(),
                    old.folder().signers(config));
            var _ = old.client(0).change(change);
            old.awaitHalt(1);
            old.killAll();
        }
        run(0, "backup", at("old"), at("backup"), "--stores", "--replicas", "0,1");

        run(0, "restore", at("new"), at("backup"), "--from", at("old"));

        try (TestCluster restored = cluster(Journal::new, "new").open()) {
            assertThat(restored.config().versions().service()).isOne();
            assertThat(call(restored, "")).isEqualTo(acknowledged + "migrated to 1\n");
            assertThat(call(restored, "later")).endsWith(", 1]\n");
        }
    }

    @Test
    void aProgramWithoutAServiceSaysHowToGiveOne() {
        assertThat(new Terminal().expect(2, "restore", at("new"), at("backup"), "--from", at("old")))
                .contains("OperatorCommand.addTo(program, service)");
    }

    private TestClusterBuilder cluster(Supplier<Journal> service, String folder) {
        return TestCluster.of(service)
                .versions(Versions.newest(0))
                .limit(Limit.CHECKPOINT_INTERVAL, 8)
                .folder(directory.resolve(folder));
    }

    private static String call(TestCluster cluster, String operation) throws Exception {
        return new String(cluster.client(1).invoke(operation.getBytes(UTF_8)).get(), UTF_8);
    }

    private String at(String name) {
        return directory.resolve(name).toString();
    }

    private static void run(int exitCode, String... args) {
        StringWriter out = new StringWriter();
        CommandLine program = OperatorCommand.addTo(new CommandLine(new Main()), Journal::new);
        program.setOut(new PrintWriter(out, true)).setErr(new PrintWriter(out, true));
        assertThat(program.execute(args)).as("%s", out).isEqualTo(exitCode);
    }
}
