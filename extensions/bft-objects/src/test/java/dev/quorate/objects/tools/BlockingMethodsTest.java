package dev.quorate.objects.tools;

import static dev.quorate.objects.tools.Scene.MINUTE;
import static dev.quorate.objects.tools.Scene.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quorate.core.BftClient;
import dev.quorate.core.InvocationException;
import dev.quorate.core.InvocationException.Fate;
import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.KeyRange;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.Span;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A blocking method that throws has done nothing, or says that it may have, and it ends in time. */
class BlockingMethodsTest {
    private static final ToolboxRules RULES = ToolboxRules.forNewCluster().openToAll();

    private final Scene scene = Scene.quick(RULES);
    private final SharedMap<String> map = new Toolbox(scene.client(0), "ann", scene).map("paths", String.class);

    @AfterEach
    void clearFlag() {
        Thread.interrupted();
    }

    @Test
    void inACallbackNothingIsSent() throws Exception {
        try (TestCluster cluster =
                TestCluster.of(() -> Toolbox.service(RULES)).replicas(1).open()) {
            BftClient client = cluster.client(0);
            Toolbox tools = Toolbox.of(client, "ann");
            WorkQueue<String> jobs = tools.queue("jobs", String.class);
            jobs.put("first");
            WorkItem<String> item = jobs.take(MINUTE);
            List<ThrowingCallable> methods = List.of(
                    () -> tools.counters().add("paid", 1),
                    () -> tools.map("paths", String.class).put("key", "value"),
                    () -> tools.lock("bill").acquire(MINUTE),
                    () -> jobs.put("second"),
                    item::done);

            List<Throwable> thrown = inCallback(client, methods);

            assertThat(thrown)
                    .hasSameSizeAs(methods)
                    .allSatisfy(each -> assertThat(each)
                            .isInstanceOf(IllegalStateException.class)
                            .hasMessageContaining("not sent"));
            assertThat(tools.counters().get("paid")).isZero();
            assertThat(tools.map("paths", String.class).get("key")).isEmpty();
            assertThat(tools.lock("bill").holders()).isEmpty();
            assertThat(jobs.size()).isZero();
            assertThat(item.lease().isHeld()).isTrue();
            assertThat(item.done()).isTrue();
        }
    }

    /** Repeats a call until its callback is attached before it ends, and so runs on the client's thread. */
    private static List<Throwable> inCallback(BftClient client, List<ThrowingCallable> methods) {
        Thread tester = Thread.currentThread();
        List<Throwable> thrown = List.of();
        while (thrown.isEmpty()) {
            CompletableFuture<List<Throwable>> done = new CompletableFuture<>();
            var _ = client.watch(KeyRange.withPrefix(Bytes.EMPTY))
                    .handle((_, _) -> done.complete(
                            Thread.currentThread().equals(tester)
                                    ? List.of()
                                    : methods.stream()
                                            .map(method -> catchThrowable(method))
                                            .toList()));
            thrown = done.join();
        }
        return thrown;
    }

    private void assertUpdateEnds(Reason reason, Runnable meanwhile) {
        assertThatThrownBy(() -> map.update("hot", _ -> {
                    map.put("hot", "theirs");
                    meanwhile.run();
                    return "mine";
                }))
                .isInstanceOfSatisfying(InvocationException.class, e -> {
                    assertThat(e.reason()).isEqualTo(reason);
                    assertThat(e.fate()).isEqualTo(Fate.NO_EFFECT);
                });
        assertThat(map.get("hot").orElseThrow().value()).isEqualTo("theirs");
    }

    @Test
    void anUpdateOfAHotKeyHasOneDeadline() {
        long began = scene.now();

        assertUpdateEnds(Reason.TIMEOUT, () -> scene.pass(SECOND));

        assertThat(scene.now() - began).isBetween(10 * SECOND.toNanos(), 11 * SECOND.toNanos());
    }

    @Test
    void anUpdateObeysAnInterrupt() {
        assertUpdateEnds(Reason.CLOSED, Thread.currentThread()::interrupt);
    }

    @Test
    void aClearThatEndsHalfwayAdmitsItsEffect() {
        for (int key = 0; key <= Arguments.MAX_PAGE; key++) {
            map.put("key " + key, "");
        }
        Thread.currentThread().interrupt();

        assertThatThrownBy(map.ownership()::clear)
                .isInstanceOfSatisfying(
                        InvocationException.class, e -> assertThat(e.fate()).isEqualTo(Fate.UNKNOWN));
        assertThat(map.keys(10)).hasSize(1);
    }

    @Test
    void aWatchSeesALongKeyOrRefusesItsBounds() throws InterruptedException {
        String prefix = "p".repeat(956);
        MapWatch<String> watch = map.watch(Span.startingWith(prefix));

        map.put(prefix + "\u20ac".repeat(300), "value");

        assertThat(watch.next(SECOND).changes()).hasSize(1);
        assertThatIllegalArgumentException().isThrownBy(() -> map.watch(Span.startingWith(prefix + "p")));
    }
}
