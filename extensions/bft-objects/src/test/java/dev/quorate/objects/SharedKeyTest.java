package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.tools.Counters;
import dev.quorate.objects.tools.Toolbox;
import dev.quorate.objects.tools.ToolboxRules;
import dev.quorate.testing.FirstCasesInGate;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Short jobs use the key of a server, in a cluster that keeps two sessions for each key. */
class SharedKeyTest {
    private static TestCluster cluster(Protocol protocol) {
        return TestCluster.of(() -> Toolbox.service(ToolboxRules.forNewCluster().openToAll()))
                .protocol(protocol)
                .limit(Limit.SESSIONS_PER_CLIENT, 2)
                .clients(1)
                .open();
    }

    private static Counters counters(BftClient client) {
        return Toolbox.of(client, "").counters();
    }

    private static void runJobs(TestCluster cluster, int jobs) throws IOException {
        for (int job = 0; job < jobs; job++) {
            try (BftClient client = cluster.folder().connect(0)) {
                counters(client).add("jobs", 1);
            }
        }
    }

    /** Their sessions are open at the same time, so they evict the server's. */
    private static void runTwoJobsAtOnce(TestCluster cluster) {
        try (BftClient first = cluster.connect(0);
                BftClient second = cluster.connect(0)) {
            counters(first).add("jobs", 1);
            counters(second).add("jobs", 1);
        }
    }

    @ParameterizedTest
    @EnumSource
    @FirstCasesInGate
    void closedClientsEvictNobody(Protocol protocol) throws IOException {
        try (TestCluster cluster = cluster(protocol)) {
            Counters server = counters(cluster.client(0));
            runJobs(cluster, 3);
            assertThat(server.add("jobs", 1))
                    .as("the first call of its session")
                    .isEqualTo(4);
            runJobs(cluster, 3);
            assertThat(server.add("jobs", 1)).isEqualTo(8);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void afterAnEvictionOnlyAWriteWithoutAKeyFails(Protocol protocol) {
        try (TestCluster cluster = cluster(protocol)) {
            BftClient server = cluster.client(0);
            counters(server).add("jobs", 1);
            runTwoJobsAtOnce(cluster);
            assertThat(counters(server).get("jobs")).isEqualTo(3);
            runTwoJobsAtOnce(cluster);
            assertThat(counters(new CallKey("once").on(server)).add("jobs", 1)).isEqualTo(6);
            runTwoJobsAtOnce(cluster);
            assertThatThrownBy(() -> counters(server).add("jobs", 1)).hasMessageContaining("evicted");
        }
    }
}
