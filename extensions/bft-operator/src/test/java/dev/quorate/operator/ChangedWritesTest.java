package dev.quorate.operator;

import static dev.quorate.operator.TimerRecoveryTest.runWith;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicatedService;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.ReadOnly;
import dev.quorate.objects.StoredValue;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** New code that gives the same results, but writes other data, rewrites nothing in silence. */
@Tag("long")
class ChangedWritesTest {
    interface Till {
        void pay(long cents);

        @ReadOnly
        long balance();
    }

    static final class Book implements Till {
        private final StoredValue<Long> stored = new StoredValue<>();
        private final boolean isPlain;
        private final long fee;
        private long plain;

        Book(boolean isPlain, long fee) {
            this.isPlain = isPlain;
            this.fee = fee;
        }

        @Override
        public void pay(long cents) {
            if (isPlain) {
                plain += cents - fee;
            } else {
                stored.set(balance() + cents - fee);
            }
        }

        @Override
        public long balance() {
            return plain + stored.get().orElse(0L);
        }
    }

    @TempDir
    private Path directory;

    private static Supplier<ReplicatedService> service(boolean isPlain, long fee) {
        return () -> ObjectService.of(Till.class, () -> new Book(isPlain, fee));
    }

    private static void payAndKill(TestCluster cluster) {
        try (BftClient client = cluster.connect(0)) {
            ObjectClient.of(Till.class, client).pay(100);
        }
        cluster.awaitCaughtUp();
        cluster.killAll();
    }

    @ParameterizedTest
    @CsvSource({"PBFT, false", "PBFT, true", "MINBFT, false", "MINBFT, true"})
    void aRestartStopsAndTheOldCodeGoesOn(Protocol protocol, boolean isPlain) {
        try (TestCluster cluster =
                TestCluster.of(service(isPlain, 10)).protocol(protocol).open()) {
            int n = cluster.config().n();
            payAndKill(cluster);

            cluster.allowHalts();
            for (int number = 0; number < n; number++) {
                cluster.start(number, service(isPlain, 20).get());
            }
            try (BftClient client = cluster.connect(0)) {
                var unanswered = client.invoke(new byte[0]);
                cluster.await("the quorum to halt", () -> cluster.replicas().size() < protocol.quorum(n));
                assertThat(unanswered).isNotDone();
            }
            cluster.killAll();

            cluster.startAll(service(isPlain, 10));
            assertThat(ObjectClient.of(Till.class, cluster.client(0)).balance()).isEqualTo(90);
        }
    }

    @ParameterizedTest
    @CsvSource({"PBFT, false", "MINBFT, true"})
    void aRestoreAndARecoveryListTheCall(Protocol protocol, boolean isPlain) {
        try (TestCluster cluster =
                TestCluster.of(service(isPlain, 10)).protocol(protocol).open()) {
            Path old = cluster.folder().path();
            Path backup = directory.resolve("all.backup");
            payAndKill(cluster);
            runWith(service(isPlain, 10), 0, "backup", old, backup, "--stores");

            assertThat(runWith(service(isPlain, 20), 1, "restore", directory.resolve("a"), backup, "--from", old))
                    .contains("Till.pay by client 0", "--accept-changes");
            assertThat(runWith(service(isPlain, 20), 1, "recover", old, backup))
                    .contains("Till.pay by client 0", "--accept-changes");
            runWith(service(isPlain, 10), 0, "restore", directory.resolve("b"), backup, "--from", old);
        }
    }
}
