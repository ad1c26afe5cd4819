package dev.quorate.transport.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.InvocationException;
import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.ReplicaId;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.Counter;
import dev.quorate.testing.Patience;
import io.netty.channel.EventLoop;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** The test ticks the watchdog, so that no timeout has to pass. */
@Isolated("it breaks the threads that all clients share")
class WatchdogTest {
    @AutoClose
    private final TestCluster cluster = TestCluster.of(Counter::new).replicas(1).open();

    @AutoClose("release")
    private final ClientThreads threads = ClientThreads.acquire(Optional.empty());

    private final BftClient client = cluster.connect(0);
    private final CompletableFuture<Void> gate = new CompletableFuture<>();

    @AfterEach
    void openGate() {
        gate.complete(null);
    }

    /** There are at most two loops. */
    private void blockLoops() throws InterruptedException {
        for (EventLoop loop : new HashSet<>(List.of(threads.next(), threads.next()))) {
            CountDownLatch entered = new CountDownLatch(1);
            loop.execute(() -> waitAtGate(entered));
            entered.await();
        }
    }

    private void waitAtGate(CountDownLatch entered) {
        entered.countDown();
        gate.join();
    }

    private InvocationException failureOf(CompletableFuture<?> call) {
        Patience.eventually().until(() -> {
            for (int i = 0; i < 100 && !call.isDone(); i++) {
                threads.watchdog().tick();
            }
            return call.isDone();
        });
        return (InvocationException) call.handle((result, failure) -> failure).join();
    }

    private static long add(BftClient client) {
        return Counter.sum(client.invoke(Counter.add(1)).join());
    }

    @Test
    void whileALoopIsBlockedCallsTimeOutAndNewClientsWork() throws InterruptedException {
        assertThat(add(client)).isEqualTo(1);
        blockLoops();
        CompletableFuture<?> withBlockingHandler = client.invoke(Counter.add(10));
        var _ = withBlockingHandler.whenComplete((result, failure) -> gate.join());
        assertThat(failureOf(withBlockingHandler).reason()).isEqualTo(Reason.TIMEOUT);
        assertThat(failureOf(client.invoke(Counter.add(10)))).hasStackTraceContaining("waitAtGate");
        assertThat(add(cluster.connect(1))).isEqualTo(2);

        gate.complete(null);
        Patience.eventually().until(threads.watchdog()::areLoopsSound);
        assertThat(add(client)).as("the failed calls were never sent").isEqualTo(3);
    }

    @Test
    void afterAnErrorTheClientIsClosedAndNewClientsWork() {
        assertThat(add(client)).isEqualTo(1);
        cluster.isolate(0);
        CompletableFuture<?> open = client.invoke(Counter.add(0));
        var _ = threads.next().schedule(WatchdogTest::runOutOfMemory, 1, TimeUnit.NANOSECONDS);
        assertThat(failureOf(open).reason()).isEqualTo(Reason.CLOSED);
        assertThat(failureOf(client.inspect().get(new ReplicaId(0)))).hasCauseInstanceOf(OutOfMemoryError.class);
        cluster.reconnect(0);
        assertThat(add(cluster.connect(1))).isEqualTo(2);
    }

    private static void runOutOfMemory() {
        throw new OutOfMemoryError("a test says so");
    }

    @Test
    @Tag("long")
    void closingEndsTheCallsThoughTheLoopIsBlocked() throws InterruptedException {
        blockLoops();
        CompletableFuture<?> open = client.invoke(Counter.add(1));
        client.close();
        assertThat(open).isCompletedExceptionally();
    }

    @Test
    void callsWhoseCallbacksBlockDoNotHoldUpTheOthers() throws InterruptedException {
        blockLoops();
        for (int i = 0; i < 20; i++) {
            CompletableFuture<?> call = client.invoke(Counter.add(1));
            var _ = call.whenComplete((result, failure) -> gate.join());
            assertThat(failureOf(call).reason()).isEqualTo(Reason.TIMEOUT);
        }
    }
}
