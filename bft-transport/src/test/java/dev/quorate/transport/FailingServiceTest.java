package dev.quorate.transport;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Operation;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicaListener;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.View;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.Counter;
import dev.quorate.testing.LocalEffectsOnly;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Services that fail, or hang, in a cluster of real replicas. */
class FailingServiceTest {
    private static final int VICTIM = 3;
    private static final long FATAL = 13;
    private static final long ENDLESS = 17;

    @RegisterExtension
    final TestCluster cluster = TestCluster.of(Counter::new).manualStart().build();

    private final CountDownLatch reached = new CountDownLatch(1);
    private final CountDownLatch released = new CountDownLatch(1);
    private final CountDownLatch stopped = new CountDownLatch(1);

    private BftClient client;

    @BeforeEach
    void start() {
        ReplicaListener listener = new ReplicaListener() {
            @Override
            public void stopped() {
                stopped.countDown();
            }
        };
        cluster.start(VICTIM, new Failing(), builder -> builder.listener(listener));
        cluster.startAll();
        client = cluster.client(0);
    }

    @AfterEach
    void release() {
        released.countDown();
    }

    private void add(long number, long sum) {
        assertThat(Counter.sum(client.invoke(Counter.add(number)).join())).isEqualTo(sum);
    }

    @Test
    @DisplayName("L7 an exception is an error reply, and the state goes on as it was")
    void l7AnExceptionIsAnErrorReply() {
        add(1, 1);
        for (int i = 0; i < 10; i++) {
            assertThatThrownBy(() -> client.invoke(new byte[3]).join())
                    .isInstanceOf(CompletionException.class)
                    .cause()
                    .isInstanceOfSatisfying(
                            InvocationException.class,
                            e -> assertThat(e.reason()).isEqualTo(InvocationException.Reason.SERVICE_FAILED));
        }
        add(1, 2);
    }

    @Test
    @DisplayName("L7 an Error stops the replica that gets it, and nobody else")
    void l7AnErrorStopsTheReplica() throws InterruptedException {
        cluster.allowHalts();
        add(1, 1);
        add(FATAL, 14);
        stopped.await();
        assertThat(cluster.replica(VICTIM).isRunning()).isFalse();
        add(1, 15);
        assertThat(cluster.replicas()).hasSize(3);
    }

    @Test
    @DisplayName("L7 a service that hangs holds up nobody else, and not its replica's protocol")
    void l7AHangingServiceHoldsUpNobody() throws InterruptedException {
        add(ENDLESS, 17);
        reached.await();
        Replica hanging = cluster.replica(VICTIM);
        for (int i = 1; i <= 10; i++) {
            add(1, 17 + i);
        }
        eventually().until(() -> hanging.status().ordered().value() >= 12);
        assertThat(hanging.status().executed().value())
                .as("only the request for the time")
                .isOne();

        // Its vote is needed: without the primary there are no more than a quorum.
        cluster.kill(0);
        CompletableFuture<byte[]> call = client.invoke(Counter.add(1));
        eventually()
                .until(() -> cluster.replicas().stream()
                                .filter(replica -> replica.status().executed().value() > 12)
                                .count()
                        == 2);
        eventually().until(() -> hanging.status().view().compareTo(View.ZERO) > 0);
        assertThat(call)
                .as("two of four are faulty, so the client lacks a reply")
                .isNotDone();
        assertThat(hanging.status().executed().value()).isOne();
        assertThat(hanging.isRunning()).isTrue();

        released.countDown();
        assertThat(Counter.sum(call.join())).isEqualTo(28);
        cluster.awaitCaughtUp();
        add(1, 29);
    }

    /** Counts, and gets stuck or fails at two numbers. */
    @LocalEffectsOnly
    private final class Failing implements ReplicatedService {
        private final Counter counter = new Counter();

        @Override
        public byte[] execute(Operation operation) throws InterruptedException {
            if (operation.bytes().length() == Long.BYTES) {
                if (operation.asLong() == FATAL) {
                    throw new StackOverflowError("a test says so");
                } else if (operation.asLong() == ENDLESS) {
                    reached.countDown();
                    released.await();
                }
            }
            return counter.execute(operation);
        }

        @Override
        public void snapshot(SnapshotWriter out) throws IOException {
            counter.snapshot(out);
        }

        @Override
        public void restore(SnapshotReader in) throws IOException {
            counter.restore(in);
        }
    }
}
