package dev.quorate.objects.tools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.objects.LocalClient;
import dev.quorate.objects.tools.host.Waiter;
import dev.quorate.testing.Patience;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** However many threads of a client wait, it has one place, so that its crash costs the others one offer. */
class OnePlaceTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final LocalClient cluster =
            LocalClient.of(Toolbox.service(ToolboxRules.forNewCluster().openToAll()));
    private final Toolbox host = Toolbox.of(cluster.as(1), "host");
    private final Toolbox tools = Toolbox.of(cluster, "ann");
    private final List<Thread> threads = new ArrayList<>();
    private final List<String> served = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        threads.forEach(Thread::interrupt);
    }

    /** Returns when the new thread waits. */
    private <T> Future<T> waitIn(Callable<T> wait) {
        FutureTask<T> task = new FutureTask<>(wait);
        Thread thread = new Thread(task);
        threads.add(thread);
        thread.start();
        Patience.eventually().until(() -> thread.getState() == Thread.State.TIMED_WAITING);
        return task;
    }

    private Future<Boolean> enter(Toolbox with, String name) {
        return waitIn(() -> {
            try (Lease lease = with.lock("bill").acquire(HOUR)) {
                return lease.isHeld() && served.add(name);
            }
        });
    }

    @Test
    void threadsWithToolboxesOfTheirOwnShareAPlaceAndKeepTheirOrder() throws Exception {
        Lease held = host.lock("bill").acquire(HOUR);
        List<String> names = List.of("a", "b", "c", "d");
        List<Future<Boolean>> waiting = names.stream()
                .map(name -> enter(Toolbox.of(cluster, name), name))
                .toList();

        assertThat(tools.usage().leases()).isEqualTo(1);

        held.close();
        for (Future<Boolean> each : waiting) {
            assertThat(each.get()).isTrue();
        }
        assertThat(served).isEqualTo(names);
    }

    @Test
    void theNextThreadKeepsThePlaceWhenTheFirstIsInterrupted() throws Exception {
        Lease held = host.lock("bill").acquire(HOUR);
        Future<Boolean> first = enter(tools, "a");
        Future<Boolean> second = enter(tools, "b");
        Future<Boolean> other = enter(Toolbox.of(cluster.as(2), "bob"), "bob");

        threads.get(0).interrupt();
        assertThatThrownBy(first::get).hasCauseInstanceOf(InterruptedException.class);
        held.close();

        assertThat(second.get() && other.get()).isTrue();
        assertThat(served).containsExactly("b", "bob");
    }

    @Test
    void aMistakeIsReportedWithoutWaitingForEarlierThreads() throws Exception {
        host.lock("bill").acquire(HOUR);
        var _ = enter(tools, "a");

        assertThatThrownBy(() -> tools.semaphore("bill", 2).acquire(HOUR)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void threadsTakeSpareItemsWithoutWaitingForEachOther() throws Exception {
        Map<Thread, CompletableFuture<byte[]>> stalled = new ConcurrentHashMap<>();
        CompletableFuture<Void> filled = new CompletableFuture<>();
        BftClient slow = (BftClient) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {BftClient.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("invoke") && stalled.containsKey(Thread.currentThread())) {
                        return stalled.get(Thread.currentThread());
                    }
                    try {
                        Object result = method.invoke(cluster, arguments);
                        return result instanceof CompletableFuture<?> watch && arguments.length == 3
                                ? filled.thenCompose(all -> watch)
                                : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
        WorkQueue<String> jobs = Toolbox.of(slow, "ann").queue("jobs", String.class);
        var first = waitIn(() -> jobs.take(HOUR));
        var _ = waitIn(() -> jobs.take(HOUR));
        var third = waitIn(() -> jobs.take(HOUR));
        stalled.put(threads.get(1), new CompletableFuture<>());

        List.of("a", "b", "c").forEach(host.queue("jobs", String.class)::put);
        filled.complete(null);

        assertThat(first.get().value()).isEqualTo("a");
        assertThat(third.get().value()).isEqualTo("b");
    }

    /** Waits for an hour, which passes with {@code anHourLater}. Unless served, the thread notices that at {@code alarm}. */
    private Future<Optional<Lease>> waitAnHour(CompletableFuture<Void> anHourLater, CompletableFuture<Void> alarm) {
        Waiter hasty = new Waiter() {
            @Override
            public long now() {
                return anHourLater.isDone() ? HOUR.toNanos() : 0;
            }

            @Override
            public boolean await(CompletableFuture<?> future, long deadline) throws InterruptedException {
                Waiter.SYSTEM.await(CompletableFuture.anyOf(future, alarm), Waiter.NEVER);
                return future.isDone();
            }

            @Override
            public void later(long nanos, Runnable action) {
                Waiter.SYSTEM.later(nanos, action);
            }
        };
        return waitIn(() -> Toolbox.of(cluster, "ann", hasty).lock("bill").tryAcquire(HOUR, HOUR));
    }

    @Test
    void threadsWhoseWaitsEndLeaveTheirPlaceToTheNext() throws Exception {
        CompletableFuture<Void> anHourLater = new CompletableFuture<>();
        Lease held = host.lock("bill").acquire(HOUR);
        Future<Optional<Lease>> first = waitAnHour(anHourLater, anHourLater);
        Future<Optional<Lease>> second = waitAnHour(anHourLater, new CompletableFuture<>());
        Future<Boolean> third = enter(tools, "ann");
        Future<Boolean> other = enter(Toolbox.of(cluster.as(2), "bob"), "bob");

        anHourLater.complete(null);
        assertThat(first.get()).isEmpty();
        assertThat(second.get()).isEmpty();
        held.close();

        assertThat(third.get() && other.get()).isTrue();
        assertThat(served).containsExactly("ann", "bob");
    }
}
