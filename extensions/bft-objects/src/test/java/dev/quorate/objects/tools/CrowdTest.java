package dev.quorate.objects.tools;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.objects.LocalClient;
import dev.quorate.testing.FirstCasesInGate;
import dev.quorate.testing.Patience;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Many threads of one client wait for the same thing, each with a toolbox of its own. */
class CrowdTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final LocalClient cluster =
            LocalClient.of(Toolbox.service(ToolboxRules.forNewCluster().openToAll()));
    private final Toolbox host = Toolbox.of(cluster.as(1), "host");
    private final AtomicInteger calls = new AtomicInteger();
    private final List<Future<?>> watches = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    private final BftClient counting = (BftClient) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {BftClient.class}, (proxy, method, arguments) -> {
                try {
                    Object result = method.invoke(cluster, arguments);
                    if (method.getName().equals("watch")) {
                        watches.add((Future<?>) result);
                    } else if (result instanceof Future) {
                        calls.incrementAndGet();
                    }
                    return result;
                } catch (InvocationTargetException e) {
                    throw e.getCause();
                }
            });

    private interface Wait {
        boolean in(Toolbox tools) throws InterruptedException;
    }

    @AfterEach
    void stop() {
        threads.shutdownNow();
    }

    private long openWatches() {
        return watches.stream().filter(watch -> !watch.isDone()).count();
    }

    private void assertShareWatches(int count, Wait wait, Callable<?> wake) throws Exception {
        host.usage(); // Otherwise each thread may repeat the calls of a Toolbox's first use.
        List<Future<Boolean>> waiting = Stream.generate(
                        () -> threads.submit(() -> wait.in(Toolbox.of(counting, "thread"))))
                .limit(count)
                .toList();
        Patience.eventually().until(() -> calls.get() >= count && openWatches() > 0 && openWatches() < 10);
        assertThat(waiting).noneMatch(Future::isDone);

        wake.call();

        for (Future<Boolean> each : waiting) {
            assertThat(each.get()).isTrue();
        }
        assertThat(calls.get()).isLessThanOrEqualTo(5 * count);
        assertThat(openWatches()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 1000})
    @FirstCasesInGate
    void forALock(int count) throws Exception {
        Lease held = host.lock("bill").acquire(HOUR);
        assertShareWatches(
                count,
                tools -> {
                    try (Lease lease = tools.lock("bill").acquire(HOUR)) {
                        return lease.isHeld();
                    }
                },
                Executors.callable(held::close));
    }

    @Test
    void atABarrier() throws Exception {
        assertShareWatches(20, tools -> tools.meet("start", 21, HOUR), () -> host.meet("start", 21, HOUR));
    }

    @Test
    void forHolders() throws Exception {
        assertShareWatches(
                20,
                tools -> tools.group("workers")
                        .await(members -> !members.isEmpty(), HOUR)
                        .isPresent(),
                () -> host.group("workers").acquire(HOUR));
    }

    @Test
    void forAChange() throws Exception {
        assertShareWatches(
                20,
                tools -> tools.map("settings", String.class)
                        .awaitChange("colour", 0, HOUR)
                        .isPresent(),
                () -> host.map("settings", String.class).put("colour", "red"));
    }
}
