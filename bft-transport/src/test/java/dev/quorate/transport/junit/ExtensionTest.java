package dev.quorate.transport.junit;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Operation;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.Counter;
import java.net.ConnectException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary.Failure;

/** How JUnit opens and closes the cluster of {@code bft-junit}. The static classes here are a user's tests. */
@Isolated("It counts the threads of the process")
class ExtensionTest {
    private static final Queue<Long> SUMS = new ConcurrentLinkedQueue<>();
    private static final Queue<Path> FOLDERS = new ConcurrentLinkedQueue<>();

    private static List<Throwable> failuresOf(Class<?> tests) {
        SUMS.clear();
        FOLDERS.clear();
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectClass(tests))
                                .build(),
                        listener);
        assertThat(listener.getSummary().getTestsStartedCount()).isPositive();
        assertThat(FOLDERS).allSatisfy(folder -> assertThat(folder).doesNotExist());
        return listener.getSummary().getFailures().stream()
                .map(Failure::getException)
                .toList();
    }

    private static void count(TestCluster cluster) {
        FOLDERS.add(cluster.folder().path());
        SUMS.add(Counter.sum(cluster.client(0).invoke(Counter.add(1)).join()));
    }

    static class InstanceField {
        @RegisterExtension
        final TestCluster cluster = TestCluster.of(Counter::new).replicas(1).build();

        @RepeatedTest(2)
        void counts() {
            count(cluster);
        }
    }

    @Test
    void inAnInstanceFieldEachTestHasItsOwnCluster() {
        assertThat(failuresOf(InstanceField.class)).isEmpty();
        assertThat(SUMS).containsExactly(1L, 1L);
    }

    @SuppressWarnings("ClassCanBeStatic") // JUnit needs inner classes.
    static class StaticField {
        @RegisterExtension
        static final TestCluster CLUSTER =
                TestCluster.of(Counter::new).replicas(1).build();

        @Nested
        class First {
            @RepeatedTest(2)
            void counts() {
                count(CLUSTER);
            }
        }

        @Nested
        class Second {
            @Test
            void counts() {
                count(CLUSTER);
            }
        }
    }

    @Test
    void inAStaticFieldAllTestsShareOne() {
        assertThat(failuresOf(StaticField.class)).isEmpty();
        assertThat(SUMS).containsExactlyInAnyOrder(1L, 2L, 3L);
    }

    private static final class Fatal implements ReplicatedService {
        @Override
        public byte[] execute(Operation operation) {
            throw new StackOverflowError("too deep");
        }

        @Override
        public void snapshot(SnapshotWriter out) {}

        @Override
        public void restore(SnapshotReader in) {}
    }

    static class Halting {
        @RegisterExtension
        final TestCluster cluster = TestCluster.of(Fatal::new)
                .replicas(1)
                .limit(Limit.CLIENT_TIMEOUT, 3_600_000)
                .build();

        @Test
        void waitsForAnAnswer() {
            count(cluster);
        }

        @Test
        void noticesNothing() {
            cluster.client(0).invoke(new byte[0]).exceptionally(failure -> null).join();
        }

        @Test
        void expectsIt() {
            cluster.allowHalts();
            var _ = cluster.client(0).invoke(new byte[0]);
            assertThat(cluster.awaitHalt(0)).hasMessage("too deep");
        }
    }

    @Test
    void aHaltFailsTheTestAtOnceAndWithItsCause() {
        assertThat(failuresOf(Halting.class))
                .hasSize(2)
                .allSatisfy(failure -> assertThat(failure)
                        .hasMessageContaining("Replica 0 halted: java.lang.StackOverflowError: too deep")
                        .hasCauseInstanceOf(StackOverflowError.class));
    }

    @Test
    void noThreadAndNoListenerIsLeft() {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        ClusterConfig config;
        try (TestCluster cluster = TestCluster.of(Counter::new).open()) {
            config = cluster.config();
            cluster.connect(1).invoke(Counter.add(1)).join();
            cluster.isolate(3);
            cluster.reconnect(3);
            cluster.isolate(2);
        }

        eventually()
                .untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet())
                        .filteredOn(thread -> !before.contains(thread))
                        .noneMatch(thread -> thread.getName().startsWith("quorate")));
        assertThat(config.replicas())
                .allSatisfy(replica -> assertThatThrownBy(() -> new Socket(replica.host(), replica.port()).close())
                        .isInstanceOf(ConnectException.class));
    }
}
