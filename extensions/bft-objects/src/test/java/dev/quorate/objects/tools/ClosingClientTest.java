package dev.quorate.objects.tools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.InvocationException;
import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.Limit;
import dev.quorate.core.runtime.ClientView;
import dev.quorate.junit.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A client that closes gives back its tickets, except for the leases that the application holds. */
class ClosingClientTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @RegisterExtension
    final TestCluster cluster = TestCluster.of(
                    () -> Toolbox.service(ToolboxRules.forExistingCluster().openToAll()))
            .replicas(1)
            .clients(2)
            .build();

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private volatile UnaryOperator<CompletableFuture<byte[]>> answers = answer -> answer;
    private volatile boolean isCutOff;
    private BftClient client;
    private Toolbox tools;

    @BeforeEach
    void connect() {
        client = cluster.connect(0);
        BftClient wrapped = new ClientView(client) {
            @Override
            public CompletableFuture<byte[]> invoke(byte[] operation) {
                return isCutOff
                        ? CompletableFuture.failedFuture(new InvocationException(Reason.TIMEOUT, "no answer"))
                        : answers.apply(client.invoke(operation));
            }
        };
        tools = Toolbox.of(wrapped, "ann");
        tools.usage();
    }

    @AfterEach
    void stop() {
        threads.shutdownNow();
    }

    private void awaitTickets(int count) {
        Toolbox observer = Toolbox.of(cluster.client(0), "observer");
        cluster.await(count + " tickets", () -> observer.usage().leases() == count);
    }

    @Test
    void threadsThatStillWaitFailAndLoseTheirPlaces() throws Exception {
        Toolbox.of(cluster.client(1), "bob").lock("bill").acquire(HOUR);
        List<Callable<?>> waits = List.of(
                () -> tools.lock("bill").acquire(HOUR),
                () -> tools.lock("bill").acquire(HOUR),
                () -> Toolbox.of(client, "other").queue("jobs", String.class).take(HOUR),
                () -> tools.meet("start", 3, HOUR),
                () -> tools.meet("start", 3, HOUR));
        List<Future<?>> waiting = waits.stream().<Future<?>>map(threads::submit).toList();
        awaitTickets(4);

        client.close();

        for (Future<?> each : waiting) {
            assertThatThrownBy(each::get).cause().hasFieldOrPropertyWithValue("reason", Reason.CLOSED);
        }
        awaitTickets(0);
    }

    @Test
    void soDoThoseOfAnIdleSessionThatWasEvicted() throws Exception {
        Toolbox bob = Toolbox.of(cluster.client(1), "bob");
        bob.lock("bill").acquire(HOUR);
        Future<Lease> waiting = threads.submit(() -> tools.lock("bill").acquire(HOUR));
        cluster.await("a place", () -> Toolbox.of(client, "ann").usage().leases() == 1);
        for (int i = 0; i < cluster.config().limits().get(Limit.SESSIONS_PER_CLIENT); i++) {
            Toolbox.of(cluster.connect(0), "other").usage();
        }

        client.close();

        assertThatThrownBy(waiting::get).cause().hasFieldOrPropertyWithValue("reason", Reason.CLOSED);
        awaitTickets(0);
    }

    @Test
    void aLeaseWhoseAnswerIsLateIsReleasedAndNeverUsed() {
        CompletableFuture<Void> arrival = new CompletableFuture<>();
        CompletableFuture<byte[]> granted = new CompletableFuture<>();
        answers = answer ->
                answer.thenApply(granted::complete).thenCompose(any -> arrival).thenCompose(any -> granted);
        Future<Lease> acquiring = threads.submit(() -> tools.lock("bill").acquire(HOUR));
        granted.join();
        answers = answer -> answer;

        client.close();
        arrival.complete(null);

        assertThatThrownBy(acquiring::get).cause().hasFieldOrPropertyWithValue("reason", Reason.CLOSED);
        awaitTickets(0);
    }

    @Test
    void aPendingReleaseGetsALastAttemptAndAHeldLeaseStays() throws Exception {
        Lease held = tools.lock("held").acquire(HOUR);
        tools.queue("jobs", String.class).put("job");
        client.beforeClose(() -> isCutOff = false);
        WorkItem<String> job = tools.queue("jobs", String.class).take(HOUR);
        isCutOff = true;
        assertThatThrownBy(job::done).hasFieldOrPropertyWithValue("reason", Reason.TIMEOUT);

        client.close();

        awaitTickets(1);
        Toolbox bob = Toolbox.of(cluster.client(1), "bob");
        assertThat(bob.queue("jobs", String.class).size()).isZero();
        assertThat(bob.lock("held").holders()).containsExactly("ann");
        assertThat(held.isHeld()).isTrue();
    }

    @Test
    void aCloseActionMayCloseALease() throws Exception {
        client.beforeClose(tools.lock("bill").acquire(HOUR)::close);

        threads.submit(client::close).get();

        awaitTickets(0);
    }

    @Test
    void aCallbackMayCloseALeaseAndThenTheClient() throws Exception {
        Lease lease = tools.lock("bill").acquire(HOUR);
        Thread test = Thread.currentThread();

        CompletableFuture<Boolean> hasClosed;
        do { // A callback that is added too late runs on this thread.
            hasClosed = client.invoke(new byte[0]).handle((result, failure) -> {
                if (Thread.currentThread().equals(test)) {
                    return false;
                }
                lease.close();
                client.close();
                return true;
            });
        } while (!hasClosed.get());

        awaitTickets(0);
    }
}
