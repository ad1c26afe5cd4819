package dev.quorate.benchmark.compare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testing.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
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

    private ProcessBuilder command(String... options) {
        ProcessBuilder command = Programs.java(CompareCommand.class, List.of("-Djava.io.tmpdir=" + stores), options);
        command.command().addAll(List.of("--warmup=0", "--rounds=1", "--seconds=0.5"));
        return command.redirectErrorStream(true);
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
        Programs.assumeInstalled("etcd");
        assertThat(run(command("--probe-cost"), 0).lines())
                .filteredOn(line -> line.matches("\\d+x\\d+ +(etcd|etcd, TLS|no probes)( +[0-9.]+ \\([0-9.-]+\\)){3}"))
                .hasSize(9);
    }

    @Test
    void bothProtocolsAreComparedOnBothKindsOfRead() throws Exception {
        Programs.assumeInstalled("etcd");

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
                .contains("choose from [writes, ordered-reads, fast-reads, local-reads, ");
    }

    @Test
    void localReadsAreComparedWithFastReadsAndWithEtcd() throws Exception {
        Programs.assumeInstalled("etcd");
        assertThat(run(command("--calls=local-reads"), 0).lines())
                .filteredOn(line -> line.matches("\\d+x\\d+ +(etcd|fast reads)( +[0-9.]+ \\+- \\?){3}"))
                .hasSize(6);
    }

    @Test
    void theGatewayIsComparedWithEtcdAndAMixAlsoWithOrderedReads() throws Exception {
        Programs.assumeInstalled("etcd");

        assertThat(run(command("--calls=gateway-reads,hot-50"), 0).lines())
                .filteredOn(line -> line.matches("\\d+x\\d+ +(etcd|ordered)( +[0-9.]+ \\+- \\?){3}"))
                .hasSize(9);
    }

    @Test
    void aFastReadAtASiteWaitsForTheOthers() throws Exception {
        ProcessBuilder reads = command("site-reads", "--delay=50", "--rounds=2");
        reads.command().removeAll(List.of("--warmup=0", "--rounds=1", "--seconds=0.5"));
        assertThat(run(reads, 0)).containsPattern("fast +\\d{3,}\\.").containsPattern("local +\\d+\\.");
    }

    @Test
    void theSyncsOfAllClustersAreDelayedAndCounted() throws Exception {
        Programs.assumeInstalled("etcd");
        Programs.assumeInstalled("strace");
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
        Programs.assumeInstalled("etcd");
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
        Programs.assumeInstalled("etcd");

        assertThat(run(command("links", "--protocol=minbft", "--replicas=3", "--clients=1"), 0)
                        .lines())
                .filteredOn(line -> line.matches("(minbft|etcd) +3 .*"))
                .hasSize(2)
                .allSatisfy(line -> assertThat(copies(line)).as("copies").isGreaterThan(0.5));
    }

    @Test
    void stripesAreComparedWithAnEtcdThatToleratesAsManyFaults() throws Exception {
        Programs.assumeInstalled("etcd");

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
