package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.junit.TestCluster;
import dev.quorate.sample.kv.KeyValueStore;
import dev.quorate.testing.Patience;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** The commands of a client, with four replicas in this process. Each test has keys of its own. */
class ClusterTest {
    @RegisterExtension
    static final TestCluster CLUSTER = TestCluster.of(KeyValueStore::new)
            .limits(Patience.limitsWithoutViewChanges())
            .build();

    private static String folder;

    @BeforeAll
    static void findFolder() {
        folder = CLUSTER.folder().path().toString();
    }

    @Test
    void aValueCanBeReadUntilItIsDeleted() {
        assertThat(kv("get", "greeting").exitCode()).isEqualTo(3);
        assertEnds(kv("put", "greeting", "Grüße"), "");
        assertThat(kv("get", "greeting").exitCode()).isZero();
        assertEnds(kv("scan", "greeting", "greetinh"), "greeting\tGrüße\n");
        assertEnds(kv("delete", "greeting", "--client", "3"), "");
        Cli.Ended deleted = kv("get", "greeting");
        assertThat(deleted.exitCode()).isEqualTo(3);
        assertThat(deleted.err()).isEqualToIgnoringNewLines("kv: there is no key greeting");
        assertThat(kv("delete", "greeting").exitCode()).isEqualTo(3);
    }

    @Test
    @Tag("long")
    void getPrintsTheBytesThatWerePut() throws Exception {
        assertEnds(kv("put", "--hex", "ff00", "c3bc"), "");
        assertThat(Cli.runProcess("get", folder, "--hex", "ff00").out()).isEqualTo("c3bc\n");
        assertEnds(kv("put", "umlaut", "ü"), "");
        assertThat(Cli.runProcess("get", folder, "umlaut").out()).isEqualTo("ü\n");
        assertThat(Cli.runProcess("get", folder, "umlaut", "--raw").out()).isEqualTo("ü");
    }

    @Test
    void aConditionHoldsOrNothingChanges() {
        assertThat(kv("cas", "lock", "me", "--expect", "you").exitCode()).isEqualTo(3);
        assertEnds(kv("cas", "lock", "me", "--expect-absent"), "");
        Cli.Ended taken = kv("cas", "lock", "you", "--expect-absent");
        assertThat(taken.exitCode()).isEqualTo(3);
        assertThat(taken.err()).isEqualToIgnoringNewLines("kv: not set: there is a key lock already");
        assertEnds(kv("cas", "lock", "you", "--expect", "me"), "");
        assertEnds(kv("scan", "lock", "lockz"), "lock\tyou\n");
    }

    @Test
    void aScanListsInOrderAndSaysThatThereIsMore() {
        for (String key : List.of("scan-2", "scan-10", "scan-1")) {
            assertEnds(kv("put", key, "x\ty"), "");
        }
        assertEnds(kv("scan", "scan-", "scan-z"), "scan-1\tx\\x09y\nscan-10\tx\\x09y\nscan-2\tx\\x09y\n");
        Cli.Ended first = kv("scan", "scan-", "scan-z", "--limit", "1");
        assertThat(first.out()).isEqualTo("scan-1\tx\\x09y\n");
        assertThat(first.err()).isEqualToIgnoringNewLines("kv: there is more after these 1");
    }

    @Test
    void sizeCountsKeys() {
        long before = Long.parseLong(kv("size").out().strip());
        assertEnds(kv("put", "one-more", ""), "");
        assertThat(kv("size").out().strip()).isEqualTo(String.valueOf(before + 1));
        assertEnds(kv("delete", "one-more"), "");
        assertThat(kv("size").out().strip()).isEqualTo(String.valueOf(before));
    }

    @Test
    void statusHasARowForEachReplica() {
        Cli.Ended status = kv("status");
        assertThat(status.exitCode()).isZero();
        assertThat(status.out()).contains("4 of 4 replicas answered").doesNotContain("no answer");
        assertThat(status.out().lines().filter(line -> line.matches("[0-3] +127\\.0\\.0\\.1:\\d+ +0 +0 +\\d.*")))
                .hasSize(4);
        assertThat(status.out()).contains("  1,2,3  ").contains("  0,1,2  ");
        assertThat(status.out().lines().filter(line -> line.contains(" sync "))).hasSize(4);
    }

    @Test
    @Tag("long")
    void aBenchmarkMeasures() {
        Cli.Timed bench = Cli.runLongEnough(
                1.5,
                Cli::hasMeasured,
                "bench",
                folder,
                "--clients",
                "4",
                "--pipeline",
                "3",
                "--warmup",
                "0.1",
                "--runs",
                "2",
                "--request",
                "1000",
                "--reply",
                "2000",
                "--json");
        assertThat(bench.out().lines()).hasSize(1);
        // JSON is YAML, too.
        Map<?, ?> json = (Map<?, ?>)
                new org.snakeyaml.engine.v2.api.Load(LoadSettings.builder().build()).loadFromString(bench.out());
        assertThat(json.toString())
                .startsWith("{protocol=pbft, durability=null, replicas=4, clients=4, pipeline=3, rate=null, "
                        + "requestBytes=1000, replyBytes=2000, stateMib=0, entryBytes=0, workload=null, keys=null, "
                        + "scanner=false, fastReads=true, warmupSeconds=0.1, seconds="
                        + bench.seconds() + ", failed=0, ")
                .containsPattern("failed=0, warmupViewChanges=\\d+, viewChanges=\\d+, completed=");
        assertThat((Integer) json.get("completed")).isPositive();
        assertThat((Double) json.get("requestsPerSecond")).isPositive();
        // From 1 to the 12 that are under way, but both are counted at slightly different moments.
        assertThat((Double) json.get("requestsPerBatch")).isBetween(0.5, 24.0);
        Map<?, ?> latencies = (Map<?, ?>) json.get("latencyMillis");
        assertThat((Double) latencies.get("p50")).isPositive();
        assertThat(latencies.keySet().toString()).isEqualTo("[p50, p90, p99, max]");
        Map<?, ?> cpu = (Map<?, ?>) json.get("cpuMicrosPerRequest");
        assertThat((Double) cpu.get("clients")).isPositive();
        assertThat(cpu.get("replicas")).isEqualTo(List.of());
        assertThat(json.get("replicaTrafficPerRequest").toString())
                .startsWith("{messagesReceived=null, bytesReceived=null");
        assertThat((List<?>) json.get("runs")).hasSize(2);
        assertThat(bench.err()).matches("(?s).*4 of 4 clients are connected\n  1 s  .* requests/s, 0 failed\n.*");
    }

    @Test
    void aWorkloadFindsTheClusterLinearizable() {
        Cli.Timed workload = Cli.runLongEnough(
                0.5, ended -> !ended.out().matches("linearizable: \\d\\d? (?s).*"), "workload", folder);
        assertThat(workload.out()).matches("linearizable: \\d{3,} operations of 4 clients\n");
        assertThat(kv("scan", "workload-", "workload.").out()).isEmpty();
    }

    private static Cli.Ended kv(String command, String... rest) {
        List<String> args = new ArrayList<>(List.of(command, folder));
        args.addAll(List.of(rest));
        return Cli.run(args.toArray(new String[0]));
    }

    private static void assertEnds(Cli.Ended ended, String out) {
        assertThat(ended).isEqualTo(new Cli.Ended(0, out, ""));
    }
}
