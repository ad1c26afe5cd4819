package dev.quorate.objects.tools;

import static dev.quorate.objects.tools.Scene.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quorate.core.BftClient;
import dev.quorate.core.InvocationException;
import dev.quorate.core.InvocationException.Reason;
import dev.quorate.objects.ObjectClient;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Blocking calls that cannot throw {@link InterruptedException}, and the exceptions that they throw. */
class InterruptedCallsTest {
    private final Scene scene = Scene.quick(ToolboxRules.forNewCluster().openToAll());
    private final List<CompletableFuture<byte[]>> held = new ArrayList<>();
    private boolean isHolding;
    private Runnable duringGrace = () -> {};

    private final BftClient client = (BftClient) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {BftClient.class}, (proxy, method, arguments) -> {
                if (isHolding && List.of("invoke", "read").contains(method.getName())) {
                    held.add(new Late<>());
                    return held.get(held.size() - 1);
                }
                try {
                    return method.invoke(scene.client(0), arguments);
                } catch (InvocationTargetException e) {
                    throw e.getCause();
                }
            });
    private final Toolbox tools = new Toolbox(client, "ann", scene);

    interface Shop {
        void pay();
    }

    /** A future for which the grace period passes at once. */
    private final class Late<T> extends CompletableFuture<T> {
        @Override
        public <U> CompletableFuture<U> newIncompleteFuture() {
            return new Late<>();
        }

        @Override
        public T join() {
            assertThat(isDone()).as("the wait can be interrupted").isTrue();
            return super.join();
        }

        @Override
        public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
            duringGrace.run();
            return super.get(0, unit);
        }
    }

    @AfterEach
    void clearFlag() {
        Thread.interrupted();
    }

    private void interruptInOutage() {
        isHolding = true;
        Thread.currentThread().interrupt();
    }

    private static void assertGivesUp(ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOf(InvocationException.class)
                .hasFieldOrPropertyWithValue("reason", Reason.CLOSED)
                .hasMessageContaining("outcome is unknown")
                .hasCauseInstanceOf(InterruptedException.class);
        assertThat(Thread.currentThread().isInterrupted()).isTrue();
    }

    @Test
    void aCallWithoutAnAnswerIsCancelled() {
        interruptInOutage();

        assertGivesUp(ObjectClient.of(Shop.class, client)::pay);
        assertGivesUp(() -> tools.map("prices", String.class).put("tea", "1"));
        assertGivesUp(() -> tools.queue("jobs", String.class).put("job"));
        assertGivesUp(() -> tools.counters().add("invoices", 1));
        assertGivesUp(() -> tools.counters().get("invoices"));

        assertThat(held).hasSize(5).allMatch(CompletableFuture::isCancelled);
    }

    @Test
    void aRepeatedCallIsCancelledToo() {
        duringGrace = () -> held.get(0).completeExceptionally(new InvocationException(Reason.SESSION_EVICTED, "gone"));
        interruptInOutage();

        assertGivesUp(tools::usage);

        assertThat(held.get(1)).isCancelled();
    }

    @Test
    void anAnswerWithinTheGracePeriodCounts() {
        duringGrace = () -> held.get(0).completeExceptionally(InvocationException.refused(new byte[] {-1}));
        interruptInOutage();

        assertThatThrownBy(ObjectClient.of(Shop.class, client)::pay)
                .isInstanceOfSatisfying(
                        InvocationException.class, e -> assertThat(e.refusal()).containsExactly(-1));
        assertThat(Thread.currentThread().isInterrupted()).isTrue();
    }

    @Test
    void aTimeoutWithinTheGracePeriodEndsARetryLoop() {
        duringGrace = () -> held.get(0).completeExceptionally(new InvocationException(Reason.TIMEOUT, "no answer"));
        interruptInOutage();

        assertGivesUp(ObjectClient.of(Shop.class, client)::pay);
    }

    @Test
    void aReleaseIsStillSentAndRetried() throws Exception {
        Lease lease = tools.lock("bill").acquire(MINUTE);
        interruptInOutage();

        lease.close();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(scene.warnings()).singleElement().asString().contains("not released yet");
        isHolding = false;
        held.get(0).completeExceptionally(new InvocationException(Reason.TIMEOUT, "no answer"));
        scene.pass(Feed.RETRY);
        assertThat(tools.lock("bill").holders()).isEmpty();
    }

    @Test
    void callersThatShareAFailureEachSeeTheirOwnStack() {
        InvocationException shared = new InvocationException(Reason.CLOSED, "closed");
        BftClient closed = (BftClient) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {BftClient.class},
                (proxy, method, arguments) -> CompletableFuture.failedFuture(shared));

        Throwable first = catchThrowable(ObjectClient.of(Shop.class, closed)::pay);
        Throwable second =
                catchThrowable(() -> ObjectClient.of(ToolboxCalls.class, closed).usage());

        assertThat(first).hasMessage("closed").hasStackTraceContaining(".pay(");
        assertThat(second).hasMessage("closed").hasStackTraceContaining(".usage(");
    }
}
