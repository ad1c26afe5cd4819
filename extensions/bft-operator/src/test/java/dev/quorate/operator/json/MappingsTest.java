package dev.quorate.operator.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.objects.evolution.SinceVersion;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.YearMonth;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@SuppressWarnings("SameNameButDifferent") // One test is about that.
class MappingsTest {
    enum Color {
        RED,
        BLUE {}
    }

    sealed interface Result<T> {}

    record Ok<T>(T value) implements Result<T> {}

    record Failed<T>(String why, Optional<T> part) implements Result<T> {}

    sealed interface Shape {}

    enum Plain implements Shape {
        DOT {}
    }

    record Box(int side) implements Shape {}

    /** Its components name the types of the cases. */
    @SuppressWarnings({"ArrayRecordComponent", "NonApiType"})
    record Types(
            boolean truth,
            byte tiny,
            short small,
            int integer,
            long wide,
            Long boxed,
            float single,
            double real,
            char letter,
            String text,
            byte[] bytes,
            BigInteger big,
            BigDecimal decimal,
            UUID id,

            Instant instant,
            OffsetDateTime offset,
            LocalDate date,
            LocalTime time,
            LocalDateTime local,
            YearMonth month,
            Duration duration,
            Period period,
            Color color,
            Box box,
            Shape shape,
            Result<List<Long>> result,
            Optional<Long> optional,
            Optional<Optional<Long>> twice,
            List<String> list,
            ArrayDeque<Integer> deque,
            Set<String> set,
            LinkedHashSet<String> linked,
            Map<String, Long> map,
            SortedMap<BigDecimal, Color> prices) {}

    private final Mappings mappings = new Mappings();

    private Mapping mapping(String name) throws NoSuchMethodException {
        Method accessor = Types.class.getDeclaredMethod(name);
        JsonType type = JsonType.declared(accessor.getAnnotatedReturnType(), accessor);
        return mappings.of(name.equals("boxed") ? type : type.with(JsonType.Nullness.NON_NULL));
    }

    private String again(String name, String json) throws NoSuchMethodException {
        Mapping mapping = mapping(name);
        Object value = mapping.read(Json.read(json.getBytes(UTF_8)));
        Type declared = Types.class.getDeclaredMethod(name).getReturnType();
        assertThat(value == null
                        || MethodType.methodType((Class<?>) declared)
                                .wrap()
                                .returnType()
                                .isInstance(value))
                .isTrue();
        return new String(Json.write(out -> mapping.write(value, out)), UTF_8).strip();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        truth    | true
        tiny     | -128
        small    | 32767
        integer  | -2147483648
        wide     | "9223372036854775807"
        boxed    | null
        single   | 0.1
        real     | -0.0
        real     | "NaN"
        single   | "-Infinity"
        letter   | "é"
        text     | "a\\n\\uD800\\u2028\\u0085"
        bytes    | "AP/+"
        big      | "-123456789012345678901234567890"
        decimal  | "12.50"
        decimal  | "0.000000010"
        decimal  | "1E+1000"
        id       | "123e4567-e89b-12d3-a456-426614174000"
        instant  | "2030-01-31T12:00:00.000000001Z"
        offset   | "2030-01-31T12:00:00+01:00"
        date     | "2030-01-31"
        time     | "12:00:00"
        local    | "2030-01-31T12:00:00"
        month    | "+12030-01"
        duration | "PT1H0.5S"
        period   | "P1Y2M3D"
        color    | "BLUE"
        shape    | {"Box":{"side":1}}
        shape    | {"Plain":"DOT"}
        result   | {"Ok":{"value":["1"]}}
        result   | {"Failed":{"why":"x","part":null}}
        optional | "1"
        optional | null
        twice    | [null]
        twice    | ["1"]
        twice    | null
        list     | ["b",null,"b"]
        deque    | [2,1]
        linked   | ["b","a"]
        map      | {"a":"1"}
        prices   | [{"key":"1.50","value":"RED"}]
        """)
    void aValueComesBackUnchanged(String name, String json) throws Exception {
        assertThat(again(name, json)).isEqualTo(json);
    }

    @Test
    void aLongMayBeASafeIntegerWithoutQuotes() throws Exception {
        for (String number : List.of("0", "9007199254740991", "-9007199254740991")) {
            assertThat(again("wide", number)).isEqualTo('"' + number + '"');
        }
    }

    @Test
    void otherCommonSpellingsMeanTheSame() throws Exception {
        assertThat(again("integer", "1200.0")).isEqualTo("1200");
        assertThat(again("instant", "\"2030-01-31 13:00:00+01:00\"")).isEqualTo("\"2030-01-31T12:00:00Z\"");
    }

    @Test
    void theOrderOfAMapOrASetDoesNotMakeAnotherCall() throws Exception {
        assertThat(again("map", "{\"b\":\"1\",\"a\":\"2\"}")).isEqualTo("{\"a\":\"2\",\"b\":\"1\"}");
        assertThat(again("set", "[\"b\",\"a\"]")).isEqualTo("[\"a\",\"b\"]");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        truth    | "true"                         | true or false
        tiny     | 128                            | from -128 to 127
        integer  | 1.5                            | an integer
        integer  | 4294967297                     | an integer
        integer  | null                           | not null
        wide     | 9007199254740992               | in a string
        wide     | -9007199254740992              | in a string
        wide     | -9223372036854775808           | in a string
        wide     | 18446744073709551617           | in a string
        wide     | 9007199254740990.5             | in a string
        wide     | "9223372036854775808"          | 64 bits
        wide     | "١"                            | 64 bits
        single   | 1e39                           | a smaller number
        real     | 1e999                          | a smaller number
        real     | "1"                            | without quotes
        letter   | "ab"                           | one UTF-16 character
        text     | 1                              | a string
        bytes    | "a-_b"                         | Base64
        decimal  | "1,5"                          | a decimal
        id       | "1-1-1-1-1"                    | a UUID
        date     | "2030-02-30"                   | a date
        color    | "red"                          | [RED, BLUE]
        box      | {}                             | /side: expected this member
        box      | {"side":1,"sid":1}             | but it has 'sid'
        box      | {"side":1,"side":2}            | Duplicate
        box      | {"side":1} {}                  | exactly one
        shape    | {"Box":{"side":1},"Plain":"DOT"} | one of the members
        result   | {"Ok":{"value":["1",2.5]}}     | /Ok/value/1: expected an integer
        set      | ["a","a"]                      | only once
        set      | [null]                         | no null
        prices   | [{"key":"1","value":"RED"},{"key":"1.0","value":"RED"}] | only once
        prices   | [null]                         | not null
        """)
    void aMistakeIsNamed(String name, String json, String message) {
        assertThatThrownBy(() -> again(name, json))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }

    @Test
    void jsonHasLimits() throws Exception {
        assertThat(Json.read("[".repeat(64) + "]".repeat(64)).isArray()).isTrue();
        for (String json :
                List.of("[".repeat(65) + "]".repeat(65), "1".repeat(101), "[" + "0,".repeat(250_000) + "0]")) {
            assertThatThrownBy(() -> Json.read(json)).hasMessageContaining("exceeds a limit");
        }
        assertThat(again("big", '"' + "1".repeat(9_800) + '"')).hasSize(9_802);
        assertThatThrownBy(() -> again("big", '"' + "1".repeat(10_001) + '"'))
                .hasMessageContaining("expected an integer");
    }

    record Unseen(
            Optional<BigDecimal> decimal,
            Optional<BigInteger> integer,
            Optional<LinkedHashSet<LocalDateTime>> times,
            Optional<LinkedHashMap<LocalDateTime, Integer>> counts) {
        Unseen {
            if (decimal != null) {
                throw new IllegalStateException("the constructor has run");
            }
        }
    }

    @Test
    void noConstructorSeesWhatTheReplicasWouldRefuse() {
        // The two halves of these nanoseconds cancel out in the hash code.
        List<String> colliding = LongStream.range(0, 40)
                .mapToObj(i -> "'" + LocalDate.EPOCH.atTime(LocalTime.ofNanoOfDay(i << 32 | i)) + "'")
                .toList();
        Map.of(
                        "'decimal':'1e1000'",
                        "the constructor has run",
                        "'decimal':'1e1001'",
                        "/decimal: the number's exponent",
                        "'decimal':'0e-99999999'",
                        "/decimal: the number's exponent",
                        "'decimal':'" + "1".repeat(1300) + "'",
                        "/decimal: the number's digits",
                        "'integer':'" + "1".repeat(9900) + "'",
                        "/integer: the number's digits",
                        "'times':" + colliding,
                        "/times: too many keys",
                        "'counts':"
                                + colliding.stream()
                                        .map(key -> "{'value':1,'key':" + key + "}")
                                        .toList(),
                        "/counts: too many keys")
                .forEach((member, message) -> assertThatThrownBy(
                                () -> mappings.of(Unseen.class).read(Json.read("{" + member.replace('\'', '"') + "}")))
                        .hasMessageStartingWith(message));
    }

    @Test
    void onlyUtf8IsRead() throws Exception {
        assertThat(again("text", "\uFEFF\"é\"")).isEqualTo("\"é\"");
        for (Charset other : List.of(StandardCharsets.ISO_8859_1, StandardCharsets.UTF_16, StandardCharsets.UTF_16LE)) {
            String json = other.equals(StandardCharsets.UTF_16LE) ? "\"e\"" : "\"é\"";
            assertThatThrownBy(() -> Json.read(json.getBytes(other))).hasMessageContaining("UTF-8");
        }
    }

    @Test
    void aSchemaFollowsTheTypeArguments() throws Exception {
        assertThat(mapping("result").schema()).isEqualTo(Json.reference("Result_List_Long"));
        assertThat(mappings.schemas().at("/Result_List_Long/oneOf/0/properties/Ok"))
                .isEqualTo(Json.reference("Ok_List_Long"));
        assertThat(mappings.schemas().at("/Ok_List_Long/properties/value/anyOf/0/items/anyOf/0"))
                .isEqualTo(mapping("wide").schema());
        assertThat(mappings.schemas().at("/Failed_List_Long/required")).hasToString("[\"why\"]");
    }

    @Test
    void recordsWithOneNameHaveSchemasOfTheirOwn() {
        record Box(String label) {}
        assertThat(mappings.of(Box.class).schema())
                .isNotEqualTo(mappings.of(MappingsTest.Box.class).schema());
    }

    @Test
    void everyScalarOfObjectsHasAMapping() throws Exception {
        Field all = Class.forName("dev.quorate.objects.codec.Scalars").getDeclaredField("ALL");
        assertThat(((Map<?, ?>) Mappings.open(all).get(null)).keySet())
                .isNotEmpty()
                .allMatch(type -> Scalars.of((Class<?>) type).isPresent());
    }

    @Test
    void theExponentsOfOneBodyShareALimit() {
        Mapping decimals = mappings.of(JsonType.generic(List.class, BigDecimal.class));
        String many = Collections.nCopies(1100, "\"1e1000\"").toString();
        assertThatThrownBy(() -> decimals.read(Json.read(many))).hasMessageContaining("in all numbers together");
        assertThat((List<?>) decimals.read(Json.read(many.replace("1000", "900"))))
                .hasSize(1100);
        assertThat((List<?>)
                        mappings.of(JsonType.generic(List.class, String.class)).read(Json.read(many)))
                .hasSize(1100);
    }

    record Order(
            List<? extends Color> colors, @SinceVersion(1) int count) {
        Order(List<? extends Color> colors) {
            this(colors, 1);
        }
    }

    @Test
    void anEarlierCallerLeavesOutALaterComponent() {
        Mapping mapping = mappings.of(Order.class);

        assertThat(mapping.read(Json.read("{\"colors\":[\"RED\"]}".getBytes(UTF_8))))
                .isEqualTo(new Order(List.of(Color.RED), 1));
        assertThat(mapping.read(Json.read("{\"colors\":[],\"count\":2}".getBytes(UTF_8))))
                .isEqualTo(new Order(List.of(), 2));
        assertThat(mappings.schemas().at("/Order/required").toString()).isEqualTo("[\"colors\"]");
    }
}
