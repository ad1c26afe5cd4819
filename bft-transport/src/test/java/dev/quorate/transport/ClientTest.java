package dev.quorate.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClientId;
import dev.quorate.core.InvocationException;
import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.KeyRange;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Watch;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.ClusterKeys;
import dev.quorate.testing.Counter;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import javax.net.ssl.SSLServerSocket;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client's side of things. */
class ClientTest {
    /** All replicas must name the same time, or the client orders a request for it. */
    private static final long AGREED_MILLIS = 1_000_000;

    @AutoClose
    private TestCluster cluster;

    private void start(int clients, Limits limits) {
        cluster = TestCluster.of(Counter::new).clients(clients).limits(limits).open();
    }

    private static void assertFails(ThrowingCallable call, Reason reason) {
        assertThatThrownBy(call)
                .isInstanceOf(CompletionException.class)
                .cause()
                .isInstanceOf(InvocationException.class)
                .extracting(e -> ((InvocationException) e).reason())
                .isEqualTo(reason);
    }

    @Test
    @Tag("long")
    void aReplicaGetsAllThatIsUnderWayHoweverLargeItIs() throws IOException {
        // No retransmission helps.
        ClusterKeys patient = ClusterKeys.of(
                4, 1, Patience.limits().with(Limit.CLIENT_RETRY, 600_000).with(Limit.CLIENT_TIMEOUT, 600_000));
        int size = patient.config().limits().get(Limit.MAX_OPERATION_BYTES);
        try (SSLServerSocket first = TestPeer.listen(patient.port(0), patient.replica(0));
                SSLServerSocket second = TestPeer.listen(patient.port(1), patient.replica(1));
                SSLServerSocket third = TestPeer.listen(patient.port(2), patient.replica(2));
                BftClient client = patient.connect(0)) {
            List<CompletableFuture<byte[]>> results = Stream.generate(() -> client.invoke(new byte[size]))
                    .limit(20)
                    .toList();
            try (TestPeer primary = TestPeer.accept(first);
                    TestPeer other = TestPeer.accept(third)) {
                try (TestPeer backup = TestPeer.accept(second)) {
                    RequestId question = openSession(patient, primary, 0);
                    openSession(patient, backup, 1);
                    openSession(patient, other, 2);
                    // These results open the congestion window for the other eight.
                    for (int i = 1; i <= 12; i++) {
                        RequestId request = new RequestId(question.client(), question.session(), i);
                        admitUntilCall(patient, primary, Map.of(0, primary, 1, backup, 2, other));
                        reply(patient, primary, 0, request, Bytes.EMPTY);
                        reply(patient, backup, 1, request, Bytes.EMPTY);
                        reply(patient, other, 2, request, Bytes.EMPTY);
                    }
                    results.get(11).join();
                }
                try (TestPeer backup = TestPeer.accept(second)) {
                    backup.greet(patient.config(), 0);
                    for (int i = 0; i < 8; i++) {
                        assertThat(admitUntilCall(patient, backup, Map.of(1, backup))
                                        .operation()
                                        .length())
                                .isEqualTo(size);
                    }
                }
            }
        }
    }

    /** The replica lets the client use the session that it asks for. Returns the question. */
    private static RequestId openSession(ClusterKeys keys, TestPeer replica, int id) throws IOException {
        replica.greet(keys.config(), 0);
        RequestId question = receive(keys, replica).id();
        answer(keys, replica, id, question);
        return question;
    }

    /**
     * Returns the next call that a replica gets. All of {@code answering} answer the questions before it, because a client that was slow
     * to use its session asks for it again, and needs a quorum.
     */
    private static Request admitUntilCall(ClusterKeys keys, TestPeer replica, Map<Integer, TestPeer> answering)
            throws IOException {
        Request request = receive(keys, replica);
        while (request.id().isQuestion()) {
            for (Map.Entry<Integer, TestPeer> each : answering.entrySet()) {
                answer(keys, each.getValue(), each.getKey(), request.id());
            }
            request = receive(keys, replica);
        }
        return request;
    }

    private static void awaitWatch(ClusterKeys keys, TestPeer replica, Watch.Kind kind) throws IOException {
        Message message;
        do {
            message = receiveAny(keys, replica);
        } while (!(message instanceof Watch watch && watch.kind() == kind));
    }

    private static Request receive(ClusterKeys keys, TestPeer replica) throws IOException {
        return (Request) receiveAny(keys, replica);
    }

    private static Message receiveAny(ClusterKeys keys, TestPeer replica) throws IOException {
        MessageValidator validator = new MessageValidator(keys.config(), message -> Optional.empty());
        Validation validation = validator.validate(replica.receive(), new Peer.OfClient(new ClientId(0)));
        return ((Validation.Accepted) validation).message().message();
    }

    private static void answer(ClusterKeys keys, TestPeer replica, int id, RequestId question) throws IOException {
        ByteBuffer idAndTime =
                ByteBuffer.allocate(2 * Long.BYTES).putLong(question.session()).putLong(AGREED_MILLIS);
        reply(keys, replica, id, question, Bytes.wrap(idAndTime.array()));
    }

    private static void reply(ClusterKeys keys, TestPeer replica, int id, RequestId request, Bytes value)
            throws IOException {
        replica.send(keys.replicaSealer(id)
                .seal(new Reply(new ReplicaId(id), View.ZERO, request, Result.ok(value)))
                .frame());
    }

    /** Operations are gathered for a moment, to share a signature; an ordered read that was called later overtook them. */
    @Test
    @Tag("long")
    void operationsAreOrderedInTheOrderOfTheCalls() throws IOException {
        start(1, Patience.limits());
        try (BftClient client = cluster.connect(0)) {
            // Called on the client's own thread, so that both calls are there before it does anything.
            CompletableFuture<byte[]> read = client.invoke(Counter.add(1)).thenCompose(one -> {
                CompletableFuture<byte[]> write = client.invoke(Counter.add(1));
                return client.read(Counter.add(0)).thenCombine(write, (sum, written) -> sum);
            });
            assertThat(Counter.sum(read.join())).isEqualTo(2);
        }
    }

    @Test
    @Tag("long")
    void theFirstRequestsOfNewClientsNeedNoRetransmission() throws IOException {
        // Longer than the test may take.
        start(32, Patience.limits().with(Limit.CLIENT_RETRY, 600_000));
        List<BftClient> clients = new ArrayList<>();
        List<CompletableFuture<byte[]>> results = new ArrayList<>();
        for (int id = 0; id < 32; id++) {
            BftClient client = cluster.connect(id);
            clients.add(client);
            results.add(client.invoke(Counter.add(1)));
            results.add(client.invoke(Counter.add(1)));
        }
        assertThat(results.stream().map(result -> Counter.sum(result.join())).sorted())
                .hasSize(64)
                .doesNotHaveDuplicates()
                .endsWith(64L);
        clients.forEach(BftClient::close);
    }

    @Test
    @Tag("long")
    void clientsOfOneIdentityHaveSessionsOfTheirOwn() throws IOException {
        start(1, Patience.limits().with(Limit.CLIENT_RETRY, 600_000));
        try (BftClient first = cluster.connect(0);
                BftClient second = cluster.connect(0)) {
            for (int round = 0; round < 20; round++) {
                CompletableFuture<byte[]> one = first.invoke(Counter.add(1));
                CompletableFuture<byte[]> other = second.invoke(Counter.add(1));
                assertThat(Counter.sum(one.join()) + Counter.sum(other.join())).isEqualTo(4L * round + 3);
            }
        }
    }

    /** The client's clock was decades ahead when its first sessions began, and is right now. */
    @Test
    @Tag("long")
    void aClientWhoseClockWasSetBackIsServed() throws IOException {
        start(1, Patience.limits().with(Limit.SESSIONS_PER_CLIENT, 2));
        ClusterKeys keys = ClusterKeys.of(cluster);
        for (long session = 4_070_000_000_000_000L; session < 4_070_000_000_000_004L; session++) {
            RequestId id = new RequestId(new ClientId(0), session, 1);
            try (TestPeer earlier = TestPeer.member(keys, keys.port(0), keys.client(0), session)) {
                earlier.send(keys.clientSealer(0)
                        .seal(new Request(id, Bytes.wrap(Counter.add(1))))
                        .frame());
                earlier.receive();
            }
        }
        for (int start = 1; start <= 3; start++) {
            try (BftClient client = cluster.connect(0)) {
                assertThat(client.invoke(Counter.add(1)).join()).isEqualTo(Counter.add(4 + start));
            }
        }
    }

    @Test
    void aClientThatWasThereBeforeTheReplicasIsServedOnceTheyCome() throws IOException {
        cluster = TestCluster.of(Counter::new)
                .limit(Limit.CLIENT_RETRY, 600_000)
                .manualStart()
                .open();
        try (BftClient client = cluster.connect(0)) {
            CompletableFuture<byte[]> result = client.invoke(Counter.add(7));
            cluster.startAll();
            assertThat(Counter.sum(result.join())).isEqualTo(7);
        }
    }

    @Test
    void closeFailsWhatIsUnderWayAndWhatComesLater() throws IOException {
        ClusterKeys keys = ClusterKeys.of(4, 1);
        BftClient client = keys.connect(0);
        CompletableFuture<byte[]> underWay = client.invoke(new byte[0]);
        var inspections = client.inspect();
        client.close();
        assertFails(underWay::join, Reason.CLOSED);
        inspections.values().forEach(answer -> assertFails(answer::join, Reason.CLOSED));
        assertFails(() -> client.invoke(new byte[0]).join(), Reason.CLOSED);
        client.inspect().values().forEach(answer -> assertFails(answer::join, Reason.CLOSED));
    }

    @Test
    void closeSendsTheCallsOfItsActionsAndNoOthers() {
        start(1, Patience.limits());
        BftClient client = cluster.connect(0);
        client.invoke(Counter.add(1)).join();
        Runnable unregister = client.beforeClose(() -> {
            var _ = client.invoke(Counter.add(1000));
        });
        unregister.run();
        client.beforeClose(() -> {
            throw new IllegalStateException("a test says so");
        });
        client.beforeClose(() -> {
            client.close();
            CompletableFuture.runAsync(() -> {
                        var _ = client.invoke(Counter.add(100));
                    })
                    .join();
            var _ = client.invoke(Counter.add(10));
        });

        Thread.currentThread().interrupt();
        client.close();
        client.close();

        assertThat(Thread.interrupted()).isTrue();
        cluster.await(
                "the last call",
                () -> Counter.sum(cluster.client(0).invoke(Counter.add(0)).join()) == 11);
    }

    @Test
    void closeEndsThoughItsLastCallsGetNoAnswer() throws IOException {
        BftClient client = ClusterKeys.of(4, 1, Patience.limits().with(Limit.CLIENT_TIMEOUT, 600_000))
                .connect(0);
        CompletableFuture<CompletableFuture<byte[]>> last = new CompletableFuture<>();
        client.beforeClose(() -> last.complete(client.invoke(new byte[0])));

        client.close();

        assertFails(last.join()::join, Reason.CLOSED);
    }

    @Test
    void closeCancelsWatchesAtTheReplicas() throws IOException {
        ClusterKeys keys = ClusterKeys.of(4, 1, Patience.limits());
        try (SSLServerSocket socket = TestPeer.listen(keys.port(0), keys.replica(0))) {
            BftClient client = keys.connect(0);
            var _ = client.watch(KeyRange.key(Bytes.EMPTY), SequenceNumber.ZERO, Duration.ofHours(1));
            try (TestPeer replica = TestPeer.accept(socket)) {
                replica.greet(keys.config(), 0);
                awaitWatch(keys, replica, Watch.Kind.HOLD);

                client.close();

                awaitWatch(keys, replica, Watch.Kind.CANCEL);
            }
        }
    }

    @Test
    void closeMayBeCalledWhereAResultIsCompleted() throws Exception {
        start(1, Patience.limits());
        BftClient client = cluster.connect(0);
        client.invoke(Counter.add(1)).thenRun(client::close).get();
        assertFails(() -> client.invoke(Counter.add(1)).join(), Reason.CLOSED);
    }

    @Test
    void waitingForACallInACallbackThrows() throws Exception {
        cluster = TestCluster.of(Counter::new).replicas(1).manualStart().open();
        BftClient client = cluster.connect(0);
        CompletableFuture<byte[]> first = client.invoke(Counter.add(1));
        CompletableFuture<Long> blocking = first.thenApply(
                sum -> client.invoke(Counter.add(1)).thenApply(Counter::sum).join());
        CompletableFuture<byte[]> harmless = first.thenApply(sum -> first.join());
        CountDownLatch ended = new CountDownLatch(1);
        var _ = blocking.whenComplete((sum, failure) -> ended.countDown());
        cluster.startAll();
        ended.await(); // A thread that waits in get() may run the callbacks itself.

        assertThatThrownBy(blocking::get)
                .cause()
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("thenCompose");
        assertThat(Counter.sum(harmless.get())).isEqualTo(1);
        assertThat(Counter.sum(client.invoke(Counter.add(1)).get())).isEqualTo(3);
    }

    @Test
    void aCallThatIsCancelledBeforeItIsSentIsNotExecuted() throws Exception {
        cluster = TestCluster.of(Counter::new).replicas(1).manualStart().open();
        BftClient client = cluster.connect(0);
        CompletableFuture<byte[]> cancelled = client.invoke(Counter.add(100));
        CompletableFuture<byte[]> later = client.invoke(Counter.add(1));
        // Only the event loop ends an inspection, so by then both calls wait in the protocol.
        assertFails(() -> client.inspect().get(new ReplicaId(0)).join(), Reason.TIMEOUT);

        cancelled.cancel(false);
        client.invoke(Counter.add(1000)).cancel(false);
        cluster.startAll();

        assertThat(Counter.sum(later.get())).isEqualTo(1);
        assertThat(Counter.sum(client.invoke(Counter.add(1)).get())).isEqualTo(2);
    }

    @Test
    void inspectionOfAReplicaThatIsNotThereTimesOut() throws IOException {
        cluster = TestCluster.of(Counter::new).manualStart().open();
        cluster.start(2);
        try (BftClient client = cluster.connect(0)) {
            assertThat(Patience.inspect(client, 2).replica()).isEqualTo(new ReplicaId(2));
            assertFails(() -> client.inspect().get(new ReplicaId(0)).join(), Reason.TIMEOUT);
        }
    }

    @Test
    void invocationTimesOutWithoutAQuorum() throws IOException {
        ClusterKeys keys = ClusterKeys.of(
                4, 1, Patience.limits().with(Limit.CLIENT_RETRY, 50).with(Limit.CLIENT_TIMEOUT, 100));
        try (BftClient client = keys.connect(0)) {
            assertFails(() -> client.invoke(Counter.add(1)).join(), Reason.TIMEOUT);
        }
    }

    @Test
    void theOperationLimitHoldsToTheByte() throws IOException {
        start(1, Patience.limits().with(Limit.MAX_OPERATION_BYTES, 8));
        try (BftClient client = cluster.connect(0)) {
            assertThat(Counter.sum(client.invoke(Counter.add(3)).join())).isEqualTo(3);
            assertThatThrownBy(() -> client.invoke(new byte[9]))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("maxOperationBytes");
        }
    }

    @Test
    void aServiceThatThrowsIsReportedAsSuch() throws IOException {
        start(1, Patience.limits());
        try (BftClient client = cluster.connect(0)) {
            // Not the 8 bytes that the counter takes.
            assertFails(() -> client.invoke(new byte[1]).join(), Reason.SERVICE_FAILED);
            assertThat(Counter.sum(client.invoke(Counter.add(3)).join())).isEqualTo(3);
        }
    }

    @Test
    void tooManyWaitingInvocationsAreRefused() throws IOException {
        ClusterKeys keys = ClusterKeys.of(4, 1, Patience.limits().with(Limit.REQUESTS_PER_SESSION, 1));
        try (BftClient client = keys.connect(0)) {
            List<CompletableFuture<byte[]>> waiting = new ArrayList<>();
            for (int i = 0; i < 65; i++) {
                waiting.add(client.invoke(Counter.add(1)));
            }
            assertFails(() -> client.invoke(Counter.add(1)).join(), Reason.OVERLOADED);
            assertThat(waiting).noneMatch(CompletableFuture::isDone);
        }
    }

    /** A client without replicas whose queue is full. */
    private static BftClient overloadedClient() throws IOException {
        BftClient client = ClusterKeys.of(4, 1, Patience.limits().with(Limit.REQUESTS_PER_SESSION, 1))
                .connect(0);
        for (int i = 0; i < 65; i++) {
            var _ = client.invoke(Counter.add(1));
        }
        assertFails(() -> client.invoke(Counter.add(1)).join(), Reason.OVERLOADED);
        return client;
    }

    private static Throwable failureOf(CompletableFuture<?> future) {
        return future.handle((result, failure) -> failure).join();
    }

    @Test
    void anOverloadedClientRefusesAtOnceWithTheUsualExceptionsAndMakesFewNewOnes() throws IOException {
        BftClient client = overloadedClient();
        try (client) {
            Set<Throwable> wrappers = new HashSet<>();
            int atOnce = 0;
            for (int i = 0; i < 32; i++) {
                CompletableFuture<byte[]> call =
                        i % 2 == 0 ? client.invoke(Counter.add(1)) : client.read(Counter.add(0));
                atOnce += call.isDone() ? 1 : 0;
                assertFails(call::join, Reason.OVERLOADED);
                assertThat(failureOf(call)).isInstanceOf(InvocationException.class);
                for (CompletableFuture<?> stage : List.of(
                        call.thenApply(result -> 1),
                        call.thenCompose(result -> call),
                        call.thenAccept(result -> {}),
                        call.thenRun(() -> {}))) {
                    assertThat(failureOf(stage))
                            .isExactlyInstanceOf(CompletionException.class)
                            .cause()
                            .isSameAs(failureOf(call));
                    wrappers.add(failureOf(stage));
                }
            }
            assertThat(atOnce).isGreaterThanOrEqualTo(31);
            assertThat(wrappers)
                    .as("the shared one, and those of one call that the event loop refused")
                    .hasSize(5);
        }
        assertFails(() -> client.invoke(Counter.add(1)).join(), Reason.CLOSED);
    }

    @Test
    void aHandlerThatRepeatsItsRefusedCallDoesNotOverflowTheStack() throws IOException {
        try (BftClient client = overloadedClient()) {
            assertThat(stackDepthAfterRepeating(client, 500).join()).isLessThan(500);
        }
    }

    private static CompletableFuture<Integer> stackDepthAfterRepeating(BftClient client, int times) {
        return times == 0
                ? CompletableFuture.completedFuture(new Throwable().getStackTrace().length)
                : client.invoke(Counter.add(1))
                        .thenApply(result -> Integer.MAX_VALUE)
                        .exceptionallyCompose(failure -> stackDepthAfterRepeating(client, times - 1));
    }

    @Test
    void aCancelledCallLeavesItsPlaceToTheNextOneAtOnce() throws IOException {
        try (BftClient client = ClusterKeys.of(4, 1, Patience.limits().with(Limit.REQUESTS_PER_SESSION, 1))
                .connect(0)) {
            CompletableFuture<byte[]> last = null;
            for (int i = 0; i < 65; i++) {
                last = client.invoke(Counter.add(1));
            }
            for (int i = 0; i < 100; i++) {
                awaitRefusalByEventLoop(client);
                assertThat(last.cancel(false)).as("the call still waits").isTrue();
                last = client.invoke(Counter.add(1));
            }
        }
    }

    /** One of 32 refusals is left to the event loop, which has then taken all earlier calls. */
    private static void awaitRefusalByEventLoop(BftClient client) {
        for (int i = 0; i < 32; i++) {
            assertFails(() -> client.invoke(Counter.add(1)).join(), Reason.OVERLOADED);
        }
    }
}
