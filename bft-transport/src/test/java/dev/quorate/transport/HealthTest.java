package dev.quorate.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClusterHealth;
import dev.quorate.core.Operation;
import dev.quorate.core.Protocol;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.SupportedVersions;
import dev.quorate.core.Versions;
import dev.quorate.core.storage.Durability;
import dev.quorate.core.storage.FileStore;
import dev.quorate.core.storage.FileStoreSettings;
import dev.quorate.core.storage.disk.DirectoryDisk;
import dev.quorate.core.storage.disk.Disk;
import dev.quorate.core.storage.disk.DiskInUseException;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.FirstCasesInGate;
import dev.quorate.testing.LocalEffectsOnly;
import dev.quorate.testing.Patience;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The health of real replicas. The rules themselves are tested in the core. */
class HealthTest {
    @AutoClose
    private TestCluster cluster;

    /** Executes nothing before {@code gate} is complete. */
    private record Gated(CompletableFuture<Void> gate) implements ReplicatedService {
        Gated() {
            this(CompletableFuture.completedFuture(null));
        }

        @Override
        @LocalEffectsOnly
        public byte[] execute(Operation operation) {
            gate.join();
            return new byte[0];
        }

        @Override
        public int newestServiceVersion() {
            return 3;
        }

        @Override
        public int oldestServiceVersion() {
            return 0;
        }

        @Override
        public void snapshot(SnapshotWriter out) {}

        @Override
        public void restore(SnapshotReader in) {}
    }

    private ClusterHealth health() {
        return ClusterHealth.of(
                cluster.config(),
                cluster.replicas().stream().collect(Collectors.toMap(Replica::id, Replica::recentStatus)));
    }

    private void awaitHealthy() {
        cluster.await("all are ready", () -> health().state() == ClusterHealth.State.HEALTHY);
    }

    private void await(int number, ReplicaHealth health) {
        cluster.await(
                health.label(), () -> cluster.replica(number).recentStatus().health() == health);
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @FirstCasesInGate
    void aReplicaIsReadyWhileItHearsAQuorum(Protocol protocol) {
        cluster = TestCluster.of(Gated::new).protocol(protocol).open();
        awaitHealthy();
        ReplicaStatus status = Patience.inspect(cluster.client(0), 1);
        assertThat(status.supported())
                .isEqualTo(new SupportedVersions(Versions.oldestLevel(), Versions.newestLevel(), 0, 3));
        assertThat(status.details().javaVersion()).isEqualTo(Runtime.version().feature());
        cluster.await(
                "replica 1 is not needed",
                () -> ClusterHealth.mayStop(cluster.config(), Patience.inspect(cluster.client(0), 1)));

        cluster.isolate(1);
        await(1, ReplicaHealth.NO_QUORUM);
        assertThat(health().mayStop(new ReplicaId(0))).isFalse();
        cluster.reconnect(1);
        awaitHealthy();

        Replica stopped = cluster.replica(1);
        cluster.kill(1);
        assertThat(stopped.recentStatus().health()).isEqualTo(ReplicaHealth.STOPPED);
    }

    @Tag("long")
    @Test
    void aBlockedServiceShowsAtItsReplicaAndAtThePeers() {
        cluster = TestCluster.of(Gated::new).manualStart().open();
        Gated blocked = new Gated(new CompletableFuture<>());
        cluster.start(3, blocked);
        for (int number = 0; number < 3; number++) {
            cluster.start(number);
        }
        awaitHealthy();
        try {
            cluster.client(0).invoke(new byte[1]).join();
            await(3, ReplicaHealth.BLOCKED);
            cluster.await(
                    "replica 0 is needed",
                    () -> !ClusterHealth.mayStop(
                            cluster.config(), cluster.replica(0).recentStatus()));
            assertThat(health().state()).isEqualTo(ClusterHealth.State.DEGRADED);
        } finally {
            blocked.gate().complete(null);
        }
        awaitHealthy();
    }

    /** No thread uses the store of an idle replica, so the first call that hangs is one of the close itself. */
    @Tag("long")
    @Test
    void aCloseReturnsBesideADiskThatHangsAndReleasesTheStoreLater(@TempDir Path folder) {
        CompletableFuture<Void> recovers = new CompletableFuture<>();
        AtomicBoolean hangs = new AtomicBoolean();
        Disk disk = before(folder, () -> {
            if (hangs.get()) {
                recovers.join();
            }
        });
        cluster = TestCluster.of(Gated::new).manualStart().open();
        cluster.start(
                3, new Gated(), options -> options.storage(FileStore.on(disk, FileStoreSettings.of(Durability.SYNC))));
        hangs.set(true);
        try {
            cluster.replica(3).close();
            assertThatThrownBy(() -> new DirectoryDisk(folder).lock("lock")).isInstanceOf(DiskInUseException.class);
        } finally {
            recovers.complete(null);
        }
        Patience.eventually()
                .ignoreException(DiskInUseException.class)
                .untilAsserted(() -> new DirectoryDisk(folder).lock("lock").close());
    }

    /** A disk that runs a step before each of its calls. */
    private Disk before(Path folder, Runnable step) {
        Disk real = new DirectoryDisk(folder);
        return (Disk) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Disk.class}, (proxy, method, arguments) -> {
                    step.run();
                    try {
                        return method.invoke(real, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    @Tag("long")
    @Test
    void aDiskThatHangsUnderAnEventLoopShowsInTheHealth(@TempDir Path folder) {
        CompletableFuture<Void> hangs = new CompletableFuture<>();
        CompletableFuture<Void> recovers = new CompletableFuture<>();
        Disk disk = before(folder, () -> {
            if (Thread.currentThread().getName().contains("-io")) {
                hangs.complete(null);
                recovers.join();
            }
        });
        cluster = TestCluster.of(Gated::new).manualStart().open();
        cluster.start(
                3, new Gated(), options -> options.storage(FileStore.on(disk, FileStoreSettings.of(Durability.SYNC))));
        for (int number = 0; number < 3; number++) {
            cluster.start(number);
        }
        try {
            while (!hangs.isDone()) {
                cluster.client(0).invoke(new byte[1]).join();
            }

            await(3, ReplicaHealth.BLOCKED);
            cluster.client(0).invoke(new byte[1]).join();
        } finally {
            recovers.complete(null);
        }
        awaitHealthy();
    }
}
