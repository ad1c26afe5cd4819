package dev.quorate.objects.tools;

import static dev.quorate.objects.tools.Scene.MARGIN;
import static dev.quorate.objects.tools.Scene.MINUTE;
import static dev.quorate.objects.tools.Scene.SECOND;
import static dev.quorate.objects.tools.Scene.ask;
import static dev.quorate.objects.tools.Scene.use;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClientId;
import dev.quorate.core.InvocationException;
import dev.quorate.objects.tools.ObjectId.Kind;
import dev.quorate.objects.tools.Permits.Holder;
import dev.quorate.objects.tools.ToolboxCalls.Fate;
import dev.quorate.objects.tools.ToolboxCalls.Turn;
import dev.quorate.objects.tools.ToolboxCalls.Use;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Locks, semaphores, groups and barriers, step by step. */
class PermitsTest {
    private static final Use LOCK = use(Kind.SEMAPHORE, "bill", 1);

    private final Scene scene = Scene.quick(ToolboxRules.forExistingCluster().openToAll());
    private final Toolbox ann = scene.tools(0, "ann");
    private final Toolbox bob = scene.tools(1, "bob");

    @Test
    void aLockPassesOnAsSoonAsItIsGivenBack() throws Exception {
        Lease first = ann.lock("bill").acquire(MINUTE);
        scene.after(SECOND, first::close);

        Lease second = bob.lock("bill").acquire(MINUTE);

        assertThat(scene.elapsed()).isEqualTo(SECOND);
        assertThat(second.fencing()).isGreaterThan(first.fencing());
        assertThat(first.isHeld()).isFalse();
        assertThat(bob.lock("bill").holders()).containsExactly("bob");
        assertThat(bob.lock("other").tryAcquire(MINUTE, Duration.ZERO)).isPresent();
    }

    @Test
    void aLockOutlivesItsHolderByTheLeaseAndTheMargin() throws Exception {
        Lease lost = ann.lock("bill").acquire(MINUTE);
        assertThat(bob.lock("bill").tryAcquire(MINUTE, SECOND)).isEmpty();
        assertThat(scene.elapsed()).isEqualTo(SECOND);

        assertThat(bob.lock("bill").acquire(MINUTE).isHeld()).isTrue();
        assertThat(scene.elapsed())
                .isBetween(MINUTE.plus(MARGIN), MINUTE.plus(MARGIN).plusMillis(200));
        assertThat(lost.isHeld()).isFalse();
        assertThat(lost.renew()).isFalse();
    }

    /** The agreed time may lag by 10 s when the lease begins, and lead by 10 s afterwards. */
    @Test
    void aFaultyPrimaryMakesNoSecondLeader() throws Exception {
        Lease first = ann.lock("leader").acquire(Duration.ofSeconds(9));
        scene.skew(Duration.ofSeconds(20));
        scene.pass(Duration.ofMillis(8_999));
        assertThat(first.isHeld()).isTrue();
        assertThat(bob.lock("leader").tryAcquire(MINUTE, Duration.ZERO)).isEmpty();

        scene.pass(Duration.ofMillis(1));
        assertThat(first.isHeld()).isFalse();
        assertThat(bob.lock("leader").tryAcquire(MINUTE, Duration.ZERO)).isPresent();
    }

    @Test
    void waitingForAnHourOnlyRenewsThePlace() throws Exception {
        Lease held = ann.lock("bill").acquire(Duration.ofDays(1));
        int before = scene.calls();
        scene.after(Duration.ofHours(1), held::close);

        bob.lock("bill").acquire(MINUTE);

        assertThat(scene.calls() - before).isLessThanOrEqualTo(2 + 20 + 2);
    }

    @Test
    void theRenewalsOfAHolderCostAWaiterNoCallsAndFewWatches() throws Exception {
        Lease leader = ann.lock("leader").acquire(Duration.ofSeconds(3)).keep();
        int before = scene.calls();

        assertThat(bob.lock("leader").tryAcquire(SECOND, MINUTE)).isEmpty();

        assertThat(scene.calls() - before).isEqualTo(60 + 3);
        assertThat(scene.watches()).isLessThan(20);
        assertThat(leader.isHeld()).isTrue();
        leader.close();
        scene.pass(MINUTE);
        assertThat(bob.lock("leader").holders()).isEmpty();
    }

    @Test
    void aWaiterGetsItsTurnIfAllBeforeItAreGone() throws Exception {
        Lease held = ann.lock("bill").acquire(Duration.ofDays(1));
        ToolboxCalls gone = scene.raw(2);
        for (int ticket = 1; ticket <= 3; ticket++) {
            assertThat(ask(gone, LOCK, ticket).fencing()).isZero();
        }
        scene.after(SECOND, held::close);

        bob.lock("bill").acquire(MINUTE);

        Duration offers = LineTable.OFFER.multipliedBy(3);
        assertThat(scene.elapsed()).isBetween(offers, offers.plusSeconds(4));
    }

    @Test
    void aHandoverDoesNotWakeThoseFurtherBack() throws Exception {
        ToolboxCalls others = scene.raw(2);
        for (int ticket = 0; ticket < 10; ticket++) {
            int number = ticket;
            ask(others, LOCK, number);
            scene.after(
                    SECOND.multipliedBy(number + 1),
                    () -> others.release(LOCK.id(), new UUID(0, number), ToolboxCalls.ANY, Fate.DONE));
        }
        int before = scene.calls();

        bob.lock("bill").acquire(MINUTE);

        assertThat(scene.elapsed()).isEqualTo(Duration.ofSeconds(10));
        assertThat(scene.calls() - before).as("ten releases, and Bob's calls").isEqualTo(10 + 3);
    }

    @Test
    void aWaiterGetsItsTurnIfWatchesAreRefused() throws Exception {
        BftClient client = scene.client(1);
        BftClient refused = (BftClient) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {BftClient.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "watch" -> CompletableFuture.failedFuture(InvocationException.refused(new byte[0]));
                    case "cluster" -> throw new UnsupportedOperationException();
                    default -> method.invoke(client, arguments);
                });
        scene.after(SECOND, ann.lock("bill").acquire(MINUTE)::close);

        new Toolbox(refused, "bob", scene).lock("bill").acquire(MINUTE);

        assertThat(scene.elapsed()).isEqualTo(SECOND);
    }

    @Test
    void aClientThatCannotWatchStillGetsItsTurn() throws Exception {
        BftClient client = scene.client(1);
        BftClient earlier = (BftClient) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {BftClient.class},
                (proxy, method, arguments) -> method.isDefault()
                        ? InvocationHandler.invokeDefault(proxy, method, arguments)
                        : method.invoke(client, arguments));
        scene.after(SECOND, ann.lock("bill").acquire(MINUTE)::close);

        new Toolbox(earlier, "bob", scene).lock("bill").acquire(MINUTE);

        assertThat(scene.elapsed()).isEqualTo(SECOND);
    }

    @Test
    void whoeverAskedFirstIsNext() {
        ToolboxCalls calls = scene.raw(0);
        assertThat(ask(calls, LOCK, 1).fencing()).isPositive();
        for (int ticket : List.of(2, 3, 2)) {
            assertThat(ask(calls, LOCK, ticket).fencing()).isZero();
        }

        calls.release(LOCK.id(), new UUID(0, 1), ToolboxCalls.ANY, Fate.RETURNED);
        assertThat(ask(calls, LOCK, 3).fencing()).isZero();
        assertThat(ask(calls, LOCK, 2).fencing()).isPositive();
    }

    @Test
    void aTicketIsOfUseToItsClientOnly() {
        ask(scene.raw(0), LOCK, 1);
        ToolboxCalls thief = scene.raw(1);
        assertThat(thief.release(LOCK.id(), new UUID(0, 1), ToolboxCalls.ANY, Fate.DONE))
                .isFalse();
        assertThat(thief.renew(LOCK.id(), new UUID(0, 1), ToolboxCalls.ANY, MINUTE, MARGIN))
                .isFalse();
        assertThat(ask(thief, LOCK, 1).fencing()).isZero();
    }

    @Test
    void aNameProvesNothingButTheClientDoes() throws Exception {
        Lease lease = scene.tools(1, "ann").group("workers").acquire(MINUTE);

        assertThat(ann.group("workers").heldBy()).containsExactly(new Holder(new ClientId(1), "ann", lease.fencing()));
    }

    @Test
    void aSemaphoreHasAsManyPermits() throws Exception {
        assertThat(ann.semaphore("db", 2).tryAcquire(MINUTE, SECOND)).isPresent();
        assertThat(ann.semaphore("db", 2).tryAcquire(MINUTE, SECOND)).isPresent();
        assertThat(bob.semaphore("db", 2).tryAcquire(MINUTE, SECOND)).isEmpty();
    }

    @Test
    void theCountIsFixedWhileTheObjectIsInUse() throws Exception {
        Lease lease = ann.lock("billing").acquire(MINUTE);

        assertThatThrownBy(() -> bob.semaphore("billing", 2).tryAcquire(MINUTE, Duration.ZERO))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("a count of 1, not 2");
        assertThat(lease.renew()).isTrue();
        assertThat(ann.lock("billing").holders()).containsExactly("ann");

        scene.pass(Duration.ofHours(1));
        assertThat(bob.semaphore("billing", 2).tryAcquire(MINUTE, Duration.ZERO))
                .isPresent();
    }

    @Test
    void aGroupNoticesWhoComesAndWhoIsGone() throws Exception {
        ann.group("workers").acquire(Duration.ofSeconds(10)); // And its process ends.
        ToolboxCalls third = scene.raw(2);
        scene.after(SECOND, () -> ask(third, use(Kind.GROUP, "workers", 1), 7));
        int before = scene.calls();

        assertThat(bob.group("workers").await(members -> members.size() == 2, MINUTE))
                .contains(List.of("ann", "ticket 7"));
        assertThat(scene.elapsed()).isEqualTo(SECOND);
        assertThat(bob.group("workers").await(members -> !members.contains("ann"), MINUTE))
                .contains(List.of("ticket 7"));
        assertThat(scene.elapsed()).isBetween(Duration.ofSeconds(30), Duration.ofSeconds(31));
        assertThat(bob.group("workers").await(List::isEmpty, SECOND)).isEmpty();
        assertThat(scene.calls() - before).isEqualTo(1 + 3 + 3 + 2);
    }

    @Test
    void aBarrierOpensForAllAtOnce() throws Exception {
        assertThat(ann.meet("start", 3, SECOND)).isFalse();
        ToolboxCalls others = scene.raw(2);
        Use barrier = use(Kind.BARRIER, "start", 3);
        List<Turn> turns = new ArrayList<>();
        scene.after(SECOND, () -> turns.add(ask(others, barrier, 1)));
        scene.after(SECOND.multipliedBy(2), () -> turns.add(ask(others, barrier, 2)));

        assertThat(ann.meet("start", 3, MINUTE)).isTrue();
        assertThat(scene.elapsed()).isEqualTo(Duration.ofSeconds(3));
        assertThat(turns).extracting(turn -> turn.fencing() > 0).containsExactly(false, true);
        assertThat(ask(others, barrier, 1).fencing()).isPositive();
        assertThat(ann.meet("start", 3, SECOND)).isFalse(); // The next round.
    }

    @Test
    void whatNobodyAsksForAgainIsForgotten() throws Exception {
        ann.lock("first").acquire(MINUTE).close();
        long empty = scene.storedEntries();
        for (int i = 0; i < 10; i++) {
            ann.lock("lock " + i).acquire(MINUTE);
        }
        assertThat(scene.storedEntries()).isGreaterThan(empty + 10);
        scene.pass(Duration.ofHours(1));
        for (int i = 0; i < 10; i++) {
            bob.lock("another").acquire(MINUTE).close();
        }
        assertThat(scene.storedEntries()).isEqualTo(empty);
    }
}
