package dev.quorate.objects.tools;

import static dev.quorate.objects.tools.Scene.MINUTE;
import static dev.quorate.objects.tools.Scene.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.InvocationException;
import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.MapChanges;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** The replicas execute Ann's calls, but the answers are late or lost. */
class LateAnswersTest {
    private final Scene scene = Scene.quick(ToolboxRules.forNewCluster().openToAll());
    private final Deque<UnaryOperator<CompletableFuture<?>>> calls = new ArrayDeque<>();
    private final Deque<UnaryOperator<CompletableFuture<?>>> watches = new ArrayDeque<>();
    private final Toolbox ann = new Toolbox(unlucky(scene.client(0)), "ann", scene);

    private BftClient unlucky(BftClient client) {
        return (BftClient) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {BftClient.class}, (proxy, method, arguments) -> {
                    try {
                        Object result = method.invoke(client, arguments);
                        var fates = method.getName().equals("watch") ? watches : calls;
                        return result instanceof CompletableFuture<?> answer && !fates.isEmpty()
                                ? fates.remove().apply(answer)
                                : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private static UnaryOperator<CompletableFuture<?>> lost(Reason reason) {
        return answer -> CompletableFuture.failedFuture(new InvocationException(reason, reason.name()));
    }

    private UnaryOperator<CompletableFuture<?>> late(Duration delay) {
        return answer -> {
            CompletableFuture<Void> due = new CompletableFuture<>();
            scene.after(delay, () -> due.complete(null));
            return due.thenCompose(now -> answer);
        };
    }

    @Test
    void aRepeatedRejectionSparesTheNextItem() throws Exception {
        WorkQueue<String> jobs = ann.queue("jobs", String.class);
        jobs.put("too large");
        jobs.put("good");
        calls.add(lost(Reason.RESULT_TOO_LARGE));
        calls.add(answer ->
                late(Duration.ofMillis(100)).apply(lost(Reason.TIMEOUT).apply(answer)));

        WorkItem<String> item = jobs.take(MINUTE);
        scene.pass(SECOND);

        assertThat(item.value()).isEqualTo("good");
        assertThat(item.lease().isHeld()).isTrue();
        assertThat(item.done()).as("the replicas still have the lease").isTrue();
    }

    @Test
    void doneDoesNotDenyWhatItHasDone() throws Exception {
        ann.queue("jobs", String.class).put("job");
        WorkItem<String> item = ann.queue("jobs", String.class).take(MINUTE);
        calls.add(lost(Reason.NUMBER_TOO_OLD));

        assertThatThrownBy(item::done).hasMessage("NUMBER_TOO_OLD");
    }

    @Test
    void aSecondWaiterIsNotToldOfAValueThatWasRemovedBeforeItsCall() throws Exception {
        SharedMap<String> map = ann.map("settings", String.class);
        map.put("other", "");
        watches.addAll(List.of(answer -> answer, late(SECOND.multipliedBy(2))));
        var second = new FutureTask<>(() -> {
            map.put("colour", "red");
            map.remove("colour");
            return map.awaitChange("colour", 0, MINUTE);
        });
        scene.after(SECOND, second);

        map.awaitChange("colour", 0, MINUTE);

        assertThat(second.get()).isEmpty();
    }

    @Test
    void aKeptLeaseThatIsNotRenewedInTimeIsReported() throws Exception {
        Lease lease = ann.lock("leader").acquire(SECOND.multipliedBy(6)).keep();
        calls.add(late(SECOND.multipliedBy(5)));

        scene.pass(Duration.ofMillis(6500));
        assertThat(lease.isHeld()).isFalse();
        scene.pass(MINUTE);

        assertThat(scene.warnings()).as("held again: %s", lease.isHeld()).isNotEmpty();
    }

    @Test
    void aGapAfterAKnownChangeMakesEveryWaiterRead() throws Exception {
        SharedMap<String> map = ann.map("settings", String.class);
        map.put("other", "");
        long red = 2;
        // The watch begins before the version that both threads have seen.
        watches.add(begun -> {
            map.put("colour", "red");
            calls.add(late(SECOND.multipliedBy(3)));
            return begun;
        });
        watches.add(answer -> answer);
        watches.add(
                answer -> answer.thenApply(told -> new MapChanges(List.of(), ((MapChanges) told).position(), true)));
        var quick = new FutureTask<>(() -> map.awaitChange("colour", red, MINUTE));
        scene.after(SECOND, quick);
        scene.after(SECOND.multipliedBy(2), () -> map.put("colour", "blue"));

        var slow = map.awaitChange("colour", red, MINUTE);

        assertThat(quick.get().orElseThrow().value()).as("the quick thread").isEqualTo("blue");
        assertThat(slow.orElseThrow().value()).as("after %s", scene.elapsed()).isEqualTo("blue");
    }
}
