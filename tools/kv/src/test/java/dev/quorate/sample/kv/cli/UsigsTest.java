package dev.quorate.sample.kv.cli;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder.Choices;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.ports.Ports;
import dev.quorate.operator.cli.UsigChoice;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import dev.quorate.sample.kv.cli.shared.Connections;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import dev.quorate.testing.Patience;
import dev.quorate.testing.Programs;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clusters with trusted counters of several kinds, and what is wrong with one that does not fit. */
class UsigsTest {

    @TempDir
    private Path temporary;

    @ParameterizedTest
    @ValueSource(strings = {"ed25519", "hmac"})
    void initMakesAUsigForEachReplica(String provider) throws Exception {
        Path folder = temporary.resolve("cluster");
        Cli.Ended init = Cli.run("init", folder.toString(), "--protocol", "minbft", "--usig", provider);
        assertThat(init.err()).isEmpty();
        assertThat(init.out())
                .contains("Made a cluster of 3 minbft replicas")
                .contains("It tolerates 1 that may crash.")
                .contains("USIG (" + provider + ")");
        ClusterConfig config = ClusterConfig.load(folder.resolve("cluster.yaml"));
        assertThat(config.usig().orElseThrow().provider()).isEqualTo(provider);
        assertThat(Files.readString(folder.resolve("cluster.yaml"))).contains("usig: \"" + provider + "\"");
        for (int id = 0; id < 3; id++) {
            assertThat(folder.resolve("usig-" + id)).isNotEmptyDirectory();
        }
    }

    @Test
    void twoReplicasOfMinBftTolerateNothing() {
        Cli.Ended init = Cli.run(
                "init",
                temporary.resolve("two").toString(),
                "--protocol",
                "minbft",
                "--usig",
                "ed25519",
                "--replicas",
                "2");
        assertThat(init.err()).contains("minbft needs 3 replicas to tolerate a fault", "--force");
    }

    @Test
    @Tag("long")
    void aReplicaWithTheUsigOfAnotherEndsWithOneLine() throws Exception {
        Path folder = minbft("swapped", Map.of());
        copy(folder.resolve("usig-1"), folder.resolve("usig-0"));
        assertRefused(folder, "is not the one that the configuration has for replica 0");
    }

    @Test
    @Tag("long")
    void aReplicaWithoutItsUsigEndsWithOneLine() throws Exception {
        Path folder = minbft("gone", Map.of());
        LocalCluster.delete(folder.resolve("usig-0"));
        assertRefused(folder, "usig-0");
    }

    @Test
    @Tag("long")
    void aCounterInALogThatIsNotSyncedIsRefused() throws Exception {
        Path folder = minbft("log", Map.of("counter", "log"));
        assertRefused(folder, "the replica's durability is async", "--durability", "async");
        assertRefused(folder, "counter: \"synced\"", "--durability", "memory");
    }

    @Test
    @Tag("long")
    void aReplicaWithAVolatileCounterStartsAgainToRejoin() throws Exception {
        Path folder = minbft("volatile", Map.of("counter", "volatile"));
        String forgotten = "does not remember what it sent before (the counter of its USIG was lost)";
        assertThat(Cli.startAndStop(folder)).doesNotContain(forgotten);
        assertThat(Cli.startAndStop(folder)).contains(forgotten).doesNotContain("recovered from its store");
    }

    /** All answer, and nothing will ever be executed again. */
    @Test
    @Tag("long")
    void statusSaysThatReplicasThatHaveAllForgottenCannotGoOn() throws Exception {
        UsigChoice forgetful = new UsigChoice(UsigChoice.ED25519, Map.of("counter", "volatile"));
        LocalCluster.Plan plan = LocalCluster.Plan.of(Protocol.MINBFT, 3, 1, ReplicaProcess.QUICK_START);
        try (LocalCluster cluster =
                LocalCluster.create("kv-test-", plan.with(forgetful.addTo(Choices.of(Protocol.MINBFT))))) {
            KvFolder folder = cluster.folder();
            try (KvClient kv = KvClient.connect(cluster.config(), folder.files().clientIdentity(cluster.config(), 0))) {
                cluster.start();
                cluster.awaitReady(kv.bft());
                for (int id = 0; id < 3; id++) {
                    cluster.replica(new ReplicaId(id)).kill();
                    cluster.replica(new ReplicaId(id)).awaitEnd();
                }
                cluster.start();
                cluster.awaitReady(kv.bft());
            }
            Cli.Ended status = Cli.run("status", folder.path().toString());
            assertThat(status.out()).contains("3 of 3 replicas answered, 0 of them vote; 2 are needed to go on");
            assertThat(status.exitCode()).isEqualTo(1);
        }
    }

    /** The USIG comes from a jar of its own; one line of the configuration selects it. */
    @Test
    @Tag("long")
    void aClusterRunsWithUsigsInProcessesOfTheirOwn() throws Exception {
        List<Process> usigs = new ArrayList<>();
        UsigChoice isolated = new UsigChoice("isolated", Map.of());
        LocalCluster.Plan plan = LocalCluster.Plan.of(Protocol.MINBFT, 3, 1, ReplicaProcess.QUICK_START);
        try (LocalCluster cluster =
                LocalCluster.create("kv-test-", plan.with(isolated.addTo(Choices.of(Protocol.MINBFT))))) {
            KvFolder folder = cluster.folder();
            assertThat(Files.readString(folder.files().configFile())).contains("\nusig: \"isolated\"\n");
            for (int id = 0; id < 3; id++) {
                usigs.add(serve(folder.files().usigDirectory(id)));
            }
            cluster.start();
            ClusterConfig config = Connections.withTimeout(cluster.config(), Patience.LIMIT);
            try (KvClient kv = KvClient.connect(config, folder.files().clientIdentity(config, 0))) {
                cluster.awaitReady(kv.bft());
                write(kv, 0, 20);
                ReplicaId backup = new ReplicaId(2);
                cluster.replica(backup).kill();
                cluster.replica(backup).awaitEnd();
                write(kv, 20, 40);
                cluster.start(backup);
                Experiment.awaitCaughtUp(cluster, kv.bft(), backup);
                cluster.replica(backup).kill();
                cluster.replica(backup).awaitEnd();
                LocalCluster.delete(folder.files().storeDirectory(backup.value()));
                cluster.start(backup);
                write(kv, 40, 60);
                Experiment.awaitCaughtUp(cluster, kv.bft(), backup);
                ReplicaId primary = new ReplicaId(0);
                cluster.replica(primary).kill();
                write(kv, 60, 80);
                assertThat(KvClient.await(kv.size(), Patience.LIMIT)).isEqualTo(80);
            }
        } finally {
            usigs.forEach(Process::destroyForcibly);
        }
    }

    private static void write(KvClient kv, int from, int to) throws InterruptedException {
        for (int i = from; i < to; i++) {
            KvClient.await(kv.put(text("key " + i), text("value " + i)), Patience.LIMIT);
        }
    }

    private static Process serve(Path directory) throws IOException, URISyntaxException {
        Class<?> main = dev.quorate.usig.isolated.Main.class;
        Process process = Programs.java(main, List.of("-XX:TieredStopAtLevel=1"), "serve", directory.toString())
                .redirectErrorStream(true)
                .redirectOutput(directory
                        .resolveSibling(directory.getFileName() + ".log")
                        .toFile())
                .start();
        eventually().until(() -> Files.exists(directory.resolve("usig.sock")) || !process.isAlive());
        assertThat(process.isAlive()).isTrue();
        return process;
    }

    private Path minbft(String name, Map<String, String> settings) throws IOException {
        Path folder = temporary.resolve(name);
        KvFolder.create(
                folder,
                new UsigChoice(UsigChoice.ED25519, settings).addTo(Choices.of(Protocol.MINBFT)),
                Ports.next(3),
                1);
        return folder;
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.toList()) {
                Files.copy(
                        file,
                        to.resolve(file.getFileName()),
                        StandardCopyOption.REPLACE_EXISTING,
                        StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    private static void assertRefused(Path folder, String reason, String... options) throws Exception {
        List<String> args = new ArrayList<>(List.of("replica", folder.toString(), "0"));
        args.addAll(List.of(options));
        Cli.Ended ended = Cli.runProcess(args.toArray(new String[0]));
        assertThat(ended.out()).startsWith("kv: ").contains(reason).doesNotContain("\tat ");
        assertThat(ended.exitCode()).isEqualTo(2);
    }

    private static Bytes text(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }
}
