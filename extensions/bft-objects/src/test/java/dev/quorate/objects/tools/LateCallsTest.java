package dev.quorate.objects.tools;

import static dev.quorate.objects.tools.Scene.MARGIN;
import static dev.quorate.objects.tools.Scene.MINUTE;
import static dev.quorate.objects.tools.Scene.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.InvocationException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A call that has timed out may have been executed, and a faulty primary may have it executed much later. */
class LateCallsTest {
    private final Scene scene = Scene.quick(ToolboxRules.forNewCluster().openToAll());
    private final Toolbox bob = scene.tools(1, "bob");
    private byte[] withheld;

    /** A toolbox whose first call goes to {@code network}, and then times out. */
    private Toolbox withOneTimeout(Consumer<byte[]> network) {
        bob.usage();
        BftClient client = scene.client(0);
        AtomicBoolean isFirst = new AtomicBoolean(true);
        Object unlucky = Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {BftClient.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("cluster")) {
                        throw new UnsupportedOperationException();
                    } else if (method.getName().equals("invoke") && isFirst.getAndSet(false)) {
                        network.accept((byte[]) arguments[0]);
                        return CompletableFuture.failedFuture(
                                new InvocationException(InvocationException.Reason.TIMEOUT, "no answer"));
                    }
                    return method.invoke(client, arguments);
                });
        return new Toolbox((BftClient) unlucky, "ann", scene);
    }

    @Test
    void aLateRequestLosesNoItem() throws Exception {
        WorkQueue<String> jobs = bob.queue("jobs", String.class);
        jobs.put("first");
        jobs.put("second");
        WorkItem<String> slow = withOneTimeout(call -> withheld = call)
                .queue("jobs", String.class)
                .take(MINUTE);
        scene.pass(MINUTE.plus(MARGIN));
        assertThat(jobs.take(MINUTE).done()).isTrue();

        scene.client(0).invoke(withheld).join();

        assertThat(slow.done()).isFalse();
        assertThat(jobs.poll(MINUTE, Duration.ofHours(1)).map(WorkItem::value)).contains("second");
    }

    @Test
    void aLateRequestRevivesNoLease() throws Exception {
        Lease paused = withOneTimeout(call -> withheld = call).lock("leader").acquire(MINUTE);
        bob.lock("leader").acquire(MINUTE).close();

        scene.client(0).invoke(withheld).join();

        assertThat(paused.renew()).isFalse();
        assertThat(paused.isHeld()).isFalse();
    }

    @Test
    void aPartyThatMissesTheOpeningOfABarrierIsNotCountedAgain() throws Exception {
        Scene.ask(scene.raw(2), Scene.use(ObjectId.Kind.BARRIER, "start", 2), 1);
        Toolbox ann = withOneTimeout(call -> {
            scene.client(0).invoke(call).join();
            scene.pass(SECOND.multipliedBy(30));
        });

        assertThat(ann.meet("start", 2, MINUTE)).isTrue();
    }
}
