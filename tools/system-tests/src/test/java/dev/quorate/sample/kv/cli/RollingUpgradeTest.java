package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Versions;
import dev.quorate.core.runtime.Release;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Clients write while a cluster of the previous release gets this one. Build {@code 2cb2aa59} in another checkout, and give the
 * absolute path of its {@code bft-sample-kv/target/kv.jar} as {@code -Dkv.test.previous}.
 */
@Timeout(1200)
@Tag("long")
@EnabledIfSystemProperty(
        named = "kv.test.previous",
        matches = ".+",
        disabledReason = "-Dkv.test.previous names no kv.jar of the previous release")
class RollingUpgradeTest {
    private static final String PREVIOUS = System.getProperty("kv.test.previous");
    private static final String CURRENT = System.getProperty("java.class.path");
    private static final int PREVIOUS_LEVEL = 8;
    private static final int WRITERS = 2;
    private static final int WRITES_BETWEEN = 50;

    @TempDir
    private Path directory;

    private final Map<Integer, Process> replicas = new TreeMap<>();
    private KvFolder folder;

    /** A shell of the previous release, whose one session lasts through the whole upgrade. */
    private Process oldClient;

    private int oldCalls;

    @ParameterizedTest
    @CsvSource({"pbft, 4", "minbft, 3"})
    void nothingIsLostOnTheWayToTheNewestLevel(String protocol, int n) throws Exception {
        found(protocol, n);
        startAll(n, id -> PREVIOUS);
        oldClient = launch(PREVIOUS, "old-client", "shell", folder.path().toString(), "--client=" + WRITERS);
        try (Writers writers = Writers.start(folder, folder.config(), WRITERS, "writer")) {
            requireService(writers);
            requireUpgraded(0);
            for (int id = 0; id < n; id++) {
                upgrade(id);
                requireService(writers);
                requireUpgraded(id + 1);
            }
            requireEverywhere("quorate_level " + PREVIOUS_LEVEL + ".0");
            requireEverywhere("quorate_map_entries [1-9].*"); // Otherwise the rollback would have no map to read.

            killAll();
            startAll(n, id -> id < 2 ? PREVIOUS : CURRENT); // No quorum can do without both of these.
            requireService(writers);
            requireEverywhere("quorate_map_damages_total 0.0"); // The previous release reads what this one has stored.
            upgrade(0);
            upgrade(1);
            awaitReady();

            operate("limits", "set", folder.path().toString(), "requestsPerSession=128");
            awaitReady();
            for (int level = PREVIOUS_LEVEL + 1; level <= Versions.newestLevel(); level++) {
                operate("upgrade", "level", folder.path().toString(), String.valueOf(level));
                requireService(writers);
                awaitReady();
                requireEverywhere("quorate_level " + level + ".0");
            }
            killAll();
            if (Versions.newestLevel() > PREVIOUS_LEVEL) {
                requireThatThePreviousReleaseRefusesToStart();
            }
            startAll(n, id -> CURRENT);
            requireService(writers);
            awaitReady();

            writers.stopAndCheck();
            assertThat(folder.config().versions().level()).isEqualTo(Versions.newestLevel());
            backUpWithThePreviousRelease();
            for (int id = 0; id < n; id++) {
                assertThat(log("replica-" + id)).content().doesNotContainIgnoringCase("rejoin");
            }
            Experiment.say(
                    "%s: %d writes acknowledged, none lost, none executed twice", protocol, writers.acknowledged());
        }
    }

    /** Clients of both releases get results. */
    private void requireService(Writers writers) throws Exception {
        writers.awaitMore(WRITES_BETWEEN);
        String value = "value-" + ++oldCalls + "-of-the-old-client";
        String patient = " --timeout=" + Patience.LIMIT.toSeconds() + "\n";
        oldClient
                .outputWriter()
                .append("put old " + value + patient + "get old" + patient)
                .flush();
        Patience.eventually().until(() -> Files.readString(log("old-client")).contains(value));
        assertThat(log("old-client")).content().doesNotContain("no result", "faulty");
    }

    private void found(String protocol, int n) throws Exception {
        folder = new KvFolder(directory.resolve("cluster"));
        List<String> words = new ArrayList<>(List.of(
                "init",
                folder.path().toString(),
                "--protocol=" + protocol,
                "--replicas=" + n,
                "--clients=" + (WRITERS + 1)));
        if (protocol.equals("minbft")) {
            words.add("--usig=ed25519");
        }
        Process init = launch(PREVIOUS, "init", words.toArray(String[]::new));
        assertThat(init.waitFor()).as(Files.readString(log("init"))).isZero();
        EarlierReleasesTest.moveToReservedPorts(folder);
        assertThat(folder.config().versions().level()).isEqualTo(PREVIOUS_LEVEL);
    }

    private void requireThatThePreviousReleaseRefusesToStart() throws Exception {
        start(0, PREVIOUS);
        assertThat(replicas.get(0).waitFor()).isNotZero();
        assertThat(log("replica-0")).content().contains("at level " + Versions.newestLevel());
    }

    private void backUpWithThePreviousRelease() throws Exception {
        String file = directory.resolve("previous.backup").toString();
        Process backup = launch(PREVIOUS, "backup", "backup", folder.path().toString(), file, "--client=0");
        assertThat(backup.waitFor()).as(Files.readString(log("backup"))).isZero();
        Cli.Ended verified =
                Cli.run("verify-backup", file, "--cluster=" + folder.path().resolve("cluster.yaml"), "--strict");
        assertThat(verified.exitCode()).as("%s", verified).isZero();
    }

    /** As docs/operate/upgrading.md says. */
    private void upgrade(int id) throws Exception {
        awaitMayStop(id);
        replicas.get(id).toHandle().destroy();
        assertThat(replicas.get(id).waitFor())
                .as(Files.readString(log("replica-" + id)))
                .isZero();
        start(id, CURRENT);
    }

    /** The metrics show which replicas run this release: the first {@code count}. */
    private void requireUpgraded(int count) {
        String release = "quorate_build_info{release=\"" + Release.number() + "\"}";
        for (int id : replicas.keySet()) {
            List<String> metrics = awaitMetric(id, "quorate_build_info.*");
            assertThat(metrics.stream().anyMatch(line -> line.startsWith(release)))
                    .as("replica %s has %s", id, release)
                    .isEqualTo(id < count);
            assertThat(metrics)
                    .contains("quorate_level_newest " + (id < count ? Versions.newestLevel() : PREVIOUS_LEVEL) + ".0");
        }
    }

    private void requireEverywhere(String pattern) {
        replicas.keySet().forEach(id -> awaitMetric(id, pattern));
    }

    /** Returns all metrics. Requests fail while a replica starts, since its log then ends with the address of its predecessor. */
    private List<String> awaitMetric(int id, String pattern) {
        return Patience.eventually()
                .alias("replica " + id + " shows " + pattern)
                .ignoreExceptions()
                .until(
                        () -> ReplicaProcess.get("metrics", Files.readString(log("replica-" + id)))
                                .lines()
                                .toList(),
                        metrics -> metrics.stream().anyMatch(line -> line.matches(pattern)));
    }

    private void awaitMayStop(int id) {
        operate("may-stop", folder.path().toString(), String.valueOf(id), "--timeout=" + Patience.LIMIT.toSeconds());
    }

    /** A replica may stop only if all others are ready. */
    private void awaitReady() {
        awaitMayStop(0);
        awaitMayStop(1);
    }

    private static void operate(String... words) {
        Cli.Ended ended = Cli.run(Stream.concat(Stream.of(words), Stream.of("--client=" + WRITERS))
                .toArray(String[]::new));
        assertThat(ended.exitCode()).as("%s", ended).isZero();
    }

    private void startAll(int n, IntFunction<String> classPaths) throws IOException {
        for (int id = 0; id < n; id++) {
            start(id, classPaths.apply(id));
        }
    }

    private void start(int id, String classPath) throws IOException {
        replicas.put(
                id,
                launch(
                        classPath,
                        "replica-" + id,
                        "replica",
                        folder.path().toString(),
                        String.valueOf(id),
                        "--http=0",
                        "--until-end-of-input"));
    }

    private Process launch(String classPath, String logName, String... args) throws IOException {
        List<String> command = Cli.java(classPath);
        command.addAll(List.of(args));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log(logName).toFile()))
                .start();
    }

    private Path log(String name) {
        return directory.resolve(name + ".log");
    }

    @AfterEach
    void stop() {
        killAll();
        if (oldClient != null) {
            oldClient.destroyForcibly();
        }
    }

    private void killAll() {
        replicas.values().forEach(Process::destroyForcibly);
        replicas.values().forEach(replica -> replica.onExit().join());
    }
}
