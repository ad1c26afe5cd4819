package dev.quorate.transport;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.message.NewView;
import dev.quorate.core.runtime.ReplicaObserver;
import dev.quorate.core.smr.Event;
import dev.quorate.junit.TestCluster;
import dev.quorate.junit.TestClusterBuilder;
import dev.quorate.testing.Counter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Four replicas and clients over real sockets. */
class EndToEndTest {
    @AutoClose
    private TestCluster cluster;

    private static TestClusterBuilder counters() {
        return TestCluster.of(Counter::new);
    }

    @Test
    void operationsAreExecutedInTheOrderOfTheCalls() {
        cluster = counters().open();
        try (BftClient client = cluster.connect(0)) {
            List<CompletableFuture<byte[]>> results = new ArrayList<>();
            for (int i = 1; i <= 1000; i++) {
                results.add(client.invoke(Counter.add(i)));
            }
            long expected = 0;
            for (int i = 1; i <= 1000; i++) {
                expected += i;
                assertThat(Counter.sum(results.get(i - 1).join())).isEqualTo(expected);
            }
        }
    }

    @Test
    void clientsWorkSideBySideAndNothingIsExecutedTwice() {
        cluster = counters().clients(8).open();
        List<BftClient> clients = new ArrayList<>();
        List<CompletableFuture<byte[]>> results = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            clients.add(cluster.connect(i));
        }
        for (int round = 0; round < 50; round++) {
            for (BftClient client : clients) {
                results.add(client.invoke(Counter.add(1)));
            }
        }
        List<Long> sums =
                results.stream().map(r -> Counter.sum(r.join())).sorted().toList();
        assertThat(sums).hasSize(400).doesNotHaveDuplicates().endsWith(400L);
    }

    @Test
    @Tag("long")
    void oneBackupLessDoesNotStopTheOthersAndItCatchesUpWhenItReturns() throws Exception {
        cluster = counters().open();
        try (BftClient client = cluster.connect(0)) {
            assertThat(Counter.sum(client.invoke(Counter.add(1)).get())).isEqualTo(1);
            cluster.kill(3);
            assertThat(cluster.replica(3).isRunning()).isFalse();
            for (int i = 0; i < 10; i++) {
                client.invoke(Counter.add(1)).get();
            }
            cluster.start(3);
            cluster.awaitCaughtUp();
            assertThat(Counter.sum(client.invoke(Counter.add(1)).get())).isEqualTo(12);
        }
    }

    @Test
    @DisplayName("N2 Without its primary the cluster goes on in another view")
    void n2PrimaryIsGone() throws Exception {
        cluster = counters().open();
        try (BftClient client = cluster.connect(0)) {
            assertThat(Counter.sum(client.invoke(Counter.add(1)).get())).isEqualTo(1);
            cluster.kill(0);
            assertThat(Counter.sum(client.invoke(Counter.add(1)).get())).isEqualTo(2);
            assertThat(cluster.replica(1).status().view().number()).isPositive();
        }
    }

    @Test
    @DisplayName("V11 A NEW-VIEW that is larger than a frame begins its view")
    @Tag("long")
    void v11NewViewLargerThanAFrame() throws Exception {
        int frame = Limit.MAX_FRAME_BYTES.min();

        List<Integer> arrived = new CopyOnWriteArrayList<>();
        ReplicaObserver observer = new ReplicaObserver() {
            @Override
            public void handled(ReplicaId self, Event event) {
                if (event instanceof Event.Received received
                        && received.message().message() instanceof NewView newView
                        && !newView.replica().equals(self)) {
                    arrived.add(received.message().frame().length());
                }
            }
        };
        cluster = counters()
                .limit(Limit.MAX_FRAME_BYTES, frame)
                .eachReplica((builder, number) -> builder.observer(observer))
                .open();
        try (BftClient client = cluster.connect(0)) {
            for (int i = 1; i <= 60; i++) {
                client.invoke(Counter.add(1)).get();
            }
            cluster.kill(0);
            assertThat(Counter.sum(client.invoke(Counter.add(1)).get())).isEqualTo(61);
            // It holds the prepared certificates of all 60 batches.
            assertThat(arrived).isNotEmpty().allMatch(size -> size > 4 * frame);
        }
    }

    @Test
    void batchesLargerThanAFrameAreOrdered() throws Exception {
        cluster = counters()
                .limit(Limit.MAX_FRAME_BYTES, Limit.MAX_FRAME_BYTES.min())
                .open();
        try (BftClient client = cluster.connect(0)) {
            List<CompletableFuture<byte[]>> results = new ArrayList<>();
            for (int i = 1; i <= 500; i++) {
                results.add(client.invoke(Counter.add(1)));
            }
            for (int i = 1; i <= 500; i++) {
                assertThat(Counter.sum(results.get(i - 1).get())).isEqualTo(i);
            }
        }
    }

    @Test
    void inspectionTellsWhereEachReplicaStands() {
        cluster = counters().open();
        try (BftClient client = cluster.connect(0)) {
            client.invoke(Counter.add(1)).join();
            // A query times out after two seconds, and is then repeated.
            eventually().ignoreException(CompletionException.class).untilAsserted(() -> {
                Map<ReplicaId, CompletableFuture<ReplicaStatus>> answers = client.inspect();
                assertThat(answers).hasSize(4);
                answers.forEach((id, answer) -> {
                    ReplicaStatus status = answer.join();
                    assertThat(status.replica()).isEqualTo(id);
                    assertThat(status.primary()).isEqualTo(new ReplicaId(0));
                    assertThat(status.executed().value()).isPositive();
                    assertThat(status.connectedReplicas()).hasSize(3).doesNotContain(id);
                    assertThat(status.connectedClients()).isEqualTo(1);
                });
            });
        }
    }

    @Test
    void theClusterGoesOnWhileItsStatesAreWritten() {
        cluster = TestCluster.of(SlowlyWritten::new)
                .limit(Limit.CHECKPOINT_INTERVAL, 4)
                .limit(Limit.WINDOW, 8)
                .open();
        List<SlowlyWritten> services = IntStream.range(0, 4)
                .mapToObj(id -> (SlowlyWritten) cluster.service(id))
                .toList();
        try (BftClient client = cluster.connect(0)) {
            // Each is a batch: the fourth asks for a checkpoint, the eighth would fill the window.
            for (int i = 1; i <= 5; i++) {
                assertThat(client.invoke(Counter.add(i)).join()).isEqualTo(Counter.add(i));
            }
            assertThat(cluster.replicas())
                    .allMatch(replica -> replica.status().stable().value() == 0);
            services.forEach(SlowlyWritten::writeOn);
            for (int i = 6; i <= 20; i++) {
                assertThat(client.invoke(Counter.add(i)).join()).isEqualTo(Counter.add(i));
            }
            eventually()
                    .until(() -> cluster.replicas().stream()
                            .allMatch(replica -> replica.status().stable().value() >= 12));
        } finally {
            services.forEach(SlowlyWritten::writeOn);
        }
        cluster.killAll();
        assertThat(services).allMatch(service -> service.openViews() == 0 && service.mostOpenViews() == 1);
    }

    @Test
    void readsThatAreNotOrderedSeeWhatHasCompleted() {
        cluster = counters().fastReads(true).open();
        BftClient writer = cluster.client(0);
        BftClient reader = cluster.client(1);
        long sum = 0;
        for (int i = 1; i <= 50; i++) {
            sum += i;
            assertThat(Counter.sum(writer.invoke(Counter.add(i)).join())).isEqualTo(sum);
            assertThat(Counter.sum(reader.read(Counter.add(0)).join())).isEqualTo(sum);
        }
        // One replica is missing, and the others are enough.
        cluster.kill(3);
        assertThat(Counter.sum(reader.read(Counter.add(0)).join())).isEqualTo(sum);
    }
}
