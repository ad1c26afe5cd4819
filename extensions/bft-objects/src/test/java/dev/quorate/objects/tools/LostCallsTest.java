package dev.quorate.objects.tools;

import static dev.quorate.objects.tools.Scene.MINUTE;
import static dev.quorate.objects.tools.Scene.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.InvocationException;
import dev.quorate.core.InvocationException.Reason;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Ann's releases and renewals do not reach the replicas for a while. */
class LostCallsTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final Scene scene = Scene.quick(ToolboxRules.forNewCluster().openToAll());
    private final Toolbox bob = scene.tools(1, "bob");
    private final Toolbox ann = new Toolbox(unlucky(scene.client(0)), "ann", scene);
    private Reason reason;
    private Reason reasonOfRetries;
    private int failuresLeft;
    private int failures;

    private BftClient unlucky(BftClient client) {
        return (BftClient) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {BftClient.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("cluster")) {
                        throw new UnsupportedOperationException();
                    } else if (!List.of("invoke", "read").contains(method.getName()) || failuresLeft == 0) {
                        return method.invoke(client, arguments);
                    }
                    failuresLeft--;
                    failures++;
                    Reason why = failures > 1 && reasonOfRetries != null ? reasonOfRetries : reason;
                    return CompletableFuture.failedFuture(new InvocationException(why, why.name()));
                });
    }

    private void fail(Reason why, int calls) {
        reason = why;
        failuresLeft = calls;
    }

    private void outage(Reason why, Duration length) {
        fail(why, Integer.MAX_VALUE);
        scene.after(length, () -> failuresLeft = 0);
    }

    @Test
    void afterAnEvictionTheLockIsFreeWhenCloseReturns() throws Exception {
        Lease lease = ann.lock("bill").acquire(HOUR);
        fail(Reason.SESSION_EVICTED, 2);

        lease.close();

        assertThat(bob.lock("bill").holders()).isEmpty();
        assertThat(scene.warnings()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"TIMEOUT", "OVERLOADED", "SESSION_EVICTED"})
    void aReleaseIsRepeatedUntilItArrives(Reason why) throws Exception {
        Lease lease = ann.lock("bill\nINFO").acquire(HOUR);
        outage(why, MINUTE);

        lease.close();

        assertThat(bob.lock("bill\nINFO").tryAcquire(HOUR, MINUTE.plus(SECOND))).isPresent();
        assertThat(scene.warnings())
                .singleElement()
                .asString()
                .contains("will be retried")
                .doesNotContain("\n");
    }

    @Test
    void aReadOutlastsAnEviction() {
        bob.counters().add("bills", 2);
        fail(Reason.SESSION_EVICTED, 1);

        assertThat(ann.counters().get("bills")).isEqualTo(2);
    }

    @Test
    void anUnsentRetryDoesNotDenyTheFirstAttempt() {
        fail(Reason.SESSION_EVICTED, 2);
        reasonOfRetries = Reason.OVERLOADED;

        assertThatExceptionOfType(InvocationException.class)
                .isThrownBy(() -> ann.counters().get("bills"))
                .extracting(InvocationException::reason, InvocationException::fate)
                .containsExactly(Reason.OVERLOADED, InvocationException.Fate.UNKNOWN);
    }

    @Test
    void aReleaseThatCannotArriveIsReported() throws Exception {
        Lease lease = ann.lock("bill").acquire(HOUR);
        outage(Reason.CLOSED, HOUR);

        lease.close();
        scene.pass(MINUTE);

        assertThat(failures).isEqualTo(1);
        assertThat(scene.warnings()).singleElement().asString().contains("Cannot release", "bill");
    }

    @Test
    void manyReleasesAreRepeatedAFewAtATime() throws Exception {
        List<Lease> leases = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            leases.add(ann.group("workers").acquire(HOUR));
        }
        outage(Reason.OVERLOADED, Duration.ofMillis(1200));

        leases.forEach(Lease::close);
        scene.pass(Duration.ofMillis(1500));

        assertThat(failures).isEqualTo(200 + 2 * 32);
        assertThat(bob.group("workers").holders()).isEmpty();
    }

    @Test
    void anItemThatWasDoneInAnOutageDoesNotComeBack() throws Exception {
        bob.queue("jobs", String.class).put("job");
        try (WorkItem<String> item = ann.queue("jobs", String.class).take(MINUTE)) {
            outage(Reason.TIMEOUT, SECOND);
            assertThatThrownBy(item::done).isInstanceOf(InvocationException.class);
        }

        assertThat(bob.queue("jobs", String.class).poll(MINUTE, HOUR)).isEmpty();
    }

    @Test
    void aKeptLeaseSurvivesAnOutageThatEndsBeforeIt() throws Exception {
        Lease lease = ann.lock("leader").acquire(MINUTE).keep();
        outage(Reason.TIMEOUT, MINUTE.minus(SECOND));

        scene.pass(MINUTE.multipliedBy(3));

        assertThat(lease.isHeld()).isTrue();
        assertThat(scene.warnings()).isEmpty();
    }

    @Test
    void theLossOfAKeptLeaseIsReportedOnce() throws Exception {
        Lease lease = ann.lock("leader").acquire(MINUTE).keep().keep();
        outage(Reason.TIMEOUT, MINUTE.plus(SECOND));

        scene.pass(MINUTE.multipliedBy(3));

        assertThat(lease.isHeld()).isFalse();
        assertThat(scene.warnings()).singleElement().asString().contains("Lost", "leader", "TIMEOUT");
    }
}
