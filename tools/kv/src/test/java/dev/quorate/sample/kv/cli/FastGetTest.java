package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import dev.quorate.sample.kv.KeyValueStore;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.testing.ClusterKeys;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Gets that are not ordered. */
class FastGetTest {

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({"--clients=1, true", "--fast-reads, true", "--no-fast-reads, false"})
    void initWritesThemIntoTheConfiguration(String option, boolean isOn) throws Exception {
        Path cluster = folder.resolve("cluster");
        assertThat(Cli.run("init", cluster.toString(), option).exitCode()).isZero();

        assertThat(ClusterConfig.load(cluster.resolve("cluster.yaml")).fastReads())
                .isEqualTo(isOn);
    }

    @Test
    @Tag("long")
    void aGetSeesWhatHasCompleted() throws Exception {
        try (TestCluster cluster =
                        TestCluster.of(KeyValueStore::new).fastReads(true).open();
                KvClient writer = connect(cluster, 0);
                KvClient reader = connect(cluster, 1)) {
            Bytes key = text("key");
            for (int i = 0; i < 50; i++) {
                // Values come back, and keys go and come.
                Bytes value = text("value " + i % 2);
                KvClient.await(writer.put(key, value), Patience.LIMIT);
                assertThat(KvClient.await(reader.get(key), Patience.LIMIT)).contains(value);
                if (i % 5 == 0) {
                    KvClient.await(writer.delete(key), Patience.LIMIT);
                    assertThat(KvClient.await(reader.get(key), Patience.LIMIT)).isEqualTo(Optional.empty());
                }
            }
        }
    }

    private static KvClient connect(TestCluster cluster, int id) throws IOException {
        return KvClient.connect(cluster.config(), ClusterKeys.of(cluster).client(id));
    }

    private static Bytes text(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }
}
