package dev.quorate.objects.tools;

import static dev.quorate.objects.tools.Scene.MARGIN;
import static dev.quorate.objects.tools.Scene.MINUTE;
import static dev.quorate.objects.tools.Scene.SECOND;
import static dev.quorate.objects.tools.Scene.ask;
import static dev.quorate.objects.tools.Scene.assertRefused;
import static dev.quorate.objects.tools.Scene.use;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClientId;
import dev.quorate.objects.tools.ObjectId.Kind;
import dev.quorate.objects.tools.ToolboxCalls.Use;
import dev.quorate.objects.tools.ToolboxCalls.Wish;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Quotas, bad arguments, and what a crowd of one client's requests costs the others. */
class BoundsTest {
    private static final Quota SMALL = new Quota(3, 2000, 2);

    private final Scene scene =
            Scene.quick(ToolboxRules.forNewCluster().openToAll().quota(new ClientId(0), SMALL));
    private final Toolbox ann = scene.tools(0, "ann");
    private final Toolbox bob = scene.tools(1, "bob");

    @Test
    void aFullQuotaLosesNothingAndCanBeFreed() throws Exception {
        SharedMap<String> map = ann.map("m", String.class);
        WorkQueue<String> queue = ann.queue("q", String.class);
        map.put("a", "1");
        queue.put("1");
        ann.counters().add("c", 1);

        assertRefused(() -> map.put("b", "")).hasMessageContaining("Client 0 would exceed its quota of 3 entries");
        assertRefused(() -> ann.queue("other", String.class).put(""));
        assertRefused(() -> ann.counters().add("d", 1));
        assertRefused(() -> map.put("a", "x".repeat(2000))).hasMessageContaining("2000 bytes");
        assertThat(map.get("a").orElseThrow().value()).isEqualTo("1");
        map.put("a", "2");
        ann.counters().add("c", 1);
        bob.map("m", String.class).put("b", "others are not affected");

        assertThat(queue.take(MINUTE).done()).isTrue();
        assertThat(map.remove("a")).isTrue();
        ann.counters().add("c", -2);
        assertThat(ann.usage()).isEqualTo(new Quota(0, 0, 0));
    }

    @Test
    void theLastWriterPays() {
        ann.map("m", String.class).put("a", "1");
        bob.map("m", String.class).put("a", "x".repeat(5000));

        assertThat(ann.usage()).isEqualTo(new Quota(0, 0, 0));
        assertThat(bob.usage().bytes()).isGreaterThan(5000);
    }

    @Test
    void leasesThatHaveRunOutDoNotFillTheQuota() throws Exception {
        for (int i = 0; i < 50; i++) {
            bob.lock("earlier " + i).acquire(SECOND);
        }
        ann.lock("a").acquire(MINUTE);
        ann.lock("b").acquire(MINUTE);
        assertRefused(() -> ann.lock("c").acquire(MINUTE)).hasMessageContaining("2 leases and places in line");

        scene.pass(Duration.ofHours(1));
        assertThat(ann.lock("c").acquire(MINUTE).isHeld()).isTrue();
    }

    @Test
    void badArgumentsAreRefusedWithTheirReason() {
        ToolboxCalls calls = scene.raw(1);
        Use lock = use(Kind.SEMAPHORE, "l", 1);
        UUID ticket = new UUID(0, 0);
        long stored = scene.storedEntries();
        Map<String, Runnable> bad = new TreeMap<>();
        bad.put("the key must not be null", () -> bob.map("cache", String.class).put(null, "x"));
        bad.put("the name must not be null", () -> bob.counters().add(null, 1));
        bad.put("the name has 513 bytes", () -> calls.add("x".repeat(513), 1));
        bad.put("the key has 1025 bytes", () -> calls.get("m", "x".repeat(1025)));
        bad.put("the kind must not be null", () -> ask(calls, use(null, "l", 1), 1));
        bad.put("has no leases", () -> ask(calls, use(Kind.COUNTER, "l", 1), 1));
        bad.put("has no such method", () -> calls.enqueue(lock, new byte[0]));
        bad.put("1 to 1000, not 1001", () -> ask(calls, use(Kind.BARRIER, "l", 1001), 1));
        bad.put("not 0", () -> ask(calls, use(Kind.SEMAPHORE, "l", 0), 1));
        bad.put(
                "Toolbox.of has 600000",
                () -> calls.ask(lock, ticket, new Wish("x".repeat(600_000), MINUTE, MINUTE, MARGIN)));
        bad.put("a lease lasts", () -> calls.renew(lock.id(), ticket, ToolboxCalls.ANY, Toolbox.FOREVER, MARGIN));
        bad.put(
                "the margin for clock skew lasts",
                () -> calls.renew(lock.id(), ticket, ToolboxCalls.ANY, MINUTE, MARGIN.negated()));
        bad.put("a permission must not be null", () -> calls.restrict(lock, Collections.singletonList(null)));

        bad.forEach((reason, call) -> assertThatThrownBy(call::run).hasMessageContaining(reason));
        assertThat(scene.storedEntries()).isEqualTo(stored);
    }

    @Test
    @Tag("long")
    void aLargeGroupIsListedInPagesAndEndsInSteps() throws Exception {
        ToolboxCalls crowd = scene.raw(1);
        Use group = use(Kind.GROUP, "g", 1);
        IntStream.range(0, 600).forEach(ticket -> ask(crowd, group, ticket));
        ann.group("g").acquire(Duration.ofDays(1));
        assertThat(crowd.holders(group.id(), 0).holders()).hasSize(Arguments.MAX_PAGE);
        assertThat(ann.group("g").holders()).hasSize(601).endsWith("ann");

        scene.pass(Duration.ofHours(1));
        assertThat(ann.group("g").holders()).containsExactly("ann");
        assertThat(bob.usage().leases()).isBetween(500L, 599L);
    }

    @Test
    void aWaiterGetsPastACrowdWhosePlacesHaveRunOut() throws Exception {
        ToolboxCalls crowd = scene.raw(1);
        IntStream.range(0, 200).forEach(ticket -> ask(crowd, use(Kind.SEMAPHORE, "l", 1), ticket));
        scene.pass(Duration.ofHours(2));

        assertThat(ann.lock("l").tryAcquire(MINUTE, Duration.ofSeconds(30))).isPresent();
    }

    @Test
    @Tag("long")
    void theLargestBarrierOpensInOneCall() throws Exception {
        ToolboxCalls crowd = scene.raw(1);
        int parties = Arguments.MAX_PARTIES;
        IntStream.range(1, parties).forEach(ticket -> ask(crowd, use(Kind.BARRIER, "b", parties), ticket));

        assertThat(ann.meet("b", parties, Duration.ZERO)).isTrue();
    }

    @Test
    @Tag("long")
    void manyEntriesAreListedAndClearedInSteps() {
        SharedMap<Integer> map = bob.map("m", Integer.class);
        WorkQueue<Integer> queue = bob.queue("q", Integer.class);
        for (int i = 0; i < 600; i++) {
            map.put("key " + i, i);
            queue.put(i);
        }
        assertThat(scene.raw(1).keys("m", Optional.empty(), Integer.MAX_VALUE).keys())
                .hasSize(Arguments.MAX_PAGE);
        assertThat(map.keys(Integer.MAX_VALUE)).hasSize(600).isSorted();

        map.ownership().delete();
        queue.ownership().delete();
        assertThat(bob.usage()).isEqualTo(new Quota(0, 0, 0));
    }
}
