package dev.quorate.transport;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Operation;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.runtime.ControlledReplica;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.ClusterKeys;
import dev.quorate.testing.LocalEffectsOnly;
import dev.quorate.transport.driver.NettyReplica;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A program waits while its replica runs, and then asks why it has stopped. */
class WhyItStoppedTest {
    private static final SequenceNumber ONE = new SequenceNumber(1);

    private final ClusterKeys keys = ClusterKeys.of(5, 1);

    /** The service keeps the replica from being released. */
    @Test
    void aReplicaRunsUntilItSaysThatItWasRemoved() throws IOException {
        CompletableFuture<Void> executes = new CompletableFuture<>();
        CompletableFuture<Void> mayReturn = new CompletableFuture<>();
        Effect execute =
                new Effect.Execute(ONE, List.of(Operation.of(new ClientId(0), ONE, Bytes.EMPTY, CallRules.newest())));
        FakeProtocol protocol = new FakeProtocol(event -> event instanceof Event.Started
                ? List.of(execute)
                : event instanceof Event.Received ? List.of(removalOf(new ReplicaId(4))) : List.of());
        ReplicatedService service = new Stateless(operation -> {
            executes.complete(null);
            mayReturn.join();
            return new byte[0];
        });
        try (NettyReplica replica = ReplicaRig.start(keys, 4, protocol, service);
                TestPeer client = TestPeer.member(keys, keys.port(4), keys.client(0), 1)) {
            executes.join();
            client.send(request());
            eventually().until(() -> replica.recentStatus().health() == ReplicaHealth.STOPPED);

            boolean isExplained = replica.isRunning() || replica.isRemoved();

            mayReturn.complete(null);
            assertThat(isExplained).isTrue();
            eventually().until(() -> !replica.isRunning());
            assertThat(replica.isRemoved()).isTrue();
        }
    }

    @Test
    void anUnexpectedFailureIsKnownBeforeTheReplicaCountsAsStopped() throws IOException {
        Supplier<List<Effect>> bug = () -> {
            throw new IllegalStateException("a test says so");
        };

        assertThat(askAtFailure(bug, NettyReplica::isRunning)).isTrue();
    }

    /** Whoever hears of it may close the replica, which an event loop cannot wait for. */
    @Test
    void aHaltIsToldOnTheReplicaThread() throws IOException {
        String thread = askAtFailure(
                () -> List.of(new Effect.Halt("a test says so")),
                replica -> Thread.currentThread().getName());

        assertThat(thread).isEqualTo("quorate-replica-1");
    }

    /** Its operator is about to correct the service, and has to know that the old operations run again. */
    @Test
    @Tag("long")
    void aReplicaWhoseServiceFailsSaysThatItWillReplay() throws Exception {
        AtomicBoolean fails = new AtomicBoolean();
        Function<Operation, byte[]> results = operation -> {
            if (fails.get() && Thread.currentThread().getName().equals("quorate-replica-0-service")) {
                throw new OutOfMemoryError("a test says so");
            }
            return new byte[0];
        };
        try (TestCluster cluster = TestCluster.of(() -> new Stateless(results)).open();
                BftClient client = cluster.connect(0)) {
            cluster.allowHalts();
            client.invoke(new byte[1]).get();
            cluster.awaitCaughtUp();
            ControlledReplica replica = (ControlledReplica) cluster.replica(0);

            fails.set(true);
            client.invoke(new byte[1]).get();
            cluster.awaitHalt(0);
            replica.kill();

            assertThat(replica.hasLeftReplay()).isTrue();
        }
    }

    private <T> T askAtFailure(Supplier<List<Effect>> onRequest, Function<NettyReplica, T> question)
            throws IOException {
        FakeProtocol protocol =
                new FakeProtocol(event -> event instanceof Event.Received ? onRequest.get() : List.of());
        try (NettyReplica replica = ReplicaRig.start(keys, 1, protocol);
                TestPeer client = TestPeer.member(keys, keys.port(1), keys.client(0), 1)) {
            CompletableFuture<T> answer = replica.failure()
                    .thenApply(cause -> question.apply(replica))
                    .toCompletableFuture();
            client.send(request());
            return answer.join();
        }
    }

    private Bytes request() {
        return keys.clientSealer(0)
                .seal(new Request(new RequestId(new ClientId(0), 1, 1), Bytes.EMPTY))
                .frame();
    }

    private Effect removalOf(ReplicaId id) {
        ClusterConfig next = ClusterChange.of(keys.config()).removeReplica(id).next();
        Verified<Checkpoint> last =
                keys.replicaSealer(id.value()).seal(new Checkpoint(id, new SequenceNumber(64), Digest.sha256()));
        Handover handover = new Handover(
                id,
                new StableCertificate(List.of(last.signed())),
                Bytes.wrap(next.toYaml().getBytes(StandardCharsets.UTF_8)));
        return new Effect.EndEpoch(
                keys.replicaSealer(id.value()).seal(handover),
                new Event.Recovered(new TreeMap<>(), List.of(), false, false));
    }

    @LocalEffectsOnly
    private record Stateless(Function<Operation, byte[]> results) implements ReplicatedService {
        @Override
        public byte[] execute(Operation operation) {
            return results.apply(operation);
        }

        @Override
        public void snapshot(SnapshotWriter out) {}

        @Override
        public void restore(SnapshotReader in) {}
    }
}
