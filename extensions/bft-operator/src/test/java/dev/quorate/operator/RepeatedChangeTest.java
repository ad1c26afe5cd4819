package dev.quorate.operator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Address;
import dev.quorate.core.ClusterConfig.ClientInfo;
import dev.quorate.core.Operation;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.LocalEffectsOnly;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A command may end before it learns what has become of its change. */
@Tag("long")
class RepeatedChangeTest {
    private final Terminal terminal = new Terminal();

    /** Lets a test hold up the end of an epoch. */
    @LocalEffectsOnly
    private static final class Slow implements ReplicatedService {
        private final Semaphore snapshots;

        Slow(Semaphore snapshots) {
            this.snapshots = snapshots;
        }

        @Override
        public byte[] execute(Operation operation) {
            return new byte[0];
        }

        @Override
        public void snapshot(SnapshotWriter out) {
            snapshots.acquireUninterruptibly();
            snapshots.release();
        }

        @Override
        public void restore(SnapshotReader in) {}
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void anInterruptedCommandAddsOneMemberAndACompletedOneMayAddAnother(Protocol protocol) throws Exception {
        Semaphore snapshots = new Semaphore(1);
        try (TestCluster cluster = TestCluster.of(() -> new Slow(snapshots))
                .protocol(protocol)
                .clients(1)
                .open()) {
            String dir = cluster.folder().path().toString();
            interruptOnceOrdered(cluster, snapshots, "clients", "add", dir);

            assertThat(terminal.expect(0, "clients", "add", dir, "--wait", "90"))
                    .contains("in force already");
            assertThat(cluster.folder().config().clients()).hasSize(2);
            terminal.expect(0, "clients", "add", dir);
            assertThat(cluster.folder().config().clients()).hasSize(3);
        }
    }

    @Test
    void aRotationThatWasInterruptedLongAgoDoesNotPassForANewOne() throws Exception {
        Semaphore snapshots = new Semaphore(1);
        try (TestCluster cluster =
                TestCluster.of(() -> new Slow(snapshots)).clients(2).open()) {
            String dir = cluster.folder().path().toString();
            interruptOnceOrdered(cluster, snapshots, "keys", "rotate", dir, "client-1");
            ClientInfo leaked =
                    cluster.replicas().get(0).cluster().clientNumbered(1).orElseThrow();

            terminal.expect(0, "keys", "rotate", dir, "client-1");

            assertThat(cluster.folder().config().clients()).hasSize(2).doesNotContain(leaked);
        }
    }

    /** Returns when the command's change is in force. */
    private static void interruptOnceOrdered(TestCluster cluster, Semaphore snapshots, String... words)
            throws Exception {
        cluster.client(0).invoke(new byte[0]).get();
        snapshots.acquire();
        Thread command = new Thread(() -> new Terminal().expect(1, words));
        command.start();
        cluster.await("the change is ordered", snapshots::hasQueuedThreads);
        command.interrupt();
        command.join();
        snapshots.release();
        cluster.await(
                "it is in force",
                () -> cluster.replicas().stream()
                        .allMatch(replica -> replica.cluster().epoch().number() == 1));
    }

    @Test
    void aMemberIsNotAddedTwiceAndAnOldFileIsCalledOld() throws Exception {
        try (TestCluster cluster =
                TestCluster.of(() -> new Slow(new Semaphore(1))).clients(1).open()) {
            String dir = cluster.folder().path().toString();
            String taken = Address.of(cluster.config().replicas().get(3)).toString();

            assertThat(terminal.expect(2, "members", "add", dir, taken))
                    .contains("replica 3 is a member at " + taken + " already");
            cluster.killAll();
            assertThat(terminal.expect(0, "members", dir)).contains("which may be outdated");
        }
    }
}
