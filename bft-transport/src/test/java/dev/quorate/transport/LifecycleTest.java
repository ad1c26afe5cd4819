package dev.quorate.transport;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Operation;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.View;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.runtime.ReplicaObserver;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.TimerId;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.storage.MemoryStore;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.testing.ClusterKeys;
import dev.quorate.testing.Counter;
import dev.quorate.testing.LocalEffectsOnly;
import dev.quorate.transport.driver.NettyReplica;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Starting, stopping, and what stops a replica. */
@Isolated("it counts threads")
class LifecycleTest {
    private static final TimerId TIMER = new TimerId(TimerId.Kind.STATUS, View.ZERO);

    private ClusterKeys cluster;

    @BeforeEach
    void configure() throws IOException {
        cluster = ClusterKeys.of(4, 4);
    }

    /** This class tests the builder and {@link Replica#close} themselves, on replicas that keep nothing. */
    private Replica start(int id) throws IOException {
        return Replica.builder()
                .cluster(cluster.config())
                .identity(cluster.replica(id))
                .service(new Counter())
                .storage(owner -> MemoryStore.open())
                .bootstrap(true)
                .start();
    }

    private static Set<String> ourThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.startsWith("quorate-"))
                .collect(Collectors.toSet());
    }

    @Test
    void closeLeavesNoThreadBehind() throws IOException {
        eventually().until(() -> ourThreads().isEmpty());
        List<AutoCloseable> all = new ArrayList<>();
        for (int id = 0; id < 4; id++) {
            all.add(start(id));
        }
        BftClient first = cluster.connect(0);
        BftClient second = cluster.connect(1);
        first.invoke(Counter.add(1)).join();
        second.invoke(Counter.add(1)).join();
        assertThat(ourThreads())
                .anyMatch(name -> name.startsWith("quorate-replica-2-io"))
                .contains("quorate-replica-2", "quorate-replica-2-service", "quorate-replica-2-worker-0")
                .anyMatch(name -> name.startsWith("quorate-client-io"));
        first.close();
        assertThat(ourThreads()).anyMatch(name -> name.startsWith("quorate-client-io"));
        second.close();
        second.close();
        // The last client ends the shared loop, which takes its leave by itself.
        eventually()
                .untilAsserted(() -> assertThat(ourThreads()).noneMatch(name -> name.startsWith("quorate-client-io")));
        for (AutoCloseable closeable : all) {
            assertThat(((Replica) closeable).isRunning()).isTrue();
            ((Replica) closeable).close();
            ((Replica) closeable).close();
            assertThat(((Replica) closeable).isRunning()).isFalse();
        }
        // A helper thread without work ends by itself.
        eventually().untilAsserted(() -> assertThat(ourThreads()).isEmpty());
    }

    @Test
    void anInterruptDoesNotKeepAReplicaFromBeingClosed() throws IOException {
        Replica replica = start(0);
        Thread.currentThread().interrupt();
        replica.close();
        assertThat(Thread.interrupted()).isTrue();
        eventually().until(() -> ourThreads().isEmpty());
    }

    @Test
    void aPortInUseIsSaidAndLeavesNothingBehind() throws IOException {
        try (Replica first = start(0)) {
            assertThatThrownBy(() -> start(0))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("replica 0 cannot listen at 127.0.0.1:" + cluster.port(0));
            assertThat(first.isRunning()).isTrue();
        }
        eventually().until(() -> ourThreads().isEmpty());
    }

    @Test
    void aReplicaWithoutAChoiceOfStorageDoesNotStart() {
        Replica.Builder builder = Replica.builder()
                .cluster(cluster.config())
                .identity(cluster.replica(0))
                .service(new Counter());
        assertThatThrownBy(() -> builder.start().close())
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("storage(FileStore.in(directory))");
    }

    @Test
    void keysThatAreNotInTheConfigurationAreRefused() {
        assertThatThrownBy(() -> Replica.builder()
                        .cluster(cluster.config())
                        .identity(ClusterKeys.newIdentity())
                        .service(new Counter())
                        .storage(owner -> MemoryStore.open())
                        .bootstrap(true)
                        .start())
                .isInstanceOf(ConfigException.class);
        assertThatThrownBy(() -> BftClient.connect(cluster.config(), ClusterKeys.newIdentity()))
                .isInstanceOf(ConfigException.class);
        eventually().until(() -> ourThreads().isEmpty());
    }

    @Test
    void haltStopsTheReplicaAndDropsItsConnections() throws IOException {
        FakeProtocol protocol = new FakeProtocol(event -> event instanceof Event.Received
                ? List.of(
                        new Effect.StartTimer(TIMER, Duration.ZERO),
                        new Effect.Report(new Notice.Committed(View.ZERO, new SequenceNumber(9), Digest.sha256())),
                        new Effect.Halt("a test says so"))
                : List.of());
        try (NettyReplica replica = ReplicaRig.start(cluster, 1, protocol);
                TestPeer peer = TestPeer.member(cluster, cluster.port(1), cluster.replica(0), 0)) {
            // A halt on connecting could close the connection before the replica has sent its HELLO.
            peer.send(cluster.replicaSealer(0)
                    .seal(new ReqViewChange(new ReplicaId(0), new View(1)))
                    .frame());
            peer.awaitClosed();
            eventually().until(() -> !replica.isRunning());
            assertThat(replica.status().connectedClients()).isZero();
            // Effects beside the halt are not applied, but for what may explain it.
            assertThat(replica.metrics().batchesCommitted()).isEqualTo(1);
            assertThat(protocol.events()).doesNotContain(new Event.TimerFired(TIMER));
        }
    }

    @Test
    void aReplicaThatHaltsAtOnceDoesNotListen() throws IOException {
        FakeProtocol protocol = new FakeProtocol(
                event -> event instanceof Event.Started ? List.of(new Effect.Halt("a test says so")) : List.of());
        try (NettyReplica replica = ReplicaRig.start(cluster, 1, protocol)) {
            eventually().until(() -> !replica.isRunning());
            eventually()
                    .untilAsserted(() -> assertThatThrownBy(
                                    () -> TestPeer.plain(cluster.port(1)).close())
                            .isInstanceOf(ConnectException.class));
        }
    }

    /** On an event loop it would stop the channels while it waits, and {@link Replica#close} would wait for itself. */
    @Test
    void anObserverIsCalledOnTheReplicaThreadAndMayCloseItsReplica() throws Exception {
        CompletableFuture<Replica> started = new CompletableFuture<>();
        CompletableFuture<String> closedBy = new CompletableFuture<>();
        ReplicaObserver observer = new ReplicaObserver() {
            @Override
            public void handled(ReplicaId self, Event event) {
                if (event instanceof Event.Received) {
                    started.join().close();
                    closedBy.complete(Thread.currentThread().getName());
                }
            }
        };
        Request request = new Request(new RequestId(new ClientId(0), 1, 1), Bytes.EMPTY);
        try (NettyReplica replica = ReplicaRig.start(cluster, 1, new FakeProtocol(), observer);
                TestPeer client = TestPeer.member(cluster, cluster.port(1), cluster.client(0), 1)) {
            started.complete(replica);
            client.send(cluster.clientSealer(0).seal(request).frame());
            assertThat(closedBy.get()).isEqualTo("quorate-replica-1");
        }
    }

    @Test
    void anObserverHearsEverythingAndItsFailuresDoNoHarm() throws IOException {
        List<Object> heard = new CopyOnWriteArrayList<>();
        ReplicaObserver observer = new ReplicaObserver() {
            @Override
            public void handled(ReplicaId self, Event event) {
                heard.add(event);
                throw new IllegalStateException("a test says so");
            }

            @Override
            public void applied(ReplicaId self, Effect effect) {
                heard.add(effect);
                throw new StackOverflowError("a test says so");
            }

            @Override
            public void stopped(ReplicaId self) {
                heard.add(self);
                throw new IllegalStateException("a test says so");
            }
        };
        Effect start = new Effect.StartTimer(TIMER, Duration.ofMillis(1));
        FakeProtocol protocol = new FakeProtocol(event -> event instanceof Event.Started ? List.of(start) : List.of());
        try (NettyReplica replica = ReplicaRig.start(cluster, 1, protocol, observer)) {
            eventually()
                    .until(() -> heard.stream()
                            .dropWhile(one -> !(one instanceof Event.TimerFired))
                            .anyMatch(Event.Drained.class::isInstance));
            assertThat(replica.isRunning()).isTrue();
        }
        assertThat(heard)
                .<Class<?>>map(Object::getClass)
                .containsSubsequence(
                        Effect.StartTimer.class, Event.ClockRead.class, Event.TimerFired.class, Event.Drained.class);
        // A periodic cross-check may add a round, which consists of these two events.
        assertThat(heard)
                .filteredOn(one -> !(one instanceof Event.ClockRead || one instanceof Event.Drained))
                .satisfiesExactly(
                        first -> assertThat(first).isInstanceOf(Event.Recovered.class),
                        first -> assertThat(first).isInstanceOf(Event.Started.class),
                        second -> assertThat(second).isEqualTo(start),
                        third -> assertThat(third).isEqualTo(new Event.TimerFired(TIMER)),
                        last -> assertThat(last).isEqualTo(new ReplicaId(1)));
    }

    @Test
    void anExceptionInTheProtocolStopsTheReplica() throws IOException {
        FakeProtocol protocol = new FakeProtocol(event -> {
            if (event instanceof Event.TimerFired) {
                throw new IllegalStateException("a test says so");
            }
            return List.of(new Effect.StartTimer(TIMER, Duration.ofMillis(5)));
        });
        try (NettyReplica replica = ReplicaRig.start(cluster, 1, protocol)) {
            eventually().until(() -> !replica.isRunning());
            assertThat(replica.status().ordered()).isEqualTo(new SequenceNumber(3));
        }
    }

    @Test
    void aServiceThatCannotWriteItsStateStopsTheReplica() throws IOException {
        FakeProtocol protocol = new FakeProtocol(event -> event instanceof Event.Started
                ? List.of(new Effect.TakeSnapshot(new SequenceNumber(1), Bookkeeping.of(Bytes.EMPTY)))
                : List.of());
        try (NettyReplica replica = ReplicaRig.start(cluster, 1, protocol, new BrokenService())) {
            eventually().until(() -> !replica.isRunning());
        }
    }

    private static final class BrokenService implements ReplicatedService {
        @Override
        public byte[] execute(Operation operation) {
            return new byte[0];
        }

        @Override
        public void snapshot(SnapshotWriter out) throws IOException {
            throw new IOException("a test says so");
        }

        @Override
        public void restore(SnapshotReader in) {}
    }

    @Test
    void aServiceMayCloseItsOwnReplica() throws Exception {
        CountDownLatch closed = new CountDownLatch(1);
        Replica[] replica = new Replica[1];
        CountDownLatch started = new CountDownLatch(1);
        FakeProtocol protocol = new FakeProtocol(event -> event instanceof Event.Started
                ? List.of(new Effect.Execute(
                        new SequenceNumber(1),
                        List.of(Operation.of(new ClientId(0), new SequenceNumber(1), Bytes.EMPTY, CallRules.newest()))))
                : List.of());
        ReplicatedService service = new ReplicatedService() {
            @LocalEffectsOnly
            @Override
            public byte[] execute(Operation operation) throws InterruptedException {
                started.await();
                replica[0].close();
                closed.countDown();
                return new byte[0];
            }

            @Override
            public void snapshot(SnapshotWriter out) {}

            @Override
            public void restore(SnapshotReader in) {}
        };
        replica[0] = ReplicaRig.start(cluster, 1, protocol, service);
        started.countDown();
        closed.await();
        assertThat(replica[0].isRunning()).isFalse();
        eventually().until(() -> ourThreads().isEmpty());
    }

    @Test
    void timersFireOnceAndMayBeReplacedAndStopped() throws IOException {
        TimerId other = new TimerId(TimerId.Kind.STATUS, new View(1));
        TimerId stopped = new TimerId(TimerId.Kind.STATUS, new View(2));
        FakeProtocol protocol = new FakeProtocol(event -> event instanceof Event.Started
                ? List.of(
                        new Effect.StartTimer(TIMER, Duration.ofMillis(1)),
                        new Effect.StartTimer(stopped, Duration.ofMillis(1)),
                        new Effect.StartTimer(TIMER, Duration.ofMillis(50)),
                        new Effect.StopTimer(stopped),
                        new Effect.StartTimer(other, Duration.ofMillis(100)))
                : List.of());
        try (NettyReplica replica = ReplicaRig.start(cluster, 1, protocol)) {
            eventually().until(() -> protocol.events().contains(new Event.TimerFired(other)));
            assertThat(replica.isRunning()).isTrue();
            assertThat(protocol.events())
                    .filteredOn(event -> !(event instanceof Event.Started))
                    .containsExactly(new Event.TimerFired(TIMER), new Event.TimerFired(other));
        }
    }
}
