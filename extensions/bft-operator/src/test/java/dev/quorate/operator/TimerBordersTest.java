package dev.quorate.operator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.CallKey;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Limit;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.StateMap;
import dev.quorate.core.Versions;
import dev.quorate.core.receipt.ClusterHistory;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.OldLevels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Timers and receipts that meet changes, lost stores, call keys and recoveries. */
@Tag("long")
class TimerBordersTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void aTimerOutlastsAChangeARejoinAndAnOrderlyStop(Protocol protocol) throws Exception {
        try (TestCluster cluster =
                TestCluster.of(EggTimers::new).protocol(protocol).open()) {
            ClusterConfig first = cluster.config();
            Notebook.call(cluster.client(0), "first").get();
            Notebook.call(cluster.client(0), "the second one").get();
            cluster.change(change -> change.limit(Limit.PIPELINE_DEPTH, 3));
            cluster.awaitCaughtUp();
            cluster.kill(2);
            Files.move(cluster.folder().storeDirectory(2), directory.resolve("lost"));
            cluster.start(2);
            cluster.await(
                    "the rejoin", () -> cluster.replica(2).cluster().epoch().renewals() > 0);
            cluster.awaitCaughtUp();
            cluster.advance(Duration.ofMinutes(5));
            EggTimers.awaitFired(cluster, 2);
            cluster.stopAll();
            cluster.startAll();
            cluster.advance(Duration.ofMinutes(10));
            EggTimers.awaitFired(cluster, 2);
            assertThat(cluster.client(0)
                            .invokeWithReceipt(new byte[0])
                            .get()
                            .check(ClusterHistory.of(first).reportingTo(doubt -> {}))
                            .value()
                            .toArray())
                    .asString(UTF_8)
                    .isEqualTo("the second one");
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void aTimerOfLevelFourWaitsThroughAPauseAndAnOrderlyStop(Protocol protocol) throws Exception {
        try (TestCluster cluster = TestCluster.of(() -> OldLevels.writingAt(4, 0, new EggTimers()))
                .protocol(protocol)
                .versions(new Versions(Versions.oldestLevel(), 0))
                .open()) {
            Notebook.call(cluster.client(0), "first").get();
            cluster.change(ClusterChange::raiseLevel);
            cluster.change(change -> change.limit(Limit.TIMERS_PER_BATCH, 0));
            cluster.advance(Duration.ofHours(1));
            assertThat(Notebook.call(cluster.client(0), "").get()).isEmpty();
            cluster.stopAll();
            cluster.startAll();
            assertThat(Notebook.call(cluster.client(0), "").get()).isEmpty();
            cluster.await(
                    "all to be ready",
                    () -> cluster.replicas().stream()
                            .allMatch(replica -> replica.status().health() == ReplicaHealth.READY));

            cluster.change(change -> change.limit(Limit.TIMERS_PER_BATCH, 1));

            EggTimers.awaitFired(cluster, 1);
        }
    }

    @Test
    void theOtherTimersOfARevokedClientStillFire() throws Exception {
        try (TestCluster cluster = TestCluster.of(EggTimers::new)
                .clients(2)
                .limit(Limit.MAX_CLOCK_SKEW, 3_600_000)
                .open()) {
            Path backup = directory.resolve("all.backup");
            Notebook.call(cluster.client(1), "halt").get();
            Notebook.call(cluster.client(1), "a much later one").get();
            String timer = TimerRecoveryTest.halt(cluster, backup);
            TimerRecoveryTest.run(
                    0, "recover", cluster.folder().path(), backup, "--refuse", timer + "-", "--revoke", 1);
            cluster.startAll();

            cluster.advance(Duration.ofMinutes(16));
            EggTimers.awaitFired(cluster, 1);

            assertThat(Notebook.call(cluster.client(0), "").get()).isEqualTo("a much later one");
        }
    }

    @Test
    void aRecoverySaysThatItGivesUpATimerThatHasFired() throws Exception {
        try (TestCluster cluster = TestCluster.of(EggTimers::new).open()) {
            Path backup = directory.resolve("all.backup");
            Notebook.call(cluster.client(0), "first").get();
            cluster.awaitCaughtUp();
            long set = cluster.replica(1).status().executed().value();
            cluster.advance(Duration.ofMinutes(5));
            EggTimers.awaitFired(cluster, 1);
            cluster.awaitCaughtUp();
            cluster.killAll();
            TimerRecoveryTest.run(0, "backup", cluster.folder().path(), backup, "--stores");
            assertThat(TimerRecoveryTest.run(
                            0, "recover", cluster.folder().path(), backup, "--up-to", set, "--accept-changes", "1-999"))
                    .doesNotContain("None of the results");
        }
    }

    /** Knows nothing of call keys. */
    private static final class Debts extends MapService {
        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            return (operation.bytes().equals(Bytes.wrap("ann".getBytes(UTF_8))) ? "owes 100" : "owes nothing")
                    .getBytes(UTF_8);
        }
    }

    @Test
    void aServiceWithoutKeysGivesNoReceiptForAKeyedCall() throws Exception {
        try (TestCluster cluster = TestCluster.of(Debts::new).open()) {
            assertThatThrownBy(new CallKey("any").on(cluster.client(0)).invokeWithReceipt("ann".getBytes(UTF_8))::get)
                    .cause()
                    .hasFieldOrPropertyWithValue("reason", InvocationException.Reason.REFUSED);
        }
    }
}
