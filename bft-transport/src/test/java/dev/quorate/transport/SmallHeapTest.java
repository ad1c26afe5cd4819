package dev.quorate.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Operation;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.KeyFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * With the default limits a heap of 512 MiB is enough, whatever a client or the primary sends. What these used to make a
 * replica hold was bounded in number only: 3 GiB of one client's requests, and 512 MiB of results for each batch.
 */
@Timeout(300)
class SmallHeapTest {
    private static final int REQUESTS = 64;
    private static final int PROPOSALS = 8;
    /** Requests with the largest results: with 1 MiB each takes up two regions of the heap, which is more than that has. */
    private static final int LARGE_RESULTS = 5 * REQUESTS;
    /** As many as a client may have, but for one. */
    private static final int CONNECTIONS = 2 * Limit.SESSIONS_PER_CLIENT.defaultValue() - 1;

    private static final ReplicaId SMALL = new ReplicaId(1);
    private static final ClientId GREEDY = new ClientId(2);

    @TempDir
    private Path folder;

    private final Bytes operation = Bytes.wrap(new byte[Limit.MAX_OPERATION_BYTES.defaultValue()]);

    @Test
    @DisplayName("X4 a client and a primary that send all they can do not fill the memory of a replica")
    void x4NobodyFillsTheMemory() throws Exception {
        // The other limits are the defaults.
        LocalCluster cluster = LocalCluster.of(4, 3, Limits.defaults().with(Limit.CLIENT_TIMEOUT, 60_000));
        List<TestPeer> connections = new ArrayList<>();
        Process small = start(cluster, SMALL.value());
        try {
            floodWithProposals(cluster);
            try (TestPeer hostile = TestPeer.member(cluster, cluster.port(SMALL.value()), cluster.client(1), 1)) {
                floodWithRequests(cluster, hostile);
                // With replica 0 gone, nothing is ordered without the one with the small heap.
                try (Replica third = cluster.builder(2).service(new Generous()).start();
                        Replica fourth =
                                cluster.builder(3).service(new Generous()).start();
                        TestPeer greedy = TestPeer.member(
                                cluster, cluster.port(SMALL.value()), cluster.client(GREEDY.value()), 1);
                        BftClient honest = cluster.connect(0)) {
                    connectOften(cluster, connections);
                    assertThat(largeResults(honest)).isZero();
                    askForLargeResults(cluster, greedy);
                    while (small.isAlive() && largeResults(honest) < LARGE_RESULTS) {
                        // They are being executed, and others get their answers meanwhile.
                    }
                    assertThat(third.isRunning() && fourth.isRunning()).isTrue();
                }
            }
            assertThat(small.isAlive()).isTrue();
        } finally {
            for (TestPeer connection : connections) {
                connection.close();
            }
            small.destroyForcibly().waitFor(10, TimeUnit.SECONDS);
        }
    }

    /** Each state has other results than the one before, and the requests fill the window and the history. */
    @Test
    void x4AClientThatReplacesAllResultsBetweenCheckpointsDoesNotFillTheMemory() throws Exception {
        LocalCluster cluster = LocalCluster.of(1, 3, Limits.defaults().with(Limit.CLIENT_TIMEOUT, 60_000));
        Process small = start(cluster, 0);
        try (TestPeer greedy = TestPeer.member(cluster, cluster.port(0), cluster.client(GREEDY.value()), 1);
                BftClient honest = cluster.connect(0)) {
            Sealer sealer = cluster.clientSealer(GREEDY.value());
            List<RequestId> asked = new ArrayList<>();
            for (int number = 1; number <= 80; number++) {
                for (int session = 1; session <= 12; session++) {
                    RequestId id = new RequestId(GREEDY, session, number);
                    greedy.send(sealer.seal(new Request(id, session == 1 ? operation : Bytes.EMPTY))
                            .frame());
                    asked.add(id);
                }
                while (largeResults(honest) < asked.size()) {
                    assertThat(small.isAlive()).isTrue();
                }
            }
            List<Bytes> again = asked.stream()
                    .map(id -> sealer.seal(new Request(id, Bytes.EMPTY)).frame())
                    .toList();
            for (Bytes frame : again) {
                greedy.send(frame);
            }
            greedy.send(sealer.seal(new Request(new RequestId(GREEDY, 13, 1), Bytes.EMPTY))
                    .frame());
            while (largeResults(honest) == asked.size()) {
                assertThat(small.isAlive()).isTrue();
            }
        } finally {
            small.destroyForcibly().waitFor(10, TimeUnit.SECONDS);
        }
    }

    private static long largeResults(BftClient client) throws Exception {
        return Counter.sum(client.invoke(new byte[0]).get());
    }

    /** The largest requests over as many connections as there may be, of each only a part. */
    private void connectOften(LocalCluster cluster, List<TestPeer> connections) throws IOException {
        for (int i = 0; i < CONNECTIONS; i++) {
            TestPeer connection = TestPeer.member(cluster, cluster.port(SMALL.value()), cluster.client(1), 2 + i);
            connections.add(connection);
            connection.sendLength(operation.length());
            connection.sendRaw(new byte[operation.length() / 4]);
        }
    }

    /** Small requests with large results, which the client never reads. */
    private static void askForLargeResults(LocalCluster cluster, TestPeer client) throws IOException {
        for (int i = 0; i < LARGE_RESULTS; i++) {
            RequestId id = new RequestId(GREEDY, 1 + i / REQUESTS, 1 + i % REQUESTS);
            client.send(cluster.clientSealer(GREEDY.value())
                    .seal(new Request(id, Bytes.EMPTY))
                    .frame());
        }
    }

    /** Requests without the first of their session, so that nothing can be done with them. */
    private void floodWithRequests(LocalCluster cluster, TestPeer client) throws IOException {
        for (long number = 2; number <= REQUESTS / 2; number++) {
            client.send(request(cluster, 1, number).frame());
        }
    }

    /** The largest batches that there may be, one after the other. */
    private void floodWithProposals(LocalCluster cluster) throws IOException {
        List<Verified<Request>> requests = new ArrayList<>();
        for (long number = 1; number <= 3; number++) {
            requests.add(request(cluster, 1, number));
        }
        Batch batch = Batches.of(requests, System.currentTimeMillis(), Bytes.EMPTY, Bytes.EMPTY);
        try (TestPeer primary = TestPeer.member(cluster, cluster.port(SMALL.value()), cluster.replica(0), 0)) {
            for (long at = 1; at <= PROPOSALS; at++) {
                PrePrepare proposal = new PrePrepare(
                        new ReplicaId(0), View.ZERO, new SequenceNumber(at), batch.digest(), Optional.of(batch));
                primary.send(cluster.replicaSealer(0).seal(proposal).frame());
            }
        }
    }

    private Verified<Request> request(LocalCluster cluster, long session, long number) {
        return cluster.clientSealer(1).seal(new Request(new RequestId(new ClientId(1), session, number), operation));
    }

    private Process start(LocalCluster cluster, int id) throws IOException {
        Path config = Files.writeString(
                folder.resolve("cluster.yaml"), cluster.config().toYaml());
        Path key = folder.resolve("replica.key");
        KeyFiles.write(key, cluster.replica(id).key());
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx512m",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-cp",
                        System.getProperty("java.class.path"),
                        SmallReplica.class.getName(),
                        config.toString(),
                        key.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        // What else it prints is its log.
        assertThat(process.inputReader().lines().anyMatch(("replica " + id + " has started")::equals))
                .isTrue();
        return process;
    }

    /** One client gets the largest results, and the others how many these were. */
    private static final class Generous implements ReplicatedService {
        private long large;

        @Override
        public byte[] execute(Operation operation) {
            if (operation.client().equals(GREEDY)) {
                large++;
                byte[] result = new byte[Limit.MAX_RESULT_BYTES.defaultValue()];
                for (int at = 0; at < result.length; at += 4096) {
                    ByteBuffer.wrap(result).putLong(at, large << 32 | at); // States would share equal chunks.
                }
                return result;
            }
            return Counter.add(large);
        }

        @Override
        public void snapshot(SnapshotWriter out) throws IOException {
            out.writeLong(large);
        }

        @Override
        public void restore(SnapshotReader in) throws IOException {
            large = in.readLong();
        }
    }

    /** A replica in a process of its own, until that is killed or its input ends. */
    static final class SmallReplica {
        private SmallReplica() {}

        public static void main(String[] args) throws IOException {
            try (Replica replica = Replica.builder()
                    .cluster(ClusterConfig.load(Path.of(args[0])))
                    .identity(Identity.load(Path.of(args[1])))
                    .service(new Generous())
                    .start()) {
                System.out.println(replica.id() + " has started");
                while (System.in.read() >= 0) {
                    // Until it ends.
                }
            }
        }
    }
}
