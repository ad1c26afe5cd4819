package dev.quorate.operator.cli;

import static dev.quorate.core.SequenceNumber.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.SupportedVersions;
import dev.quorate.core.View;
import dev.quorate.testing.ClusterKeys;
import dev.quorate.testing.Patience;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class StatusProbeTest {
    private static final ReplicaId FAR = new ReplicaId(0);

    private static final ReplicaStatus STATUS = new ReplicaStatus(
            FAR,
            View.ZERO,
            FAR,
            ZERO,
            ZERO,
            ZERO,
            0,
            List.of(),
            0,
            0,
            0,
            Optional.empty(),
            Optional.empty(),
            List.of(),
            false,
            Optional.empty(),
            0,
            SupportedVersions.FIRST,
            ReplicaHealth.READY,
            List.of(),
            Optional.empty(),
            ReplicaStatus.Details.NONE);

    /** Its replica answers each query only when the next one is sent. */
    private static class OneRoundLate implements BftClient {
        private CompletableFuture<ReplicaStatus> open = new CompletableFuture<>();
        private int queries;

        @Override
        public Map<ReplicaId, CompletableFuture<ReplicaStatus>> inspect() {
            assertThat(++queries).as("queries, although the first was answered").isLessThanOrEqualTo(2);
            open.complete(STATUS);
            open = new CompletableFuture<>();
            return Map.of(FAR, open);
        }

        @Override
        public CompletableFuture<byte[]> invoke(byte[] operation) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<byte[]> read(byte[] operation) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }

    @Test
    void anAnswerThatTakesLongerThanARoundCounts() throws InterruptedException {
        assertThat(StatusProbe.ask(new OneRoundLate(), Patience.LIMIT)).containsExactly(Map.entry(FAR, STATUS));
    }

    @Test
    void aProcessThatStartsSlowlyWaitsLongerForItsFirstAnswers() throws Exception {
        ClusterKeys unreachable = ClusterKeys.of(4, 1);
        Duration start = Duration.ofMillis(100);
        AtomicLong connectedAt = new AtomicLong();

        StatusProbe.warmedUp(() -> {
                    BftClient client = unreachable.connect(0);
                    for (long end = System.nanoTime() + start.toNanos(); System.nanoTime() - end < 0; ) {
                        LockSupport.parkNanos(start.toNanos());
                    }
                    connectedAt.set(System.nanoTime());
                    return client;
                })
                .close();

        assertThat(Duration.ofNanos(System.nanoTime() - connectedAt.get())).isGreaterThan(start.multipliedBy(4));
    }

    @Test
    void aCommandThatShowsTheConfigurationWaitsForSlowConnections() throws InterruptedException {
        long connected = System.nanoTime() + Duration.ofMillis(1500).toNanos();
        BftClient slow = new OneRoundLate() {
            @Override
            public Map<ReplicaId, CompletableFuture<ReplicaStatus>> inspect() {
                return Map.of(
                        FAR,
                        System.nanoTime() - connected < 0
                                ? new CompletableFuture<>()
                                : CompletableFuture.completedFuture(STATUS));
            }
        };
        assertThat(FolderToShow.enoughAnswer(slow, 0)).isTrue();
    }
}
