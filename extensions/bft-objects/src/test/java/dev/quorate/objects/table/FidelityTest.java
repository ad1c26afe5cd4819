package dev.quorate.objects.table;

import static dev.quorate.objects.codec.Fidelity.EXACT;
import static dev.quorate.objects.codec.Fidelity.IF_READ;
import static dev.quorate.objects.codec.Fidelity.UNKNOWN;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.CallRules;
import dev.quorate.core.Limits;
import dev.quorate.core.map.ServiceScope;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.StoredMap;
import dev.quorate.objects.UnfitException;
import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.codec.Codecs;
import dev.quorate.objects.codec.Fidelity;
import dev.quorate.objects.codec.HostileRandom;
import dev.quorate.objects.codec.Version;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.time.OffsetDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A put that spares a part of its check has the verdict of the full one. Several of these types are faulty on purpose. */
@SuppressWarnings({"ArrayRecordComponent", "SelfAssignment", "UnusedVariable"})
class FidelityTest {
    private static final String ACCEPTED = "accepted";
    private static final String ALTERED = "an entry would not be read back as it is";

    enum Colour {
        RED,
        BLUE {}
    }

    record Plain(long id, double rate, String name, Colour colour, Optional<BigDecimal> sum) {}

    record Explicit(long a, int b) {
        Explicit(long a, int b) {
            this.b = b;
            this.a = a;
        }
    }

    record Swapped(int a, int b) {
        Swapped(int a, int b) {
            this.a = b;
            this.b = a;
        }
    }

    record Checked(long id, String name) {
        Checked {
            name = requireNonNull(name, "name");
            if (id < 0 || name.isEmpty()) {
                throw new IllegalArgumentException();
            }
        }
    }

    /** A key is read without its trailing zeros. */
    record Cents(BigDecimal sum) {
        Cents {
            if (sum.scale() != 2) {
                throw new IllegalArgumentException();
            }
        }
    }

    record Stripped(String name) {
        Stripped {
            name = name.strip();
        }
    }

    record Counted(int count) {
        Counted {
            count++;
        }
    }

    record Mixed(String a, String b) {
        Mixed {
            a = requireNonNull(b, a);
        }
    }

    record Chosen(int a, int b) {
        Chosen(int a, int b) {
            this.a = a > b ? b : a;
            this.b = b;
        }
    }

    record Negated(int a) {
        @Override
        public int a() {
            return -a;
        }
    }

    record Crossed(int a, int b) {
        @Override
        public int a() {
            return b;
        }

        @Override
        public int b() {
            return a;
        }
    }

    record Copied(List<String> list, Set<String> set, Map<String, Long> map) {
        Copied {
            list = List.copyOf(list);
            set = Set.copyOf(set);
            map = Map.copyOf(requireNonNull(map));
        }
    }

    record CopiedIfSequenced(Set<String> set) {
        CopiedIfSequenced {
            if (set instanceof SequencedSet) {
                set = Set.copyOf(set);
            }
        }
    }

    record CopiedAsSet(Collection<String> all) {
        CopiedAsSet {
            all = Set.copyOf(all);
        }
    }

    record SortedInPlace(List<String> list) {
        SortedInPlace {
            Collections.sort(list);
        }
    }

    record Blob(byte[] bytes) {}

    record Scrambled(Blob blob) {
        Scrambled {
            blob.bytes()[0]++;
        }
    }

    /** It is equal to others by its content only once it is read, and it may be changed inside a sorted set. */
    record Tags(Collection<String> tags) implements Comparable<Tags> {
        @Override
        public int compareTo(Tags other) {
            return tags.toString().compareTo(other.tags.toString());
        }
    }

    record Box<T>(T content) {}

    sealed interface Clean {
        record None() implements Clean {}

        record Some(Checked content) implements Clean {}
    }

    sealed interface Tainted {
        record None() implements Tainted {}

        record Some(Counted content) implements Tainted {}
    }

    /** Only declares generic types. */
    record Generic(
            Box<Long> box,
            Box<Counted> countedBox,
            List<Optional<String>> list,
            Collection<String> collection,
            Set<String> set,
            SequencedSet<String> sequenced,
            SortedSet<String> sorted,
            Set<Tags> tags,
            Set<Colour> colours,
            Map<Colour, List<Long>> byColour,
            Map<String, String> map) {}

    record Row(Type type, Fidelity expected, List<?> values) {
        @Override
        public String toString() {
            return type.getTypeName();
        }
    }

    private static Row row(Type type, Fidelity expected, Object... values) {
        return new Row(type, expected, List.of(values));
    }

    private static Type generic(String name) {
        return Stream.of(Generic.class.getRecordComponents())
                .filter(component -> component.getName().equals(name))
                .map(RecordComponent::getGenericType)
                .findFirst()
                .orElseThrow();
    }

    static Stream<Row> keys() {
        return Stream.of(
                row(String.class, EXACT, "", "\0\uffff", "\ud800"),
                row(BigDecimal.class, EXACT, new BigDecimal("-1.500"), new BigDecimal("1e999")),
                row(OffsetDateTime.class, EXACT, OffsetDateTime.MIN, OffsetDateTime.MAX),
                row(Colour.class, EXACT, Colour.BLUE),
                row(Explicit.class, EXACT, new Explicit(1, 2)),
                row(Blob.class, EXACT, new Blob(new byte[] {0, -1})),
                row(generic("box"), EXACT, new Box<>(1L), new Box<>("polluted")),
                row(Checked.class, IF_READ, new Checked(1, "a")),
                row(Cents.class, IF_READ, new Cents(new BigDecimal("1.50")), new Cents(new BigDecimal("1.51"))),
                row(Swapped.class, UNKNOWN, new Swapped(1, 2), new Swapped(1, 1)),
                row(Stripped.class, UNKNOWN, new Stripped(" a")),
                row(Counted.class, UNKNOWN, new Counted(1)),
                row(Mixed.class, UNKNOWN, new Mixed("a", "b")),
                row(Chosen.class, UNKNOWN, new Chosen(2, 1)),
                row(Negated.class, UNKNOWN, new Negated(1), new Negated(0)),
                row(Crossed.class, UNKNOWN, new Crossed(1, 2)),
                row(Scrambled.class, UNKNOWN, new Scrambled(new Blob(new byte[1]))),
                row(generic("countedBox"), UNKNOWN, new Box<>(new Counted(1))));
    }

    static Stream<Row> values() {
        Set<String> backwards = new LinkedHashSet<>(List.of("b", "a"));
        return Stream.concat(
                keys(),
                Stream.of(
                        row(Plain.class, EXACT, new Plain(1, Double.NaN, null, Colour.BLUE, Optional.empty())),
                        row(generic("list"), EXACT, Arrays.asList(null, Optional.empty(), Optional.of("a"))),
                        row(Clean.class, IF_READ, new Clean.None(), new Clean.Some(new Checked(1, "a"))),
                        row(Copied.class, IF_READ, new Copied(List.of("b", "a"), backwards, Map.of("b", 1L, "a", 2L))),
                        row(SortedInPlace.class, IF_READ, new SortedInPlace(new ArrayList<>(backwards))),
                        row(generic("colours"), IF_READ, EnumSet.allOf(Colour.class)),
                        row(generic("byColour"), IF_READ, new EnumMap<>(Map.of(Colour.BLUE, List.of(1L)))),
                        new Row(generic("collection"), IF_READ, collections()),
                        new Row(generic("set"), IF_READ, only(Set.class)),
                        new Row(generic("sequenced"), IF_READ, only(SequencedSet.class)),
                        new Row(generic("sorted"), IF_READ, only(SortedSet.class)),
                        new Row(generic("tags"), IF_READ, alteredSets()),
                        new Row(generic("map"), IF_READ, maps()),
                        row(Tainted.class, UNKNOWN, new Tainted.None(), new Tainted.Some(new Counted(1))),
                        row(
                                CopiedIfSequenced.class,
                                UNKNOWN,
                                new CopiedIfSequenced(new CopyOnWriteArraySet<>(backwards))),
                        row(CopiedAsSet.class, UNKNOWN, new CopiedAsSet(backwards))));
    }

    private static List<Collection<String>> collections() {
        List<Collection<String>> all = new ArrayList<>(List.of(
                new ArrayList<>(),
                new ArrayDeque<>(),
                new PriorityQueue<>(),
                new HashSet<>(),
                new LinkedHashSet<>(),
                new TreeSet<>(),
                new TreeSet<>(Comparator.reverseOrder()),
                new TreeSet<>(String.CASE_INSENSITIVE_ORDER),
                new ConcurrentSkipListSet<>(),
                new CopyOnWriteArraySet<>(),
                ConcurrentHashMap.newKeySet(),
                Collections.newSetFromMap(new IdentityHashMap<>())));
        all.forEach(each -> each.addAll(List.of("b", "a", "C", "A".toLowerCase(Locale.ROOT))));
        all.addAll(all.stream().map(Collections::unmodifiableCollection).toList());
        all.addAll(List.of(Set.of(), Set.of("a"), Set.of("b", "a", "c"), new HashSet<>(Arrays.asList("a", null))));
        return all;
    }

    private static List<?> only(Class<?> type) {
        return collections().stream().filter(type::isInstance).toList();
    }

    private static List<Map<String, String>> maps() {
        List<Map<String, String>> all = new ArrayList<>(List.of(
                new HashMap<>(),
                new LinkedHashMap<>(),
                new TreeMap<>(),
                new TreeMap<>(Comparator.reverseOrder()),
                new TreeMap<>(String.CASE_INSENSITIVE_ORDER),
                new ConcurrentHashMap<>(),
                new IdentityHashMap<>()));
        List.of("b", "a", "C", "A".toLowerCase(Locale.ROOT)).forEach(key -> all.forEach(map -> map.put(key, key)));
        all.addAll(all.stream().map(Collections::unmodifiableMap).toList());
        return all;
    }

    /** When they are read, the first merges its elements, and the second sorts them anew. */
    private static List<Set<Tags>> alteredSets() {
        List<String> changed = new ArrayList<>(List.of("a"));
        Set<Tags> unsorted = new TreeSet<>(List.of(new Tags(changed), new Tags(List.of("b"))));
        changed.set(0, "c");
        return List.of(Set.of(new Tags(List.of("a")), new Tags(new ArrayDeque<>(List.of("a")))), unsorted);
    }

    @ParameterizedTest
    @MethodSource("keys")
    void aKeyHasTheVerdictOfTheFullCheck(Row row) {
        Codec<Object> keys = Codecs.of(row.type());

        assertThat(keys.fidelity()).isEqualTo(row.expected());
        withSamples(row, keys).forEach(key -> compare(keys, Codecs.of((Type) Long.class), key, 1L));
    }

    @ParameterizedTest
    @MethodSource("values")
    void aValueHasTheVerdictOfTheFullCheck(Row row) {
        Codec<Object> values = Codecs.ofImmutable(row.type(), FidelityTest.class, new Version(Version.NEWEST));

        assertThat(values.fidelity()).isEqualTo(row.expected());
        withSamples(row, values).forEach(value -> compare(Codecs.of((Type) Long.class), values, 1L, value));
    }

    private static List<Object> withSamples(Row row, Codec<Object> codec) {
        List<Object> all = new ArrayList<>(row.values());
        for (int seed = 0; seed < 20; seed++) {
            Optional.ofNullable(codec.sample(new HostileRandom(seed))).ifPresent(all::add);
        }
        return all;
    }

    private static void compare(Codec<Object> keys, Codec<Object> values, Object key, Object value) {
        Layout<Object, Object> layout = new Layout<>("Rows.rows", StoredMap.class, keys, values);
        Bytes at;
        try {
            at = layout.encodeKey(key);
        } catch (UnfitException | ClassCastException e) {
            return; // No check is reached.
        }
        for (int level : List.of(8, 9)) {
            Supplier<Boolean> put = () -> !layout.encodeValue(at, value).isEmpty();
            assertThat(verdict(level, put))
                    .as("%s = %s at level %d", key, value, level)
                    .isEqualTo(verdict(level, () -> passesFullCheck(layout, values, at, value)));
        }
    }

    private static boolean passesFullCheck(
            Layout<Object, Object> layout, Codec<Object> values, Bytes key, Object value) {
        try {
            byte[] bytes = values.encode(value);
            Object read =
                    layout.decodeValue(Bytes.wrap(Layout.join(layout.version().toArray(), bytes)));
            return Arrays.equals(values.encode(read), bytes)
                    && layout.encodeKey(layout.decodeKey(key)).equals(key);
        } catch (UnfitException e) {
            throw e;
        } catch (RuntimeException e) {
            return false;
        }
    }

    private static String verdict(int level, Supplier<Boolean> check) {
        ServiceScope scope = new ServiceScope((map, client, range) -> {}, client -> Optional.empty(), client -> false);
        try {
            return scope.call(new CallRules(level, Limits.defaults()), check::get) ? ACCEPTED : ALTERED;
        } catch (UnfitException e) {
            return e.getMessage().startsWith(ALTERED) ? ALTERED : e.getMessage();
        }
    }
}
