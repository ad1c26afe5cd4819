package dev.quorate.objects.tools;

import static dev.quorate.objects.tools.Scene.MARGIN;
import static dev.quorate.objects.tools.Scene.MINUTE;
import static dev.quorate.objects.tools.Scene.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.objects.Span;
import dev.quorate.objects.Watch.Change;
import dev.quorate.objects.Watch.Changes;
import dev.quorate.objects.codec.Codecs;
import dev.quorate.objects.tools.ObjectId.Kind;
import dev.quorate.objects.tools.SharedMap.Versioned;
import dev.quorate.objects.tools.ToolboxCalls.Use;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Queues, maps and counters, step by step. */
class ValuesTest {
    private final Scene scene =
            Scene.restoring(ToolboxRules.forExistingCluster().openToAll());
    private final Toolbox ann = scene.tools(0, "ann");
    private final Toolbox bob = scene.tools(1, "bob");

    record Job(String customer, int month) {}

    /** Other versions of the types. */
    static final class Next {
        record Job(String customer, int month, Optional<String> note) {}

        record Range(long most, long least) {}
    }

    record Range(long least, long most) {}

    @Test
    void anItemStaysUntilItIsDone() throws Exception {
        WorkQueue<Job> jobs = ann.queue("jobs", Job.class);
        scene.after(SECOND, () -> jobs.put(new Job("ann", 1)));
        try (WorkItem<Job> item = jobs.take(MINUTE)) {
            assertThat(scene.elapsed()).isEqualTo(SECOND);
            assertThat(item.value()).isEqualTo(new Job("ann", 1));
            jobs.put(new Job("ann", 2));
        }
        WorkItem<Job> lost = bob.queue("jobs", Job.class).take(MINUTE);
        assertThat(lost.value()).isEqualTo(new Job("ann", 1));
        assertThat(jobs.size()).isEqualTo(1);
        scene.pass(MINUTE.plus(MARGIN));

        List<Integer> done = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            WorkItem<Job> item = jobs.take(MINUTE);
            assertThat(item.done()).isTrue();
            done.add(item.value().month());
        }
        assertThat(done).containsExactly(1, 2);
        assertThat(lost.done()).isFalse();
        assertThat(jobs.poll(MINUTE, SECOND)).isEmpty();
        assertThat(ann.usage()).isEqualTo(new Quota(0, 0, 0));
    }

    @Test
    void anotherTypeIsRefused() {
        ann.queue("jobs", Job.class).put(new Job("ann", 1));
        ann.map("jobs", Job.class).put("a", new Job("ann", 1));
        WorkQueue<String> texts = bob.queue("jobs", String.class);

        assertThatThrownBy(() -> texts.put("not a job"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("holds Job(customer String, month int)");
        assertThatThrownBy(() -> texts.take(MINUTE)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> bob.map("jobs", String.class).put("b", ""))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> bob.map("jobs", String.class).get("a")).isInstanceOf(IllegalArgumentException.class);
        assertThat(ann.queue("jobs", Job.class).size()).isEqualTo(1);
    }

    @Test
    void versionsOfATypeShareAnObject() throws Exception {
        ann.map("limits", Range.class).put("ann", new Range(1, 500));
        assertThat(bob.map("limits", Next.Range.class).get("ann").orElseThrow().value())
                .isEqualTo(new Next.Range(500, 1));

        WorkQueue<Job> earlier = ann.queue("jobs", Job.class);
        WorkQueue<Next.Job> later = bob.queue("jobs", Next.Job.class);
        earlier.put(new Job("ann", 1));
        later.put(new Next.Job("bob", 2, Optional.of("soon")));
        assertThat(later.take(MINUTE).value()).isEqualTo(new Next.Job("ann", 1, Optional.empty()));
        assertThat(earlier.take(MINUTE).value()).isEqualTo(new Job("bob", 2));
    }

    @Test
    void anItemThatCannotBeReadIsSetAside() throws Exception {
        WorkQueue<Job> jobs = ann.queue("jobs", Job.class);
        Use use = new Use(
                new ObjectId(Kind.QUEUE, "jobs"), 1, Codecs.of(Job.class).shape(), "");
        scene.raw(1).enqueue(use, new byte[] {1, 2, 3});
        jobs.put(new Job("ann", 1));

        assertThat(jobs.poll(MINUTE, Duration.ZERO).orElseThrow().done()).isTrue();
        scene.pass(Duration.ofDays(1));
        assertThat(jobs.size()).isZero();
        assertThat(jobs.rejected()).isEqualTo(1);

        assertThat(jobs.retryRejected()).isEqualTo(1);
        assertThat(jobs.size()).isEqualTo(1);
        assertThat(jobs.poll(MINUTE, SECOND)).isEmpty();
        assertThat(jobs.discardRejected()).isEqualTo(1);
        assertThat(bob.usage()).isEqualTo(new Quota(0, 0, 0));
    }

    @Test
    void mapsNoticeChanges() throws Exception {
        SharedMap<Job> map = ann.map("jobs", Job.class);
        assertThat(map.awaitChange("x", 0, SECOND)).isEmpty();
        int before = scene.calls();
        scene.after(Duration.ofHours(1), () -> map.put("x", new Job("ann", 1)));
        Versioned<Job> first = map.awaitChange("x", 0, Duration.ofDays(1)).orElseThrow();
        assertThat(first.value().month()).isEqualTo(1);
        assertThat(scene.elapsed()).isEqualTo(Duration.ofHours(1).plus(SECOND));
        assertThat(scene.calls() - before).as("a get and the put").isEqualTo(2);

        assertThat(map.awaitChange("x", first.version(), SECOND)).contains(first);
        assertThat(map.replace("x", first.version() + 1, new Job("bob", 2))).isFalse();
        assertThat(map.update("x", job -> new Job("bob", job.orElseThrow().month() + 1)))
                .isEqualTo(new Job("bob", 2));
        scene.after(SECOND, () -> map.remove("x"));
        assertThat(map.awaitChange("x", map.get("x").orElseThrow().version(), MINUTE))
                .isEmpty();
    }

    @Test
    void aWatchReportsEachChangeInItsRange() throws Exception {
        SharedMap<String> map = ann.map("m", String.class);
        MapWatch<String> shop = bob.map("m", String.class).watch(Span.startingWith("shop/"));
        MapWatch<String> all = bob.map("m", String.class).watch(Span.all());
        MapWatch<String> one = bob.map("m", String.class).watch("");
        long first = map.put("shop/a", "1");
        long second = map.put("shop/a", "2");
        map.put("", "3");
        ann.map("m\0", String.class).put("", "of another map");
        map.remove("shop/a");

        assertThat(shop.next(MINUTE).changes())
                .containsExactly(
                        new Change<>("shop/a", Optional.of(new Versioned<>("1", first))),
                        new Change<>("shop/a", Optional.of(new Versioned<>("2", second))),
                        new Change<>("shop/a", Optional.empty()));
        assertThat(all.next(MINUTE).changes()).hasSize(4);
        assertThat(one.next(MINUTE).changes()).extracting(Change::key).containsExactly("");
        assertThat(shop.next(Duration.ZERO)).isEqualTo(new Changes<>(List.of(), false));
    }

    @Test
    void aWatchSaysThatItCannotReadAValue() throws Exception {
        MapWatch<Job> watch = bob.map("m", Job.class).watch("a");
        ann.map("m", String.class).put("a", "not a job");

        assertThat(watch.next(MINUTE)).isEqualTo(new Changes<>(List.of(), true));
    }

    @Test
    void pagingListsEveryKeyOnce() {
        SharedMap<String> map = ann.map("m", String.class);
        List.of("b", "", "a").forEach(key -> map.put(key, "x"));
        ann.map("n", String.class).put("c", "x");

        List<String> listed = new ArrayList<>();
        for (List<String> page = map.keys(1); !page.isEmpty(); page = map.keys(page.get(0), 1)) {
            listed.addAll(page);
        }
        assertThat(listed).containsExactly("", "a", "b");
        assertThat(map.keys("", 10)).containsExactly("a", "b");
        assertThat(map.keys("", -1)).isEmpty();
    }

    @Test
    void longNamesKeysAndValuesWork() {
        Toolbox tools = Scene.quick(ToolboxRules.forNewCluster().openToAll()).tools(0, "ann");
        SharedMap<byte[]> map = tools.map("\u4e00".repeat(5000), byte[].class);
        String key = "\ud83d\ude00".repeat(5000);
        byte[] large = new byte[2_000_000];
        new Random(1).nextBytes(large);
        map.put(key + 1, large);
        map.put(key + 2, new byte[] {2});

        assertThat(Arrays.mismatch(map.get(key + 1).orElseThrow().value(), large))
                .isEqualTo(-1);
        assertThat(map.keys(10)).hasSize(2).allMatch(map::remove);
        assertThat(tools.usage()).isEqualTo(new Quota(0, 0, 0));
    }

    @Test
    void countersCount() {
        Counters counters = ann.counters();
        assertThat(counters.add("invoices", 2)).isEqualTo(2);
        assertThat(bob.counters().add("invoices", 1)).isEqualTo(3);
        assertThat(counters.compareAndSet("invoices", 2, 7)).isFalse();
        assertThat(counters.compareAndSet("invoices", 3, Long.MAX_VALUE)).isTrue();
        assertThatThrownBy(() -> counters.add("invoices", 1)).isInstanceOf(ArithmeticException.class);
        assertThat(counters.get("invoices")).isEqualTo(Long.MAX_VALUE);
    }
}
