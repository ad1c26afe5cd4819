package dev.quorate.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ClusterFolder.Choices;
import dev.quorate.core.Identity;
import dev.quorate.core.Limit;
import dev.quorate.core.Operation;
import dev.quorate.core.Protocol;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.UsigConfig;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.storage.MemoryStore;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.ClusterKeys;
import dev.quorate.testing.Counter;
import dev.quorate.testing.Programs;
import dev.quorate.usig.KnownCounter;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigProvider;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** With the default limits, a replica survives floods that are larger than its heap of 512 MiB. */
@Tag("long")
class SmallHeapTest {
    private static final int REQUESTS = 64;
    private static final int PROPOSALS = 200;
    private static final int SESSIONS = 9;
    /** Requests with the largest results: with 1 MiB each takes up two regions of the heap, which is more than that has. */
    private static final int LARGE_RESULTS = 5 * REQUESTS;
    /** As many as a client may have, but for one. */
    private static final int CONNECTIONS = 2 * Limit.SESSIONS_PER_CLIENT.defaultValue() - 1;

    private static final ReplicaId SMALL = new ReplicaId(1);
    private static final ClientId GREEDY = new ClientId(2);
    /** The clients from this one on get results of just under 16 KiB. */
    private static final int FIRST_MODEST = 3;

    private static final int CLIENTS = 9;

    @AutoClose
    private TestCluster site;

    private final Bytes operation = Bytes.wrap(new byte[Limit.MAX_OPERATION_BYTES.defaultValue()]);

    private final List<AutoCloseable> open = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable closeable : open) {
            closeable.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"PBFT, 4", "MINBFT, 3"})
    @DisplayName("X4 a client and a primary that send all they can do not fill the memory of a replica")
    void x4NobodyFillsTheMemory(Protocol protocol, int replicas) throws Exception {
        ClusterKeys cluster = create(protocol, replicas);
        Process small = start(SMALL.value());
        floodWithProposals(cluster);
        floodWithRequests(cluster, connect(cluster, cluster.client(1), 1));
        // With replica 0 gone, nothing is ordered without the one with the small heap.
        for (int id = 2; id < replicas; id++) {
            site.start(id);
        }
        try (BftClient honest = cluster.connect(0)) {
            connectOften(cluster);
            assertThat(largeResults(honest)).isZero();
            askForLargeResults(cluster, connect(cluster, cluster.client(GREEDY.value()), 1));
            while (largeResults(honest) < LARGE_RESULTS) {
                assertThat(small.isAlive()).isTrue();
            }
        }
        assertThat(site.replicas()).hasSize(replicas - 2);
        assertThat(small.isAlive()).isTrue();
    }

    /** Each state has other results than the one before, and the requests fill the window, the history and the pool. */
    @Test
    void x4AClientThatReplacesAllResultsBetweenCheckpointsDoesNotFillTheMemory() throws Exception {
        ClusterKeys cluster = create(Protocol.PBFT, 1);
        Process small = start(0);
        try (TestPeer greedy = TestPeer.member(cluster, cluster.port(0), cluster.client(GREEDY.value()), 1);
                BftClient honest = cluster.connect(0)) {
            Sealer sealer = cluster.clientSealer(GREEDY.value());
            for (long session = 14; session <= 16; session++) {
                for (int number = 2; number <= 8; number++) { // These wait for ever.
                    greedy.send(sealer.seal(new Request(new RequestId(GREEDY, session, number), operation))
                            .frame());
                }
            }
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
        }
    }

    /** These results are just too small to be parts of their own, so each state has a copy of all of them. */
    @Test
    void x4ManySmallResultsDoNotFillTheMemory() throws Exception {
        ClusterKeys cluster = create(Protocol.PBFT, 1);
        Process small = start(0);
        try (BftClient honest = cluster.connect(0)) {
            List<TestPeer> modest = new ArrayList<>();
            for (int client = FIRST_MODEST; client < CLIENTS; client++) {
                modest.add(TestPeer.member(cluster, cluster.port(0), cluster.client(client), 1));
            }
            open.addAll(modest);
            long asked = 0;
            for (int number = 1; number <= 3 * REQUESTS / 2; number++) {
                for (int client = FIRST_MODEST; client < CLIENTS; client++) {
                    for (Verified<Request> request : oneOfEachSession(cluster, client, number)) {
                        modest.get(client - FIRST_MODEST).send(request.frame());
                        asked++;
                    }
                }
                while (largeResults(honest) < asked) {
                    assertThat(small.isAlive()).isTrue();
                }
            }
        }
        assertThat(small.isAlive()).isTrue();
    }

    private static List<Verified<Request>> oneOfEachSession(ClusterKeys cluster, int client, long number) {
        return cluster.clientSealer(client)
                .sealAll(LongStream.rangeClosed(1, Limit.SESSIONS_PER_CLIENT.defaultValue())
                        .mapToObj(session ->
                                new Request(new RequestId(new ClientId(client), session, number), Bytes.EMPTY))
                        .toList());
    }

    private static long largeResults(BftClient client) throws Exception {
        return Counter.sum(client.invoke(new byte[0]).get());
    }

    /** The largest requests over as many connections as there may be, of each only a part. */
    private void connectOften(ClusterKeys cluster) throws IOException {
        for (int i = 0; i < CONNECTIONS; i++) {
            TestPeer connection = connect(cluster, cluster.client(1), 2 + i);
            connection.sendLength(operation.length());
            connection.sendRaw(new byte[operation.length() / 4]);
        }
    }

    /** Small requests with large results, which the client never reads. */
    private static void askForLargeResults(ClusterKeys cluster, TestPeer client) throws IOException {
        for (int i = 0; i < LARGE_RESULTS; i++) {
            RequestId id = new RequestId(GREEDY, 1 + i / REQUESTS, 1 + i % REQUESTS);
            client.send(cluster.clientSealer(GREEDY.value())
                    .seal(new Request(id, Bytes.EMPTY))
                    .frame());
        }
    }

    /** Requests without the first of their session, so that nothing can be done with them. */
    private void floodWithRequests(ClusterKeys cluster, TestPeer client) throws IOException {
        for (long session = 1; session <= SESSIONS; session++) {
            for (Verified<Request> request : requests(cluster, session, 2, REQUESTS)) {
                client.send(request.frame());
            }
        }
    }

    /** The largest batches that there may be, one after the other. */
    private void floodWithProposals(ClusterKeys cluster) throws IOException {
        List<Verified<Request>> requests = requests(cluster, 1, 1, 3);
        Batch batch = Batches.of(requests, System.currentTimeMillis(), Bytes.EMPTY, Bytes.EMPTY);
        Optional<Usig> usig = usigOfPrimary(cluster.config());
        usig.ifPresent(open::add);
        Sealer sealer = cluster.replicaSealer(0, usig);
        ReplicaId id = new ReplicaId(0);
        try (TestPeer primary = connect(cluster, cluster.replica(0), 0)) {
            for (SequenceNumber at = new SequenceNumber(1); at.value() <= PROPOSALS; at = at.next()) {
                Message proposal = usig.isPresent()
                        ? new MinPrepare(id, View.ZERO, at, batch.digest(), 0, Optional.of(batch))
                        : new PrePrepare(id, View.ZERO, at, batch.digest(), Optional.of(batch));
                primary.send(sealer.seal(proposal).frame());
            }
        }
    }

    private Optional<Usig> usigOfPrimary(ClusterConfig config) throws IOException {
        if (config.usig().isEmpty()) {
            return Optional.empty();
        }
        UsigConfig usig = config.usig().get();
        UsigContext context = new UsigContext(site.folder().usigDirectory(0), usig.settings());
        return Optional.of(UsigProvider.named(usig.provider()).open(context, Optional.of(new KnownCounter(0, 0))));
    }

    private TestPeer connect(ClusterKeys cluster, Identity member, long session) throws IOException {
        TestPeer peer = TestPeer.member(cluster, cluster.port(SMALL.value()), member, session);
        open.add(peer);
        return peer;
    }

    private List<Verified<Request>> requests(ClusterKeys cluster, long session, long first, long last) {
        List<Request> requests = LongStream.rangeClosed(first, last)
                .mapToObj(number -> new Request(new RequestId(new ClientId(1), session, number), operation))
                .toList();
        return cluster.clientSealer(1).sealAll(requests);
    }

    private ClusterKeys create(Protocol protocol, int replicas) throws IOException {
        site = TestCluster.of(Generous::new)
                .replicas(replicas)
                .clients(CLIENTS)
                .choices(
                        usual -> new Choices(protocol, usual.limits(), false, "ed25519", Map.of("counter", "volatile")))
                .limit(Limit.CLIENT_TIMEOUT, 240_000)
                .manualStart()
                .open();
        return ClusterKeys.of(site);
    }

    private Process start(int id) throws IOException {
        Process process = Programs.java(
                        SmallReplica.class,
                        List.of("-Xmx512m", "-XX:+ExitOnOutOfMemoryError"),
                        site.folder().path().toString(),
                        Integer.toString(id))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        open.add(() -> {
            process.toHandle().destroyForcibly(); // Leaves its output open for the thread that reads it.
            process.waitFor();
        });
        // What else it prints is its log.
        assertThat(process.inputReader().lines().anyMatch(("replica " + id + " has started")::equals))
                .isTrue();
        new Thread(() -> process.inputReader().lines().forEach(System.out::println)).start();
        return process;
    }

    /** Some clients get large results, and the others how many these were. */
    private static final class Generous implements ReplicatedService {
        private long large;

        @Override
        public byte[] execute(Operation operation) {
            if (operation.client().compareTo(GREEDY) >= 0) {
                large++;
                boolean isGreedy = operation.client().equals(GREEDY);
                byte[] result = new byte[isGreedy ? Limit.MAX_RESULT_BYTES.defaultValue() : (16 << 10) - 1];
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

        private static Replica start(ClusterFolder folder, int id) throws IOException {
            ClusterConfig config = folder.config();
            return Replica.builder()
                    .cluster(config)
                    .identity(folder.replicaIdentity(config, id))
                    .usig(folder.usigDirectory(id))
                    .service(new Generous())
                    .storage(owner -> MemoryStore.open())
                    .bootstrap(true)
                    .start();
        }

        public static void main(String[] args) throws IOException {
            try (Replica replica = start(new ClusterFolder(Path.of(args[0])), Integer.parseInt(args[1]))) {
                System.out.println(replica.id() + " has started");
                while (System.in.read() >= 0) {
                    // Until it ends.
                }
            }
        }
    }
}
