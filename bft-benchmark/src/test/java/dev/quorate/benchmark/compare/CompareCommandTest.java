package dev.quorate.benchmark.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Timeout(900)
@EnabledOnOs(OS.LINUX)
class CompareCommandTest {
    @TempDir
    private Path stores;

    private static void assumeInstalled(String program) {
        assumeTrue(
                Stream.of(System.getenv("PATH").split(":", -1))
                        .anyMatch(folder -> Files.isExecutable(Path.of(folder, program))),
                "there is no " + program + " on the PATH");
    }

    private ProcessBuilder command(String... options) {
        List<String> words = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Djava.io.tmpdir=" + stores,
                "-cp",
                System.getProperty("java.class.path"),
                CompareCommand.class.getName()));
        words.addAll(List.of(options));
        words.addAll(List.of("--warmup=0", "--rounds=1", "--seconds=0.5"));
        return new ProcessBuilder(words).redirectErrorStream(true);
    }

    private String run(ProcessBuilder command, int exitCode) throws IOException, InterruptedException {
        Process process = command.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
        assertThat(stores).isEmptyDirectory();
        return output;
    }

    @Test
    void eachLoadIsComparedWithEachRival() throws Exception {
        assumeInstalled("etcd");
        assertThat(run(command("--probe-cost"), 0).lines())
                .filteredOn(line -> line.matches("\\d+x\\d+ +(etcd|etcd, TLS|no probes)( +[0-9.]+ \\([0-9.-]+\\)){3}"))
                .hasSize(9);
    }

    @Test
    void bothProtocolsAreComparedOnBothKindsOfRead() throws Exception {
        assumeInstalled("etcd");

        String output = run(command("--protocol=pbft,minbft", "--calls=fast-reads,ordered-reads"), 0);

        assertThat(output)
                .containsSubsequence(
                        "4 replicas: ordered-reads",
                        "4 replicas: fast-reads",
                        "3 replicas: ordered-reads",
                        "3 replicas: fast-reads");
        assertThat(output.lines())
                .filteredOn(line -> line.matches(".* of which \\d?\\d\\.\\d % had to be ordered"))
                .hasSize(2);
        assertThat(output.lines())
                .filteredOn(line -> line.matches("\\d+x\\d+ +etcd( +[0-9.]+ \\+- \\?){3}"))
                .hasSize(12);
    }

    @Test
    void unknownCallsAreRefused() throws Exception {
        assertThat(run(command("--calls=reads"), 2))
                .contains("choose from [writes, ordered-reads, fast-reads, local-reads]");
    }

    @Test
    void localReadsAreComparedWithFastReadsAndWithEtcd() throws Exception {
        assumeInstalled("etcd");
        assertThat(run(command("--calls=local-reads"), 0).lines())
                .filteredOn(line -> line.matches("\\d+x\\d+ +(etcd|fast reads)( +[0-9.]+ \\+- \\?){3}"))
                .hasSize(6);
    }

    @Test
    void aFastReadAtASiteWaitsForTheOthers() throws Exception {
        ProcessBuilder reads = command("site-reads", "--delay=50", "--rounds=2");
        reads.command().removeAll(List.of("--warmup=0", "--rounds=1", "--seconds=0.5"));
        assertThat(run(reads, 0)).containsPattern("fast +\\d{3,}\\.").containsPattern("local +\\d+\\.");
    }

    @Test
    void theSyncsOfAllClustersAreDelayedAndCounted() throws Exception {
        assumeInstalled("etcd");
        assumeInstalled("strace");
        assertThat(run(command("--protocol=minbft", "--sync-delay=20"), 0).lines())
                .filteredOn(line -> line.startsWith("1x1 ") && !line.contains("(") && !line.contains("+-"))
                .hasSize(3)
                .allSatisfy(line -> {
                    List<Double> figures = Stream.of(line.split(" {2,}", -1))
                            .skip(2)
                            .map(Double::valueOf)
                            .toList();
                    assertThat(figures.get(1)).as("p50").isGreaterThan(20);
                    assertThat(figures.subList(3, 6)).as("syncs").anyMatch(syncs -> syncs > 0.5);
                });
    }

    @Test
    void anInterruptLeavesNeitherProcessesNorFiles() throws Exception {
        assumeInstalled("etcd");
        Process process = command().start();
        assertThat(process.inputReader().lines().anyMatch(line -> line.contains("filling")))
                .isTrue();
        List<ProcessHandle> members = process.children().toList();

        process.destroy();
        process.waitFor();

        assertThat(members).hasSize(10).noneMatch(ProcessHandle::isAlive);
        assertThat(stores).isEmptyDirectory();
    }

    @Test
    void bothSystemsSendThroughTheShapedLinks() throws Exception {
        assumeInstalled("etcd");

        assertThat(run(command("links", "--protocol=minbft", "--replicas=3", "--clients=1"), 0)
                        .lines())
                .filteredOn(line -> line.matches("(minbft|etcd) +3 .*"))
                .hasSize(2)
                .allSatisfy(line -> assertThat(copies(line)).as("copies").isGreaterThan(0.5));
    }

    @Test
    void stripesAreComparedWithAnEtcdThatToleratesAsManyFaults() throws Exception {
        assumeInstalled("etcd");

        String output = run(
                command(
                        "links",
                        "--protocol=pbft",
                        "--same-faults",
                        "--stripe-bytes=16384",
                        "--request-bytes=50000",
                        "--clients=1"),
                0);

        assertThat(output).containsPattern("(?m)^etcd +3 ");
        assertThat(output.lines())
                .filteredOn(line -> line.startsWith("pbft "))
                .singleElement()
                .satisfies(line -> assertThat(copies(line))
                        .as("copies, with those of the relays")
                        .isGreaterThan(1.35));
    }

    private static double copies(String line) {
        return Double.parseDouble(line.split(" +", -1)[6]);
    }

    @Test
    void aMissingEtcdIsNamed() throws Exception {
        ProcessBuilder command = command();
        command.environment().put("PATH", stores.toString());
        assertThat(run(command, 2)).contains("there is no etcd on the PATH");
    }
}
