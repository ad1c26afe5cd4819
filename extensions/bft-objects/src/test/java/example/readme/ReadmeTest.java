package example.readme;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.Protocol;
import dev.quorate.core.Replica;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.testing.FirstCasesInGate;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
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
        TestCluster.of(dev.quorate.testing.Counter::new)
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

    @Test
    void theIndexFindsTheHighestCounters() {
        Counter counter =
                ObjectClient.of(Counter.class, LocalClient.of(ObjectService.of(Counter.class, SimpleCounter::new)));
        List.of("a", "bbb", "cc", "dddd", "cc", "cc").forEach(name -> counter.add(name, name.length()));

        assertThat(counter.top()).containsExactly("cc", "dddd", "bbb");
    }

    @Test
    void aClockIsRefused() {
        assertThatThrownBy(() -> ObjectService.of(Counter.class, TimedCounter::new))
                .hasMessageContainingAll(
                        "TimedCounter.add reaches the machine's clock: java.lang.System.currentTimeMillis",
                        "Use the agreed time: agreed.time(), or operation.time().");
    }

    static final class TimedCounter implements Counter {
        @Override
        public long add(String name, long addend) {
            return System.currentTimeMillis();
        }

        @Override
        public List<String> top() {
            return List.of();
        }
    }
}
