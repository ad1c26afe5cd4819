package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Replica;
import dev.quorate.crypto.corretto.Ed25519Corretto;
import dev.quorate.junit.ports.Ports;
import dev.quorate.sample.kv.KeyValueStore;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SignaturesTest {
    @TempDir
    private Path folder;

    @Test
    void aClusterSignsByNativeCode() throws Exception {
        assumeTrue(Ed25519Corretto.obstacle().isEmpty(), "the native library does not run here");
        String port = String.valueOf(Ports.next());
        String cluster = folder.resolve("cluster").toString();
        Cli.Ended init =
                Cli.run("init", cluster, "--replicas", "1", "--base-port", port, "--signatures", Ed25519Corretto.NAME);
        assertThat(init.exitCode()).isZero();
        assertThat(new ClusterFolder(Path.of(cluster)).config().signatureScheme())
                .isEqualTo(Ed25519Corretto.NAME);

        try (Replica replica = new ClusterFolder(Path.of(cluster)).start(0, new KeyValueStore())) {
            assertThat(Cli.run("put", cluster, "key", "value").exitCode()).isZero();
            assertThat(Cli.run("scan", cluster).out()).contains("value");
            assertThat(replica.status().executed().value()).isPositive();
        }
    }
}
