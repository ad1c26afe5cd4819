package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.CallRules;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Limits;
import dev.quorate.objects.codec.NotRolledBack;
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
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What happens to plain fields at the start, and at the end of a call. */
class PlainFieldsTest {
    private static final CallRules LEVEL_1 = new CallRules(1, Limits.defaults());

    interface Task {
        String run(String text);
    }

    private static Task replicated(Supplier<? extends Task> object) {
        return new TwoReplicas(() -> ObjectService.of(Task.class, object)).proxy(Task.class);
    }

    // --- the start

    @SuppressWarnings("UnusedVariable")
    private static final class Counting extends ArrayList<String> {
        int added;
    }

    @SuppressWarnings("UnusedVariable")
    private static final class Unfit implements Task {
        final NavigableMap<String, Long> all = new TreeMap<>();
        final Map<String, Long> again = all;
        final Map<String, Long> head = all.headMap("m");
        final Set<String> keys = all.keySet();
        final List<String> counting = new Counting();
        final List<List<String>> rows = List.of(new ArrayList<>());

        @Override
        public String run(String text) {
            return text;
        }
    }

    @Test
    void whatCanNeverBeRestoredIsRefusedAtTheStart() {
        assertThatThrownBy(() -> ObjectService.of(Task.class, Unfit::new))
                .isInstanceOf(UnfitException.class)
                .hasMessageContaining("Unfit.again: it holds the same collection as Unfit.all")
                .hasMessageContaining("Unfit.head: a view")
                .hasMessageContaining("Unfit.keys: a view")
                .hasMessageContaining("Unfit.counting: its class has the field added")
                .hasMessageContaining("Unfit.rows: unmodifiable");
    }

    @SuppressWarnings("JdkObsolete")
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

    private static final class Members implements Task {
        private final List<String> names;

        Members(List<String> founders) {
            this.names = founders;
        }

        @Override
        public String run(String text) {
            names.add(text);
            return names + " " + text.length();
        }
    }

    @Test
    void aCollectionThatTheConstructorIsGivenIsStateLikeAnyOther() {
        TwoReplicas cluster = new TwoReplicas(() -> {
            List<String> founders = new ArrayList<>(List.of("ann"));
            return ObjectService.of(Task.class, () -> new Members(founders));
        });
        Task task = cluster.proxy(Task.class);

        assertThatThrownBy(() -> task.run(null)).isInstanceOf(InvocationException.class);
        assertThat(task.run("bob")).isEqualTo("[ann, bob] 3");
        assertThat(task.run("cy")).isEqualTo("[ann, bob, cy] 2");
    }

    @Test
    void aSupplierMustMakeNewObjects() {
        Unusual only = new Unusual();
        assertThatThrownBy(() -> ObjectService.of(Task.class, () -> only))
                .hasMessageContaining("Unusual.recent: the supplier returns the same object");
        CachedStore stored = new CachedStore();
        assertThatThrownBy(() -> ObjectService.of(Task.class, () -> stored))
                .hasMessageContaining("CachedStore.stored: the supplier returns the same object");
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

    /** Any three keys that are far apart make a cycle, so a search depends on the shape of the tree. */
    private static final class Subtracting implements Task {
        private final Set<Integer> numbers = new TreeSet<>((one, other) -> one - other);

        @Override
        public String run(String seed) {
            Random random = new Random(seed.hashCode());
            List<Boolean> found = numbers.stream().map(numbers::contains).toList();
            int number = random.nextInt() * random.nextInt();
            return found + " " + (numbers.add(number) && random.nextInt(3) == 0 && numbers.remove(number));
        }
    }

    @Test
    void aComparatorThatOverflowsIsWrongInTheSameWayEverywhere() {
        Task task = replicated(Subtracting::new);
        assertThat(IntStream.range(0, 100)
                        .mapToObj(seed -> task.run("seed " + seed))
                        .toList())
                .anyMatch(found -> found.contains("false,"));
    }

    // --- calls that break their word

    interface Visits {
        @ReadOnly
        int count(String page);

        @NotRolledBack
        void reset(String page);
    }

    private static final class Careless implements Visits {
        private final Map<String, SortedSet<String>> visits = new TreeMap<>();

        @Override
        public int count(String page) {
            SortedSet<String> all = visits.computeIfAbsent(page, key -> new TreeSet<>());
            all.add("visit " + all.size());
            if (page.isEmpty()) {
                throw new IllegalArgumentException();
            }
            return 10 * visits.size() + all.size();
        }

        @Override
        public void reset(String page) {
            visits.put(page, page.equals("sorted") ? new TreeSet<>(Comparator.reverseOrder()) : new TreeSet<>());
            throw new IllegalStateException();
        }
    }

    /** Orders reads, as a cluster at level 1 does, and restores the object before each call if asked to. */
    private static Supplier<Visits> visits(boolean restores) {
        ObjectService service = ObjectService.of(Visits.class, Careless::new);
        Visits visits = ObjectClient.of(Visits.class, LocalClient.of(service, LEVEL_1));
        return () -> {
            if (restores) {
                TwoReplicas.restore(service, TwoReplicas.state(service));
            }
            return visits;
        };
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void belowLevelThreeTheChangesOfAnOrderedReadAreKeptUnlessItThrows(boolean restores) {
        Supplier<Visits> visits = visits(restores);
        assertThat(visits.get().count("home")).isEqualTo(11);
        assertThatThrownBy(() -> visits.get().count("")).isInstanceOf(InvocationException.class);
        assertThat(visits.get().count("home")).isEqualTo(12);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void whatCannotBeRestoredIsUndoneEvenIfTheMethodIsNotRolledBack(boolean restores) {
        Supplier<Visits> visits = visits(restores);
        assertThatThrownBy(() -> visits.get().reset("kept")).hasMessageContaining("IllegalStateException");
        assertThatThrownBy(() -> visits.get().reset("sorted")).hasMessageContaining("Careless.visits");
        assertThat(visits.get().count("home")).isEqualTo(21);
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
