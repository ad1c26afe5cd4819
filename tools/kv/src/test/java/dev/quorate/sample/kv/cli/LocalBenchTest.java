package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.DOUBLE;
import static org.assertj.core.api.InstanceOfAssertFactories.INTEGER;
import static org.assertj.core.api.InstanceOfAssertFactories.LIST;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** {@code kv bench --local}, with replicas in processes of their own. */
@Tag("long")
class LocalBenchTest {
    @TempDir
    private Path folder;

    @Test
    void replicasThatWereStartedForItTellWhatARequestCosts() throws Exception {
        Path plot = folder.resolve("plot.svg");
        List<String> command = new ArrayList<>(List.of("bench", "--local", "--protocol", "minbft"));
        command.addAll(List.of("--durability", "memory", "--clients", "1,2", "--warmup", "1"));
        command.addAll(List.of("--json", "--plot", plot.toString()));
        Cli.Timed bench = Cli.runLongEnough(1, Cli::hasMeasured, command.toArray(String[]::new));
        List<Map<?, ?>> results = bench.out().lines().map(LocalBenchTest::parse).toList();
        assertThat(results).extracting(result -> result.get("clients")).isEqualTo(List.of(1, 2));
        assertThat(results).allSatisfy(result -> {
            Map<?, ?> cpu = (Map<?, ?>) result.get("cpuMicrosPerRequest");
            assertThat(cpu.get("replicas")).asInstanceOf(LIST).hasSize(3);
            Map<?, ?> traffic = (Map<?, ?>) result.get("replicaTrafficPerRequest");
            // At least the request, and the answers of two replicas.
            assertThat(traffic.get("messagesReceived")).asInstanceOf(DOUBLE).isGreaterThan(1);
            assertThat(traffic.get("messagesSent")).asInstanceOf(DOUBLE).isGreaterThan(2);
            assertThat(traffic.get("bytesSent")).asInstanceOf(DOUBLE).isGreaterThan(100);
        });
        assertThat(Files.readString(plot)).startsWith("<svg").contains("2 clients");
    }

    @Test
    void aStateIsFilledAndThenWrittenTo() {
        Cli.Timed bench = Cli.runLongEnough(
                1,
                Cli::hasMeasured,
                ("bench --local --replicas 1 --durability memory --clients 1 --state 2 --request 100"
                                + " --warmup 0 --json")
                        .split(" "));

        assertThat(bench.err()).contains("filling the store");
        Map<?, ?> result = parse(bench.out());
        assertThat(result.get("stateMib")).isEqualTo(2);
        assertThat(result.get("completed")).asInstanceOf(INTEGER).isPositive();
    }

    @ParameterizedTest
    @CsvSource({"a, uniform", "e, zipfian"})
    void aWorkloadOfYcsbRunsBesideAScanner(String workload, String keys) {
        Cli.Timed bench = Cli.runLongEnough(
                1,
                Cli::hasMeasured,
                ("bench --local --replicas 1 --clients 1 --state 1 --entry 200 --fast-reads --scanner --warmup 0 --json"
                                + " --workload " + workload + " --keys " + keys)
                        .split(" "));

        Map<?, ?> result = parse(bench.out());
        assertThat(result.get("workload")).isEqualTo(workload);
        assertThat(result.get("keys")).isEqualTo(keys);
        assertThat(result.get("fastReads")).isEqualTo(true);
        assertThat(result.get("failed")).isEqualTo(0);
    }

    @Test
    @Timeout(3600)
    void oneCommandMeasuresMemoryDiskRestartAndCatchUp() {
        Cli.Ended bench =
                Cli.run(("bench --local --clients 2 --state 20 --entry 200 --request 100 --heap 256 --recovery"
                                + " --warmup 0 --seconds 1 --json")
                        .split(" "));

        assertThat(bench.exitCode()).as("%s", bench).isZero();
        Map<?, ?> result = parse(bench.out());
        assertThat(result.get("entryBytes")).isEqualTo(200);
        assertThat(result.get("footprints")).asInstanceOf(LIST).hasSize(4);
        Map<?, ?> recovery = (Map<?, ?>) result.get("recovery");
        assertThat(recovery.get("restartSeconds")).asInstanceOf(DOUBLE).isPositive();
        // The replica has fetched the entries, which cannot be compressed.
        assertThat(((Map<?, ?>) recovery.get("footprint")).get("storeMib"))
                .asInstanceOf(DOUBLE)
                .isGreaterThan(10);
    }

    /** JSON is YAML, too. */
    private static Map<?, ?> parse(String json) {
        return (Map<?, ?>)
                new org.snakeyaml.engine.v2.api.Load(LoadSettings.builder().build()).loadFromString(json);
    }
}
