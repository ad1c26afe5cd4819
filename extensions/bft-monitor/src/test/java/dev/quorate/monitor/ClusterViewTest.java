package dev.quorate.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ReplicaHealth;
import dev.quorate.testing.Document;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("changes the default locale")
class ClusterViewTest {
    private static final String AWKWARD = "a \"quote\", a \\ and a\nline";

    private ScriptedCluster cluster;
    private ClusterView view;

    @BeforeEach
    void create(@TempDir Path dir) throws IOException {
        cluster = new ScriptedCluster(dir.resolve("cluster"));
        view = new ClusterView(cluster, List.of(), id -> List.of(AWKWARD));
    }

    private void setAll(ReplicaHealth health) {
        for (int replica = 0; replica < 4; replica++) {
            cluster.set(replica, health);
        }
    }

    @Test
    void theJsonIsValidForAnyLocaleAndAnyText() throws InterruptedException {
        Locale usual = Locale.getDefault();
        Locale.setDefault(Locale.forLanguageTag("ar-EG"));
        try {
            Document replica =
                    Document.parse(view.json()).at("replicas").elements().get(3);
            assertThat(replica.at("executed").value()).isEqualTo(100_100);
            assertThat(replica.at("address").text()).isEqualTo("127.0.0.1:7003");
            assertThat(replica.at("conditions").value()).isEqualTo(List.of(AWKWARD));
        } finally {
            Locale.setDefault(usual);
        }
    }

    @Test
    void replicasThatStartAreNoAlarmUnlessTheClusterHasWorked() throws InterruptedException {
        setAll(ReplicaHealth.NO_QUORUM);
        assertThat(view.json()).contains("\"state\":\"unavailable\",\"starting\":false");
        setAll(ReplicaHealth.STARTING);
        assertThat(view.json()).contains("\"starting\":true");
        setAll(ReplicaHealth.READY);
        assertThat(view.json()).contains("\"state\":\"healthy\",\"starting\":false");
        setAll(ReplicaHealth.STARTING);
        assertThat(view.json()).contains("\"state\":\"unavailable\",\"starting\":false");
    }
}
