package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.SnapshotReader;
import dev.quorate.objects.codec.UnfitException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** What happens to plain fields at the start, at the end of a call, and in a restore. */
class PlainFieldsTest {
    interface Task {
        String run(String text);
    }

    interface Readable extends Task {
        @ReadOnly
        default void look() {}
    }

    private static Task replicated(Supplier<? extends Task> object) {
        return new TwoReplicas(() -> ObjectService.of(Task.class, object)).proxy(Task.class);
    }

    // --- the start

    private static final class Counting extends ArrayList<String> {
        int added;
    }

    private static final class Unfit implements Readable {
        private static final List<String> EVERYBODYS = new ArrayList<>();

        final NavigableMap<String, Long> all = new TreeMap<>();
        final Map<String, Long> again = all;
        final Map<String, Long> head = all.headMap("m");
        final Set<String> keys = all.keySet();
        final Map<String, Long> recent = new LinkedHashMap<>(16, 0.75f, true);
        final List<String> counting = new Counting();
        final List<String> shared = EVERYBODYS;
        final List<List<String>> rows = List.of(new ArrayList<>());

        @Override
        public String run(String text) {
            return text;
        }
    }

    @Test
    void whatCanNeverBeRestoredIsRefusedAtTheStart() {
        assertThatThrownBy(() -> ObjectService.of(Readable.class, Unfit::new))
                .isInstanceOf(UnfitException.class)
                .hasMessageContaining("Unfit.again: it holds the same collection as Unfit.all")
                .hasMessageContaining("Unfit.head: a view")
                .hasMessageContaining("Unfit.keys: a view")
                .hasMessageContaining("Unfit.recent: a LinkedHashMap in access order")
                .hasMessageContaining("Unfit.counting: its class has the field added")
                .hasMessageContaining("Unfit.shared: all objects share its collection")
                .hasMessageContaining("Unfit.rows: unmodifiable");
    }

    private static final class Unusual implements Task {
        private final Map<String, Long> recent = new LinkedHashMap<>(16, 0.75f, true) {
            @Override
            protected boolean removeEldestEntry(Map.Entry<String, Long> eldest) {
                return size() > 2;
            }
        };
        private final Queue<String> bounded = new ArrayBlockingQueue<>(2);
        private final List<String> locked = Collections.synchronizedList(new ArrayList<>());
        private final List<String> shown = Collections.unmodifiableList(locked);
        private final List<Deque<String>> withNull =
                new ArrayList<>(List.of(new LinkedList<>(Collections.singleton(null))));

        @Override
        public String run(String text) {
            recent.merge(text, 1L, Long::sum);
            bounded.offer(text);
            locked.add(text);
            return recent + " " + bounded + " " + shown + " " + withNull;
        }
    }

    @Test
    void unusualCollectionsThatCanBeRestoredWork() {
        Task task = replicated(Unusual::new);
        List.of("a", "b", "a").forEach(task::run);
        assertThat(task.run("c")).isEqualTo("{a=2, c=1} [a, b] [a, b, a, c] [[null]]");
    }

    @Test
    void aSupplierMustMakeNewObjects() {
        Unusual only = new Unusual();
        assertThatThrownBy(() -> ObjectService.of(Task.class, () -> only))
                .hasMessageContaining("Unusual.recent: the supplier returns the same object");
    }

    // --- orders

    private static final class Ranking implements Task {
        private final Map<String, Integer> scores = new TreeMap<>();
        private final SortedSet<String> ranking = new TreeSet<>(Comparator.comparing(scores::get));
        private final Queue<String> next = new PriorityQueue<>(Comparator.comparing(scores::get));

        @Override
        public String run(String name) {
            if (!name.equals("careless")) {
                ranking.removeIf(name::equals);
            }
            scores.put(name, scores.values().stream().reduce(1, Integer::sum));
            if (!ranking.stream().toList().contains(name)) {
                ranking.add(name);
            }
            String seen = ranking + " " + next.peek();
            next.add(name);
            return seen;
        }
    }

    @Test
    void aComparatorMayReadOtherFieldsAsLongAsTheKeysStayInOrder() {
        Task task = replicated(Ranking::new);
        List.of("ann", "careless", "bob", "ann").forEach(task::run);
        assertThatThrownBy(() -> task.run("careless"))
                .hasMessageContaining("Ranking.ranking: its keys are no longer in order");
        assertThat(task.run("eve")).isEqualTo("[careless, bob, ann, eve] careless");
    }

    /** Stands for a release that accepted any key. */
    private static final class Lenient implements Task {
        record Key(String group, String name) implements Comparable<Key> {
            @Override
            public int compareTo(Key other) {
                return (group + name).compareTo(other.group + other.name);
            }
        }

        private final Set<Key> keys = new TreeSet<>(List.of(new Key("a", null), new Key("b", "b")));
        private final List<SortedSet<Key>> nested = new ArrayList<>(List.of(new TreeSet<>(keys)));

        @Override
        public String run(String text) {
            return keys + " " + nested;
        }
    }

    private static final class Strict implements Task {
        record Key(String group, String name) implements Comparable<Key> {
            @Override
            public int compareTo(Key other) {
                return Comparator.comparing(Key::group).thenComparing(Key::name).compare(this, other);
            }
        }

        private final Set<Key> keys = new TreeSet<>();
        private final List<SortedSet<Key>> nested = new ArrayList<>();

        @Override
        public String run(String group) {
            if (group.equals("purge")) {
                keys.removeIf(key -> key.name() == null);
            } else {
                keys.add(new Key(group, group.equals("null") ? null : group));
            }
            return keys.size() + " " + nested.get(0).size();
        }
    }

    private static Task restored(Supplier<? extends Task> earlier, Supplier<? extends Task> later) {
        byte[] state = TwoReplicas.state(ObjectService.of(Task.class, earlier));
        Supplier<ObjectService> services = () -> {
            ObjectService service = ObjectService.of(Task.class, later);
            try {
                service.restore(new SnapshotReader(new ByteArrayInputStream(state)));
            } catch (IOException e) {
                throw new AssertionError(e);
            }
            return service;
        };
        return new TwoReplicas(services).proxy(Task.class);
    }

    @Test
    void aStoredKeyThatCannotBeComparedIsKeptButNoNewOneIsAccepted() {
        Task task = restored(Lenient::new, Strict::new);
        assertThat(task.run("c")).isEqualTo("3 2");
        assertThatThrownBy(() -> task.run("null")).hasMessageContaining("Strict.keys: a key cannot be compared");
        assertThatThrownBy(() -> task.run("a")).hasMessageContaining("SERVICE_FAILED");
        assertThat(task.run("purge")).isEqualTo("2 2");
        assertThat(task.run("a")).isEqualTo("3 2");
    }

    private record Names(SortedSet<String> names) implements Task {
        Names(Comparator<String> order) {
            this(new TreeSet<>(order));
            names.addAll(List.of("a", "b", "c"));
        }

        @Override
        public String run(String name) {
            return names.add(name) + " " + names;
        }
    }

    @Test
    void aVersionWithAnotherOrderSortsWhatIsStored() {
        Task task = restored(() -> new Names(Comparator.naturalOrder()), () -> new Names(Comparator.reverseOrder()));
        assertThat(task.run("a")).isEqualTo("false [c, b, a]");
    }

    // --- caches

    private static final class Cached implements Task {
        private final List<List<String>> rows = new ArrayList<>();
        private transient List<String> lastRow;

        @Override
        public String run(String text) {
            if (rows.isEmpty()) {
                rows.add(new ArrayList<>());
            }
            lastRow = lastRow == null ? rows.get(0) : lastRow;
            lastRow.add(text);
            return rows.toString();
        }
    }

    @Test
    void aTransientFieldNeverKeepsAnElementThatWasReplaced() {
        Task task = replicated(Cached::new);
        task.run("a");
        assertThat(task.run("b")).isEqualTo("[[a, b]]");
    }

    private static final class CachedStore implements Task {
        private final StoredValue<String> stored = new StoredValue<>();
        private transient String cache;

        @Override
        public String run(String text) {
            String before = cache == null ? stored.get().orElse("") : cache;
            stored.set(text);
            cache = text;
            return before + text.charAt(0);
        }
    }

    @Test
    void aRollbackDropsCachesOfStoredCollections() {
        Task task = replicated(CachedStore::new);
        task.run("a");
        assertThatThrownBy(() -> task.run("")).hasMessageContaining("SERVICE_FAILED");
        assertThat(task.run("b")).isEqualTo("ab");
    }

    // --- cost

    private static final AtomicInteger MADE = new AtomicInteger();

    private record Row(List<String> cells) {
        Row {
            MADE.incrementAndGet();
        }
    }

    private static final class Sheet implements Task {
        private final List<Row> rows = new ArrayList<>();

        @Override
        public String run(String text) {
            while (rows.size() < 1_000) {
                rows.add(new Row(new ArrayList<>()));
            }
            rows.subList(100, 110).clear();
            rows.add(500, rows.remove(900));
            rows.get(700).cells().add(text);
            rows.addAll(300, Collections.nCopies(10, rows.get(0)));
            return text;
        }
    }

    @Test
    void onlyWhatHasChangedIsReadBack() {
        try (LocalClient client = LocalClient.of(ObjectService.of(Task.class, Sheet::new))) {
            Task task = ObjectClient.of(Task.class, client);
            task.run("a");
            MADE.set(0);
            task.run("b");
            assertThat(MADE).hasValue(12);
        }
    }
}
