package dev.quorate.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.Limit;
import dev.quorate.core.Operation;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SignedChange;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.Versions;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.Counter;
import dev.quorate.testing.FirstCasesInGate;
import dev.quorate.testing.LocalEffectsOnly;
import dev.quorate.testing.OldLevels;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A service gets new code one replica at a time, and then a change raises its version. */
class ServiceVersionsTest {
    /** From level 3 on, a migration that fails is undone instead. */
    private static final int HALTING_LEVEL = 2;

    /** Version 0 counts euros. */
    private static class Euros implements ReplicatedService {
        long sum;

        @Override
        public byte[] execute(Operation operation) {
            sum += operation.asLong();
            return Counter.add(sum);
        }

        @Override
        public void snapshot(SnapshotWriter out) throws IOException {
            out.writeLong(sum);
        }

        @Override
        public void restore(SnapshotReader in) throws IOException {
            sum = in.readLong();
        }
    }

    /** Version 1 counts cents, and writes its state in another format. */
    private static class Cents extends Euros {
        @Override
        public int newestServiceVersion() {
            return 1;
        }

        @Override
        public void migrateToVersion(int version) {
            sum *= 100;
        }

        @Override
        public byte[] execute(Operation operation) {
            sum += operation.asLong() * (operation.serviceVersion() == 0 ? 1 : 100);
            return Counter.add(sum);
        }

        @Override
        public void snapshot(SnapshotWriter out) throws IOException {
            if (out.serviceVersion() == 0) {
                super.snapshot(out);
            } else {
                out.writeString(Long.toString(sum));
            }
        }

        @Override
        public void restore(SnapshotReader in) throws IOException {
            sum = in.serviceVersion() == 0 ? in.readLong() : Long.parseLong(in.readString());
        }
    }

    /** Gives a service a first state, for a level at which no call can. */
    private static Euros withSeven(Euros service) {
        service.sum = 7;
        return service;
    }

    private static long add(TestCluster cluster, long addend) {
        return Counter.sum(cluster.client(0).invoke(Counter.add(addend)).join());
    }

    @ParameterizedTest
    @EnumSource
    @FirstCasesInGate
    void replicasGetNewCodeInTurnAndMigrateOnce(Protocol protocol) {
        try (TestCluster cluster = TestCluster.of(Euros::new).protocol(protocol).open()) {
            add(cluster, 1);
            cluster.stop(1);
            cluster.start(1, new Cents());
            assertThat(add(cluster, 1)).isEqualTo(2);
            cluster.awaitCaughtUp();
            cluster.stop(1);
            cluster.start(1, new Euros()); // Going back.
            cluster.upgradeInTurn(Cents::new);
            assertThat(add(cluster, 1)).isEqualTo(3);

            cluster.kill(2); // It misses the migration.
            assertThat(cluster.change(ClusterChange::raiseServiceVersion)
                            .versions()
                            .service())
                    .isEqualTo(1);
            assertThat(add(cluster, 1)).isEqualTo(400);

            cluster.start(2);
            cluster.awaitCaughtUp();
            cluster.killAll();
            cluster.startAll();
            cluster.kill(0); // Now the answer needs replica 2.
            assertThat(add(cluster, 1)).isEqualTo(500);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void aReplicaWhoseCodeIsTooOldStopsAndSaysSo(Protocol protocol) {
        try (TestCluster cluster = TestCluster.of(Cents::new)
                .versions(Versions.newest(0))
                .protocol(protocol)
                .open()) {
            cluster.stop(1);
            cluster.start(1, new Euros());
            add(cluster, 1);
            cluster.allowHalts();

            cluster.change(ClusterChange::raiseServiceVersion);

            String advice = "service version 1, and this code runs up to version 0: upgrade the service";
            assertThat(cluster.awaitHalt(1)).hasMessageContaining(advice);
            assertThat(add(cluster, 1)).isEqualTo(200);
            assertThatThrownBy(() -> cluster.start(1, new Euros())).hasMessageContaining(advice);
            cluster.start(1, new Cents());
            cluster.kill(0);
            assertThat(add(cluster, 1)).isEqualTo(300);
        }
    }

    @Test
    @Tag("long")
    void aMigrationThatFailsStopsTheReplicasAndRunsAgainWhenItIsCorrected() throws IOException {
        class Broken extends Cents {
            @Override
            public void migrateToVersion(int version) {
                sum = -1;
                throw new IllegalStateException("half done");
            }
        }
        try (TestCluster cluster = OldLevels.open(TestCluster.of(() -> withSeven(new Broken())), HALTING_LEVEL)) {
            cluster.allowHalts();
            ClusterConfig inForce = cluster.config();
            ClusterConfig next = ClusterChange.of(inForce).raiseServiceVersion().next();
            CompletableFuture<ClusterConfig> change =
                    cluster.client(1).change(SignedChange.of(inForce, next, signers(cluster)));

            cluster.await("a quorum to halt", () -> cluster.replicas().size() < 3);
            assertThat(change).isNotDone();
            cluster.killAll();
            cluster.startAll(() -> withSeven(new Cents()));

            assertThat(change.join().versions()).isEqualTo(next.versions());
            cluster.folder().keep(change.join());
            OldLevels.raiseIfAwaited(cluster);
            assertThat(add(cluster, 1)).isEqualTo(800);
        }
    }

    /** Too few replicas migrate for the epoch to end. The state that they store is of this epoch, and of the next version. */
    @Test
    @Tag("long")
    void aReplicaThatHasMigratedRestartsBeforeTheEpochEnds() throws IOException {
        CountDownLatch migrated = new CountDownLatch(2);
        @LocalEffectsOnly
        class Early extends Cents {
            @Override
            public void snapshot(SnapshotWriter out) throws IOException {
                super.snapshot(out);
                if (out.serviceVersion() == 1) {
                    migrated.countDown();
                }
            }
        }
        @LocalEffectsOnly
        class Late extends Euros {
            @Override
            public int newestServiceVersion() {
                return 1;
            }

            @Override
            public void migrateToVersion(int version) throws InterruptedException {
                migrated.await();
                throw new IllegalStateException("not here");
            }
        }
        try (TestCluster cluster =
                TestCluster.of(() -> withSeven(new Cents())).manualStart().open()) {
            OldLevels.set(cluster, HALTING_LEVEL);
            for (int number = 0; number < 4; number++) {
                cluster.start(number, withSeven(number < 2 ? new Early() : new Late()));
            }
            cluster.allowHalts();
            ClusterConfig inForce = cluster.config();
            ClusterConfig next = ClusterChange.of(inForce).raiseServiceVersion().next();
            CompletableFuture<ClusterConfig> change =
                    cluster.client(1).change(SignedChange.of(inForce, next, signers(cluster)));
            assertThat(List.of(cluster.awaitHalt(2), cluster.awaitHalt(3)))
                    .allMatch(halt -> halt.getMessage().contains("migration"));

            cluster.stop(0);
            cluster.start(0);
            cluster.start(2);

            cluster.folder().keep(change.join());
            OldLevels.raiseIfAwaited(cluster);
            assertThat(add(cluster, 1)).isEqualTo(800);
        }
    }

    /** The new code would read the old state in its own format, and never migrate it. */
    @Test
    @Tag("long")
    void aVersionCannotBeRaisedOrLoweredByEditingTheFile() {
        for (int version = 0; version <= 1; version++) {
            try (TestCluster cluster = TestCluster.of(Cents::new)
                    .versions(new Versions(Versions.newestLevel(), version))
                    .open()) {
                cluster.stop(1);
                ClusterConfig edited = cluster.config().withVersions(new Versions(Versions.newestLevel(), 1 - version));

                assertThatThrownBy(() -> cluster.start(1, new Cents(), builder -> builder.cluster(edited)))
                        .hasMessageContainingAll("store is in service version " + version, "Undo the edit");
                cluster.start(1);
            }
        }
    }

    private static List<Identity> signers(TestCluster cluster) {
        try {
            return cluster.folder().signers(cluster.config());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    @Tag("long")
    void aClusterThatBeginsAtAVersionDoesNotMigrate() {
        try (TestCluster cluster = TestCluster.of(Cents::new)
                .versions(Versions.newest(new Cents()))
                .open()) {
            assertThat(add(cluster, 1)).isEqualTo(100);
            cluster.change(change -> change.limit(Limit.PIPELINE_DEPTH, 4));
            assertThat(add(cluster, 1)).isEqualTo(200);
        }
    }
}
