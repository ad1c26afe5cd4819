package dev.quorate.objects.readme;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Protocol;
import dev.quorate.core.Replica;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.Counter;
import dev.quorate.testing.FirstCasesInGate;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the README shows works. */
class ReadmeTest {
    @ParameterizedTest
    @EnumSource
    @FirstCasesInGate
    void aReplicaAndAClientStartFromFiles(Protocol protocol, @TempDir Path dir) throws Exception {
        // One replica alone tolerates no fault, but it is a cluster.
        TestCluster.of(Counter::new)
                .protocol(protocol)
                .replicas(1)
                .folder(dir)
                .manualStart()
                .open()
                .close();
        try (Replica running = FromFiles.startReplica(dir, 0)) {
            assertThat(FromFiles.add(dir, 40)).isEqualTo(40);
            assertThat(FromFiles.add(dir, 2)).isEqualTo(42);
            assertThat(running.isRunning()).isTrue();
        }
        try (Replica again = FromFiles.startReplica(dir, 0)) {
            assertThat(FromFiles.add(dir, 1)).isEqualTo(43);
            assertThat(again.isRunning()).isTrue();
        }
    }
}
