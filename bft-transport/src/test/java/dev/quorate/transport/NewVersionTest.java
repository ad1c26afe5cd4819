package dev.quorate.transport;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Operation;
import dev.quorate.core.Protocol;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.crypto.Bytes;
import dev.quorate.testing.Counter;
import dev.quorate.testing.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** All replicas start again with a version of their service that would have given other results. */
class NewVersionTest {
    private static final int CALLS = 5;

    @TempDir
    private Path directory;

    private final List<Replica> replicas = new ArrayList<>();
    private ClusterFolder folder;

    /** A counter that keeps a fee of each addition. */
    private static final class WithFee implements ReplicatedService {
        private final Counter counter = new Counter();

        @Override
        public byte[] execute(Operation operation) {
            counter.execute(operation);
            return counter.execute(
                    new Operation(operation.client(), operation.sequenceNumber(), Bytes.wrap(Counter.add(-1))));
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

    @AfterEach
    void closeAll() {
        replicas.forEach(Replica::close);
        replicas.clear();
    }

    private void create(Protocol protocol) throws IOException {
        folder = LocalCluster.create(directory.resolve("cluster"), protocol, protocol == Protocol.PBFT ? 4 : 3, 1);
    }

    private void startAll(Supplier<ReplicatedService> version) throws IOException {
        for (int number = 0; number < folder.config().n(); number++) {
            replicas.add(folder.start(number, version.get()));
        }
    }

    private byte[] add(long addend) throws Exception {
        try (BftClient client = folder.connect(0)) {
            return client.invoke(Counter.add(addend)).get();
        }
    }

    private void deposit() throws Exception {
        startAll(Counter::new);
        for (int call = 0; call < CALLS; call++) {
            add(100);
        }
        // A view change may add empty batches, so positions do not count calls.
        eventually()
                .until(() -> replicas.stream()
                        .allMatch(one -> NettyRuntime.metrics(one).requestsExecuted() == CALLS));
    }

    /** A thread that is interrupted closes a replica without waiting for a checkpoint. */
    private void closeAllAtOnce() {
        for (Replica replica : replicas) {
            Thread.currentThread().interrupt();
            replica.close();
            assertThat(Thread.interrupted()).isTrue();
        }
        replicas.clear();
    }

    @ParameterizedTest
    @EnumSource
    void afterAnOrderlyStopNothingIsReplayed(Protocol protocol) throws Exception {
        create(protocol);
        deposit();
        closeAll();

        startAll(WithFee::new);

        assertThat(add(100)).isEqualTo(Counter.add(100 * CALLS + 99));
    }

    /** The way out if some replicas have stored the results of one version, and some those of the other. */
    @Test
    void changedResultsCanBeAcceptedAndBindFromThenOn() throws Exception {
        create(Protocol.PBFT);
        deposit();
        closeAllAtOnce();

        for (int number = 0; number < 4; number++) {
            replicas.add(folder.start(number, new WithFee(), builder -> builder.acceptChangedResults(true)));
        }
        assertThat(add(1)).isEqualTo(Counter.add(99 * CALLS));
        closeAllAtOnce();

        startAll(WithFee::new);
        assertThat(add(1)).isEqualTo(Counter.add(99 * CALLS));
        assertThat(replicas).allMatch(Replica::isRunning);
    }

    @ParameterizedTest
    @EnumSource
    void otherwiseTheReplicasStopAndTheOldVersionMakesWay(Protocol protocol) throws Exception {
        create(protocol);
        deposit();
        closeAllAtOnce();

        startAll(WithFee::new);
        int quorum = protocol.quorum(replicas.size());
        // The replicas may be in different views. Then they meet, and replay, only once a request waits.
        try (BftClient client = folder.connect(0)) {
            CompletableFuture<byte[]> unanswered = client.invoke(Counter.add(0));
            eventually()
                    .until(() -> replicas.stream().filter(Replica::isRunning).count() < quorum);
            assertThat(unanswered).isNotDone();
        }
        closeAll();

        startAll(Counter::new);
        assertThat(add(0)).isEqualTo(Counter.add(100 * CALLS));
        closeAll();
        startAll(WithFee::new);
        assertThat(add(100)).isEqualTo(Counter.add(100 * CALLS + 99));
    }
}
