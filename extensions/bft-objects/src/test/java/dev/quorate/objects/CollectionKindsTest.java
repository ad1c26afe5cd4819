package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.CallRules;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Limit;
import dev.quorate.crypto.Bytes;
import dev.quorate.testing.LocalEffectsOnly;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.PriorityQueue;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.Vector;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import java.util.function.Supplier;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.CharRange;
import net.jqwik.api.constraints.Size;
import net.jqwik.api.constraints.StringLength;
import net.jqwik.api.constraints.UniqueElements;
import org.junit.jupiter.api.Test;

/** Every kind of collection that the JDK can make comes back as it went in, or is refused, wherever a value may stand. */
@SuppressWarnings("JdkObsolete")
class CollectionKindsTest {
    private enum Fate {
        KEEPS_ORDER,
        KEEPS_ELEMENTS,
        /** A plain field refuses it, because later insertions would go elsewhere. */
        REVERSED_TREE,
        REFUSED
    }

    private record Kind(Fate fate, Function<List<String>, Object> make) {}

    private static final List<Kind> KINDS = kinds();

    private static List<Kind> kinds() {
        List<Kind> all = new ArrayList<>();
        add(
                all,
                Fate.KEEPS_ORDER,
                ArrayList::new,
                LinkedList::new,
                Vector::new,
                ArrayDeque::new,
                PriorityQueue::new,
                LinkedBlockingQueue::new,
                ConcurrentLinkedDeque::new,
                CopyOnWriteArrayList::new,
                CopyOnWriteArraySet::new,
                LinkedHashSet::new,
                TreeSet::new,
                ConcurrentSkipListSet::new,
                List::copyOf,
                keys -> Arrays.asList(keys.toArray(String[]::new)),
                keys -> new ArrayList<>(keys).reversed(),
                keys -> new ArrayDeque<>(keys).reversed(),
                keys -> new LinkedHashSet<>(keys).reversed(),
                keys -> Collections.unmodifiableSet(new LinkedHashSet<>(keys)),
                keys -> Collections.synchronizedSet(new TreeSet<>(keys)),
                keys -> Collections.unmodifiableSequencedSet(new LinkedHashSet<>(keys))
                        .reversed(),
                CollectionKindsTest::linked,
                keys -> linked(keys).reversed(),
                keys -> linked(keys).reversed().keySet(),
                keys -> linked(keys).sequencedValues().reversed(),
                keys -> Collections.unmodifiableMap(linked(keys).reversed()),
                keys -> new TreeMap<>(linked(keys)),
                keys -> new TreeMap<>(linked(keys)).descendingMap().values(),
                keys -> new ConcurrentSkipListMap<>(linked(keys)),
                keys -> sorted(keys, Comparator.comparingInt(String::length).thenComparing(key -> key))
                        .values());
        add(
                all,
                Fate.KEEPS_ELEMENTS,
                HashSet::new,
                Set::copyOf,
                keys -> Collections.unmodifiableSet(new HashSet<>(keys)),
                keys -> Collections.unmodifiableSet(Set.copyOf(keys)),
                keys -> new HashMap<>(linked(keys)),
                keys -> new HashMap<>(linked(keys)).values(),
                keys -> new Hashtable<>(linked(keys)),
                keys -> new ConcurrentHashMap<>(linked(keys)),
                keys -> new ConcurrentHashMap<>(linked(keys)).keySet(),
                keys -> Map.copyOf(linked(keys)),
                keys -> Map.copyOf(linked(keys)).keySet(),
                keys -> Map.copyOf(linked(keys)).values());
        add(
                all,
                Fate.REVERSED_TREE,
                keys -> new TreeSet<>(keys).reversed(),
                keys -> new TreeMap<>(linked(keys)).descendingMap(),
                keys -> sorted(keys, Comparator.reverseOrder()));
        add(
                all,
                Fate.REFUSED,
                keys -> sorted(keys, String.CASE_INSENSITIVE_ORDER),
                keys -> sorted(keys, String.CASE_INSENSITIVE_ORDER).keySet(),
                keys -> sorted(keys, String.CASE_INSENSITIVE_ORDER).descendingMap(),
                keys -> Collections.unmodifiableMap(sorted(keys, String.CASE_INSENSITIVE_ORDER)),
                keys -> Collections.unmodifiableSet(new LinkedHashSet<>(keys).reversed()),
                CollectionKindsTest::byIdentity,
                keys -> new WeakHashMap<>(linked(keys)));
        return all;
    }

    @SafeVarargs
    private static void add(List<Kind> all, Fate fate, Function<List<String>, Object>... makers) {
        for (Function<List<String>, Object> make : makers) {
            all.add(new Kind(fate, make));
        }
    }

    private static IdentityHashMap<String, String> byIdentity(List<String> keys) {
        IdentityHashMap<String, String> map = new IdentityHashMap<>();
        keys.forEach(key -> map.put(key, key));
        return map;
    }

    private static SequencedMap<String, String> linked(List<String> keys) {
        LinkedHashMap<String, String> map = new LinkedHashMap<>();
        keys.forEach(key -> map.put(key, key));
        return map;
    }

    private static NavigableMap<String, String> sorted(List<String> keys, Comparator<String> order) {
        TreeMap<String, String> map = new TreeMap<>(order);
        map.putAll(linked(keys));
        return map;
    }

    /** Holds a collection under each declared type that fits it. */
    public record Box(
            Collection<String> collection,
            SequencedCollection<String> sequence,
            Set<String> set,
            SequencedSet<String> sequencedSet,
            Map<String, String> map,
            SequencedMap<String, String> sequencedMap) {
        static Box of(Object held) {
            return new Box(
                    as(Collection.class, held),
                    as(SequencedCollection.class, held),
                    as(Set.class, held),
                    as(SequencedSet.class, held),
                    as(Map.class, held),
                    as(SequencedMap.class, held));
        }

        @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // Every kind holds strings.
        private static <T> T as(Class<?> type, Object held) {
            return type.isInstance(held) ? (T) held : null;
        }

        List<List<String>> contents() {
            List<List<String>> all = new ArrayList<>();
            for (Object held : Arrays.asList(collection, sequence, set, sequencedSet, map, sequencedMap)) {
                if (held != null) {
                    Collection<?> keys = held instanceof Map<?, ?> entries ? entries.keySet() : (Collection<?>) held;
                    all.add(Arrays.stream(keys.toArray()).map(String::valueOf).toList());
                }
            }
            return all;
        }
    }

    public interface Places {
        List<List<String>> argument(Box box);

        @StoredOrder
        Box result(int kind, List<String> keys);

        List<List<String>> stored(int kind, List<String> keys);

        void keep(int kind, List<String> keys);

        List<List<String>> kept();
    }

    static final class Everywhere implements Places {
        private final StoredValue<Box> value = new StoredValue<>();
        private Box field;

        @LocalEffectsOnly // The check cannot follow the table of kinds.
        private static Box make(int kind, List<String> keys) {
            return Box.of(KINDS.get(kind).make().apply(keys));
        }

        @Override
        public List<List<String>> argument(Box box) {
            return box.contents();
        }

        @Override
        public Box result(int kind, List<String> keys) {
            return make(kind, keys);
        }

        @Override
        public List<List<String>> stored(int kind, List<String> keys) {
            value.set(make(kind, keys));
            return value.get().orElseThrow().contents();
        }

        @Override
        public void keep(int kind, List<String> keys) {
            field = make(kind, keys);
        }

        @Override
        public List<List<String>> kept() {
            return field.contents();
        }
    }

    private static Places places(CallRules rules) {
        return ObjectClient.of(Places.class, LocalClient.of(ObjectService.of(Places.class, Everywhere::new), rules));
    }

    @Property(tries = 12, seed = "2718")
    void aCollectionComesBackAsItWentInOrIsRefused(
            @ForAll @Size(min = 2, max = 20) @UniqueElements
                    List<@CharRange(from = 'a', to = 'z') @StringLength(max = 4) String> keys) {
        Places places = places(CallRules.newest());
        for (int i = 0; i < KINDS.size(); i++) {
            int kind = i;
            Fate fate = KINDS.get(kind).fate();
            Box box = Everywhere.make(kind, keys);

            expect(fate, box, () -> places.argument(box));
            expect(fate, box, () -> places.result(kind, keys).contents());
            expect(fate, box, () -> places.stored(kind, keys));
            expect(fate == Fate.REVERSED_TREE ? Fate.REFUSED : fate, box, () -> {
                places.keep(kind, keys);
                return places.kept();
            });
        }
    }

    private static void expect(Fate fate, Box sent, Supplier<List<List<String>>> trip) {
        if (fate == Fate.REFUSED) {
            assertThatThrownBy(trip::get, "%s", sent).hasMessageContaining("inside a value");
        } else if (fate == Fate.KEEPS_ELEMENTS) {
            assertThat(trip.get())
                    .zipSatisfy(
                            sent.contents(), (got, wanted) -> assertThat(got).hasSameElementsAs(wanted));
        } else {
            assertThat(trip.get()).isEqualTo(sent.contents());
        }
    }

    public record Blocked(Set<String> names) {}

    /** Its constructor gives the set its comparator. */
    public record Folded(Set<String> names) {
        public Folded {
            names = ignoringCase(names);
        }
    }

    private static Set<String> ignoringCase(Set<String> names) {
        Set<String> folded = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        folded.addAll(names);
        return folded;
    }

    public interface Lists {
        Entries<Long, byte[]> FILE = Entries.ofValue(Lists.class, "file", byte[].class);

        boolean blocks(String name, String asked);

        Folded fold(Folded names);

        Set<String> reversed(List<String> names);

        void store(int bytes);
    }

    static final class Book implements Lists {
        private final StoredValue<Blocked> blocked = new StoredValue<>();
        private final StoredValue<Folded> folded = new StoredValue<>();
        private final StoredValue<byte[]> file = new StoredValue<>(WatchRule.anyone());

        @Override
        public boolean blocks(String name, String asked) {
            blocked.set(new Blocked(ignoringCase(Set.of(name))));
            return blocked.get().orElseThrow().names().contains(asked);
        }

        @Override
        public Folded fold(Folded names) {
            folded.set(names);
            return folded.get().orElseThrow();
        }

        @Override
        public Set<String> reversed(List<String> names) {
            return new LinkedHashSet<>(names).reversed();
        }

        @Override
        public void store(int bytes) {
            file.set(new byte[bytes]);
        }
    }

    private static LocalClient book(int level) {
        return LocalClient.of(
                ObjectService.of(Lists.class, Book::new),
                new CallRules(level, CallRules.newest().limits()));
    }

    @Test
    void aRecordMayGiveItsSetAComparatorItself() {
        Folded back = ObjectClient.of(Lists.class, book(9)).fold(new Folded(Set.of("Acme", "bolt")));

        assertThat(back.names().contains("ACME")).isTrue();
    }

    @Test
    void levelEightKeepsTheResultsOfThePreviousRelease() {
        Lists lists = ObjectClient.of(Lists.class, book(8));

        assertThat(lists.blocks("Acme", "ACME")).isFalse();
        assertThat(lists.reversed(List.of("a", "c", "b"))).containsExactly("a", "b", "c");
        lists.store(1_048_560);
    }

    @Test
    void whateverIsStoredFitsIntoAPage() {
        LocalClient client = book(9);
        Lists lists = ObjectClient.of(Lists.class, client);
        int refused = 0;
        int most = CallRules.newest().limits().get(Limit.MAX_RESULT_BYTES);
        for (int bytes = most - 80; bytes < most - 16; bytes += 4) {
            try {
                lists.store(bytes);
            } catch (InvocationException e) {
                assertThat(e).hasMessageContaining("raise maxResultBytes");
                refused++;
            }
            assertThat(Lists.FILE
                            .read(client, Span.all(), Bytes.EMPTY, 1)
                            .join()
                            .entries())
                    .hasSize(1);
        }
        assertThat(refused).isBetween(1, 15);
    }

    public interface Names {
        int count();
    }

    static final class Reversed implements Names {
        private Blocked names = new Blocked(new LinkedHashSet<>(List.of("a", "b")).reversed());

        @Override
        public int count() {
            return names.names().size();
        }
    }

    @Test
    void anInitialValueMustNotDependOnTheLevel() {
        assertThatThrownBy(() -> ObjectService.of(Names.class, Reversed::new))
                .hasMessageContaining("copy it into a LinkedHashSet");
    }
}
