package dev.quorate.operator.json;

import static dev.quorate.operator.json.Mapping.require;

import dev.quorate.objects.codec.ArgumentLimits;
import dev.quorate.objects.codec.Untyped;
import java.lang.invoke.MethodType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.YearMonth;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The types that have no parts. What JavaScript would round is a string. */
final class Scalars {
    /** Parsing takes quadratic time. The replicas accept no longer number. */
    private static final int MAX_DIGITS = 10_000;

    /** JavaScript may already have rounded a larger number. */
    private static final long MAX_SAFE_INTEGER = (1L << 53) - 1;

    private static final String INTEGER = "^-?[0-9]+$";
    private static final List<String> NOT_FINITE = List.of("NaN", "Infinity", "-Infinity");
    private static final Map<Class<?>, Mapping> ALL = new HashMap<>();

    static {
        // Common generators fail on a result of the type null.
        ALL.put(Void.class, new Mapping(Json.object(), json -> null, (value, out) -> out.writeNull()));
        ALL.put(
                Boolean.class,
                new Mapping(Json.schema("boolean"), Scalars::truth, (value, out) -> out.writeBoolean((Boolean) value)));
        integer(Byte.class, Byte.MIN_VALUE, Byte.MAX_VALUE, value -> (byte) value);
        integer(Short.class, Short.MIN_VALUE, Short.MAX_VALUE, value -> (short) value);
        integer(Integer.class, Integer.MIN_VALUE, Integer.MAX_VALUE, value -> value);
        floating(Float.class, Float::valueOf, (value, out) -> out.writeNumber((Float) value));
        floating(Double.class, Double::valueOf, (value, out) -> out.writeNumber((Double) value));

        text(String.class, "a string", text -> text);
        text(Character.class, "a string of one UTF-16 character", Scalars::character);
        text(byte[].class, "a string of bytes in Base64", Base64.getDecoder()::decode)
                .put("contentEncoding", "base64");
        longs();
        matching(BigInteger.class, "an integer in a string, such as \"12\"", INTEGER, BigInteger::new);
        matching(
                BigDecimal.class,
                "a decimal in a string, such as \"12.50\"",
                "^-?[0-9]+(\\.[0-9]+)?([eE][-+]?[0-9]+)?$",
                BigDecimal::new);
        matching(
                UUID.class,
                "a UUID with its hyphens",
                "^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}$",
                UUID::fromString);

        text(Instant.class, "a time such as \"2030-01-31T12:00:00Z\"", spaced(Instant::parse))
                .put("format", "date-time");
        text(OffsetDateTime.class, "a time such as \"2030-01-31T12:00:00+01:00\"", spaced(OffsetDateTime::parse))
                .put("format", "date-time");
        text(LocalDate.class, "a date such as \"2030-01-31\"", LocalDate::parse).put("format", "date");
        text(LocalTime.class, "a time such as \"12:00:00\"", LocalTime::parse);
        text(LocalDateTime.class, "a time such as \"2030-01-31T12:00:00\"", spaced(LocalDateTime::parse));
        text(YearMonth.class, "a month such as \"2030-01\"", YearMonth::parse);
        text(Duration.class, "a duration such as \"PT1H30M\"", Duration::parse);
        text(Period.class, "a period such as \"P1Y2M3D\"", Period::parse);
    }

    private Scalars() {}

    /** Empty for any other type. */
    static Optional<Mapping> of(Class<?> type) {
        if (type.isEnum()) {
            return Optional.of(constants(type));
        }
        return Optional.ofNullable(ALL.get(MethodType.methodType(type).wrap().returnType()));
    }

    private static Mapping constants(Class<?> type) {
        Map<String, Object> constants = new LinkedHashMap<>();
        for (Object constant : type.getEnumConstants()) {
            constants.put(((Enum<?>) constant).name(), constant);
        }
        ObjectNode schema = Json.schema("string");
        constants.keySet().forEach(schema.putArray("enum")::add);
        String expected = "one of " + constants.keySet();
        return new Mapping(
                schema,
                json -> {
                    require(json.isString() && constants.containsKey(json.stringValue()), expected);
                    return constants.get(json.stringValue());
                },
                (value, out) -> out.writeString(((Enum<?>) value).name()));
    }

    /** RFC 3339 allows a space between date and time, and Python and SQL write one. */
    private static <T> Function<String, T> spaced(Function<String, T> parse) {
        return text -> parse.apply(text.replace(' ', 'T'));
    }

    private static boolean truth(JsonNode json) {
        require(json.isBoolean(), "true or false");
        return json.booleanValue();
    }

    private static char character(String text) {
        require(text.length() == 1, "one character");
        return text.charAt(0);
    }

    private static <T> void integer(Class<T> type, int min, int max, IntFunction<T> narrow) {
        String expected = "an integer from " + min + " to " + max + ", without quotes";
        ALL.put(
                type,
                new Mapping(
                        Json.schema("integer").put("minimum", min).put("maximum", max),
                        json -> {
                            // JSON Schema counts 12.0 as an integer.
                            boolean isInt = json.canConvertToExactIntegral() && json.canConvertToInt();
                            require(isInt && json.intValue() >= min && json.intValue() <= max, expected);
                            return narrow.apply(json.intValue());
                        },
                        (value, out) -> out.writeNumber(((Number) value).intValue())));
    }

    /** The schema's type stays a string, since results share it and generated clients would otherwise get a union. */
    private static void longs() {
        String expected =
                "an integer of 64 bits in a string, such as \"12\"; a request may omit the quotes up to a magnitude of 2^53-1";
        matching(Long.class, expected, INTEGER, Long::valueOf);
        Mapping quoted = ALL.get(Long.class);
        Function<JsonNode, Object> reader =
                json -> isSafeInteger(json) ? json.longValue() : quoted.reader().apply(json);
        ALL.put(Long.class, new Mapping(quoted.schema(), reader, quoted.writer()));
    }

    /** Excludes a number with a decimal point or an exponent, whose fraction the parser may have rounded away. */
    private static boolean isSafeInteger(JsonNode json) {
        return json.isIntegralNumber()
                && json.canConvertToLong()
                && json.longValue() >= -MAX_SAFE_INTEGER
                && json.longValue() <= MAX_SAFE_INTEGER;
    }

    private static <T extends Number> void floating(Class<T> type, Function<String, T> parse, Mapping.Writer writer) {
        ObjectNode schema = Json.object();
        ArrayNode forms = schema.putArray("anyOf")
                .add(Json.schema("number").put("format", type == Float.class ? "float" : "double"));
        NOT_FINITE.forEach(forms.addObject().put("type", "string").putArray("enum")::add);
        ALL.put(
                type,
                new Mapping(
                        schema,
                        json -> {
                            require(
                                    json.isNumber() || NOT_FINITE.contains(json.asString("")),
                                    "a number without quotes");
                            T value = parse.apply(json.asString(""));
                            require(json.isString() || Double.isFinite(value.doubleValue()), "a smaller number");
                            return value;
                        },
                        writer));
    }

    private static <T> void matching(Class<T> type, String expected, String regex, Function<String, T> parse) {
        Pattern pattern = Pattern.compile(regex);
        Function<String, T> checked = text -> {
            require(text.length() <= MAX_DIGITS && pattern.matcher(text).matches(), expected);
            return parse.apply(text);
        };
        text(type, expected, checked).put("pattern", regex).put("maxLength", MAX_DIGITS);
    }

    /** Returns its schema. */
    @SuppressWarnings("UnusedException") // The parsers' messages repeat the input, which may be huge.
    private static <T> ObjectNode text(Class<T> type, String expected, Function<String, T> parse) {
        ObjectNode schema = type == String.class
                ? Json.schema("string")
                : Json.schema("string").put("description", expected);
        ALL.put(
                type,
                new Mapping(
                        schema,
                        json -> {
                            require(json.isString(), expected);
                            T value;
                            try {
                                value = parse.apply(json.stringValue());
                            } catch (IllegalArgumentException | DateTimeException | ArithmeticException e) {
                                throw new Mistake("expected " + expected);
                            }
                            ArgumentLimits.requireSmall(value);
                            Exponents.charge(json, value);
                            return value;
                        },
                        (value, out) -> out.writeString(Untyped.text(value))));
        return schema;
    }
}
