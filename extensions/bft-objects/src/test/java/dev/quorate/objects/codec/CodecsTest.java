package dev.quorate.objects.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.objects.UnfitException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CodecsTest {
    sealed interface Shape {}

    record Circle(double radius) implements Shape {}

    record Text(String text, char first) implements Shape {}

    private record Versioned<V>(V value, long version) {}

    private record Everything(
            boolean flag,
            byte octet,
            short small,
            int number,
            long large,
            float single,
            Double precise,
            BigInteger integer,
            BigDecimal decimal,
            Instant instant,
            Duration duration,
            LocalDate date,
            LocalTime time,
            LocalDateTime both,
            UUID id,
            DayOfWeek day,
            Optional<String> perhaps,
            List<Shape> shapes,
            Deque<Integer> waiting,
            Set<String> names,
            Map<DayOfWeek, Versioned<List<Long>>> byDay,
            SortedMap<String, Boolean> sorted) {}

    private static final Codec<Everything> CODEC = Codecs.of(Everything.class);

    @Test
    void everyValueComesBack() {
        Random random = new Random(1);
        for (int i = 0; i < 300; i++) {
            Everything value = CODEC.sample(random);
            byte[] bytes = CODEC.encode(value);
            Everything read = CODEC.decode(bytes);
            assertThat(read).usingRecursiveComparison().isEqualTo(value);
            assertThat(CODEC.encode(read)).isEqualTo(bytes);
        }
    }

    /** Or a client could send one that the replicas read, and cannot write into their state. */
    @Test
    void whateverIsReadIsWrittenAsItWas() {
        Random random = new Random(2);
        int accepted = 0;
        for (int i = 0; i < 3_000; i++) {
            byte[] bytes = CODEC.encode(CODEC.sample(random));
            bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
            try {
                assertThat(CODEC.encode(CODEC.decode(bytes))).isEqualTo(bytes);
                accepted++;
            } catch (IllegalArgumentException e) {
                assertThat(e).hasMessageContaining("Everything");
            }
        }
        assertThat(accepted).isBetween(300, 2_700);
    }

    @Test
    void textThatIsNoUnicodeComesBackToo() {
        Codec<String> text = Codecs.of(String.class);
        for (String each : List.of("", "ä€😀", "half \ud83d", "\ude00\ud83d?", "\u0000")) {
            assertThat(text.decode(text.encode(each))).isEqualTo(each);
        }
        assertThat(text.decode(text.encode(null))).isNull();
    }

    private record Held(Map<String, Integer> map) {}

    @Test
    void equalMapsWithoutAnOrderHaveEqualBytes() {
        Codec<Held> codec = Codecs.of(Held.class);
        List<String> keys =
                new ArrayList<>(List.of("Aa", "BB", "C#", "x", "y")); // Three of them have the same hash code.
        Map<String, Integer> one = new HashMap<>();
        keys.forEach(key -> one.put(key, 1));
        Collections.reverse(keys);
        Map<String, Integer> other = new HashMap<>(1 << 10);
        keys.forEach(key -> other.put(key, 1));

        assertThat(new ArrayList<>(one.keySet())).isNotEqualTo(new ArrayList<>(other.keySet()));
        assertThat(codec.encode(new Held(one))).isEqualTo(codec.encode(new Held(other)));
    }

    @Test
    void mapsKeepTheirOrder() {
        Codec<Held> codec = Codecs.of(Held.class);
        Map<String, Integer> arrival = new LinkedHashMap<>(Map.of("b", 1));
        arrival.put("a", 2);
        Map<String, Integer> read =
                codec.decode(codec.encode(new Held(arrival))).map();
        assertThat(read.keySet()).containsExactly("b", "a");

        Map<String, Integer> sorted =
                codec.decode(codec.encode(new Held(new TreeMap<>(arrival)))).map();
        sorted.put("aa", 3);
        assertThat(sorted.keySet()).containsExactly("a", "aa", "b");
    }

    private record Sorted(SortedMap<String, Integer> map) {}

    @Test
    void aComparatorGivesTheOrderButIsNotWritten() {
        TreeMap<String, Integer> descending = new TreeMap<>(Comparator.reverseOrder());
        descending.putAll(Map.of("a", 1, "b", 2));
        Codec<Held> codec = Codecs.of(Held.class);

        assertThat(codec.decode(codec.encode(new Held(descending))).map().keySet())
                .containsExactly("b", "a");
        assertThatThrownBy(() -> Codecs.of(Sorted.class).encode(new Sorted(descending)))
                .hasMessageContaining("sorted by a comparator");
    }

    private record Any(Collection<String> elements) {}

    /** In this order, "b" comes after "aa"; in the order of their bytes, before it. */
    @Test
    void viewsKeepTheirOrderUnlessItMayBeAHashTables() {
        Map<String, String> pairs = Map.of("aa", "aa", "b", "b", "ccc", "ccc");
        TreeMap<String, String> tree = new TreeMap<>(pairs);
        Map<String, String> linked = new LinkedHashMap<>(tree);
        Map<DayOfWeek, String> days =
                new EnumMap<>(Map.of(DayOfWeek.MONDAY, "aa", DayOfWeek.FRIDAY, "b", DayOfWeek.SUNDAY, "ccc"));
        Codec<Any> codec = Codecs.of(Any.class);
        for (Collection<String> ordered : List.of(
                tree.keySet(),
                tree.values(),
                tree.tailMap("a").values(), // Its class is that of pairs.values().
                linked.keySet(),
                linked.values(),
                days.values(),
                Collections.unmodifiableCollection(tree.values()),
                Collections.unmodifiableSet(tree.tailMap("a").keySet()),
                Collections.unmodifiableMap(tree).values(),
                Collections.synchronizedMap(linked).keySet())) {
            assertThat(codec.decode(codec.encode(new Any(ordered))).elements()).containsExactly("aa", "b", "ccc");
        }
        for (Collection<String> unordered : List.of(
                pairs.keySet(),
                pairs.values(),
                Set.copyOf(pairs.keySet()),
                new HashMap<>(pairs).values(),
                new ConcurrentHashMap<>(pairs).keySet(),
                Collections.unmodifiableSet(new HashSet<>(pairs.keySet())),
                Collections.unmodifiableMap(new HashMap<>(pairs)).values())) {
            assertThat(codec.decode(codec.encode(new Any(unordered))).elements())
                    .containsExactly("b", "aa", "ccc");
        }
        assertThat(codec.encode(new Any(Set.of("aa", "b")))).isEqualTo(codec.encode(new Any(Set.of("b", "aa"))));
    }

    private record Days(Map<DayOfWeek, Integer> days) {}

    @Test
    void mapsOfEnumsKeepTheOrderOfTheirConstants() {
        Codec<Days> codec = Codecs.of(Days.class);
        Days read = codec.decode(codec.encode(new Days(new EnumMap<>(Map.of(DayOfWeek.SUNDAY, 1)))));
        read.days().put(DayOfWeek.MONDAY, 2);
        assertThat(read.days().keySet()).containsExactly(DayOfWeek.MONDAY, DayOfWeek.SUNDAY);
    }

    /** In the first addition, 1E+1000000000 would take all memory, and stop every replica. */
    @Test
    void numbersFromClientsHaveSmallExponents() {
        Codec<BigDecimal> codec = Codecs.of(BigDecimal.class);
        byte[] huge = codec.encode(new BigDecimal("1E+1000000000"));
        assertThatThrownBy(() -> codec.decode(huge)).isInstanceOf(IllegalArgumentException.class);
    }

    /** A length that is not there must not be allocated. */
    @Test
    void lengthsAreNotBelieved() {
        Codec<Held> codec = Codecs.of(Held.class);
        byte[] many = {1, 1, 0, -1, -1, -1, -1, 7};
        assertThatThrownBy(() -> codec.decode(many)).isInstanceOf(IllegalArgumentException.class);
        Codec<byte[]> bytes = Codecs.of(byte[].class);
        assertThatThrownBy(() -> bytes.decode(Arrays.copyOfRange(many, 2, 8)))
                .isInstanceOf(IllegalArgumentException.class);
    }

    // --- what has no codec

    private record Node(List<Node> children) {}

    private record Hashed(HashMap<String, String> map) {}

    private record Raw(@SuppressWarnings("rawtypes") List list) {}

    private record Keys(Map<Held, String> map) {}

    private record Zoned(ZonedDateTime time) {}

    private interface Names extends List<String> {}

    private record Derived(Names names) {}

    private record Wild(Set<? super String> set) {}

    @ParameterizedTest
    @ValueSource(classes = {Node.class, Hashed.class, Raw.class, Keys.class, Zoned.class, Wild.class, Derived.class})
    void typesThatCannotBeWrittenEquallyAreRefused(Class<?> type) {
        String component = type.getRecordComponents()[0].getName();
        assertThatThrownBy(() -> Codecs.of(type))
                .isInstanceOf(UnfitException.class)
                .hasMessageContaining(type.getSimpleName() + "." + component + ": ");
    }

    @Test
    void theHintSaysWhatToUse() {
        assertThatThrownBy(() -> Codecs.of(Hashed.class)).hasMessageContaining("use a TreeMap, or a LinkedHashMap");
        assertThatThrownBy(() -> Codecs.of(HashSet.class)).hasMessageContaining("with its type arguments");
        assertThatThrownBy(() -> Codecs.of(Keys.class)).hasMessageContaining("let it implement Comparable<Held>");
        assertThatThrownBy(() -> Codecs.of(Node.class)).hasMessageContaining("contains itself");
    }

    private sealed interface Result<T> {}

    private record Ok<V>(List<V> values) implements Result<V> {}

    private record Failed<E>(String why) implements Result<E> {}

    private record Answers(Result<Long> number, Result<String> text, Result<String> none) {}

    @Test
    void aSealedInterfaceMayBeGeneric() {
        Codec<Answers> codec = Codecs.of(Answers.class);
        Answers answers = new Answers(new Ok<>(List.of(1L)), new Ok<>(List.of("a")), new Failed<>("no"));

        assertThat(codec.decode(codec.encode(answers))).isEqualTo(answers);
    }
}
