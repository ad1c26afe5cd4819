package dev.quorate.operator.cli;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.files.UserFiles;
import dev.quorate.objects.codec.Untyped;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;

/** Writes {@link Untyped} values as JSON. The text is ASCII, so that no value can steer a terminal or break a line. */
public final class JsonText {
    private static final int MAX_DEPTH = 1000;

    private static final JsonFactory JSON = JsonFactory.builderWithJackson2Defaults()
            .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
            .disable(StreamWriteFeature.AUTO_CLOSE_TARGET, StreamWriteFeature.FLUSH_PASSED_TO_STREAM)
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
            // The text is in memory already.
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(MAX_DEPTH)
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .maxTokenCount(Long.MAX_VALUE) // Makes the parser count them.
                    .build())
            .streamWriteConstraints(
                    StreamWriteConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
            .build();

    /** A parsed value takes up to 100 bytes of heap. */
    private static final int MAX_TOKENS = UserFiles.HEAP_SHARE_BYTES / 16;
    /** More than any line of an export has. */
    private static final int MAX_MEMBERS = 100;

    /** Also matches an escaped backslash, so that the text after it is not taken for an escape. */
    private static final Pattern ESCAPED_SURROGATE = Pattern.compile("\\\\(?:\\\\|u([dD][89a-fA-F]\\p{XDigit}{2}))");

    /** A number as the text spells it. Only its reader knows whether it stands for a {@code float} or for something else. */
    public record Numeral(String text) {
        @Override
        public String toString() {
            return text;
        }
    }

    private JsonText() {}

    /** Writes a value without a line break, and without flushing. */
    public static void write(Object value, Writer to) {
        try (JsonGenerator out = JSON.createGenerator(ObjectWriteContext.empty(), to)) {
            generate(value, out);
        } catch (JacksonIOException e) {
            throw CliException.failure("the output is incomplete: " + e.getOriginalMessage(), e);
        }
    }

    /** What {@link #write} writes. */
    public static String of(Object value) {
        StringWriter text = new StringWriter();
        write(value, text);
        return text.toString();
    }

    /** Prints an object with one member in each line. */
    public static void print(Map<String, Object> members, PrintWriter out) {
        String before = "{";
        for (Map.Entry<String, Object> member : members.entrySet()) {
            out.printf("%s%n  \"%s\": ", before, member.getKey());
            write(member.getValue(), out);
            before = ",";
        }
        out.printf("%n}%n").flush();
    }

    private static void generate(Object value, JsonGenerator out) {
        switch (value) {
            case Map<?, ?> members -> {
                out.writeStartObject();
                for (Map.Entry<?, ?> member : members.entrySet()) {
                    out.writeName((String) member.getKey());
                    generate(member.getValue(), out);
                }
                out.writeEndObject();
            }
            case List<?> elements -> {
                out.writeStartArray();
                for (Object element : elements) {
                    generate(element, out);
                }
                out.writeEndArray();
            }
            case String text
            when hasHalfAPair(text) -> {
                // Parsers such as jq stop at half a surrogate pair.
                ByteBuffer units = ByteBuffer.allocate(text.length() * Character.BYTES);
                units.asCharBuffer().put(text);
                generate(Map.of("utf16Bytes", units.array()), out);
            }
            case Numeral number -> out.writeNumber(number.text());
            case Long _, Instant _ -> out.writeString(Untyped.text(value));
            case String text -> out.writeString(text);
            case Bytes bytes -> out.writeBinary(bytes.unsafeArray());
            case byte[] bytes -> out.writeBinary(bytes);
            case Boolean truth -> out.writeBoolean(truth);
            case Float number -> out.writeNumber(number);
            case Double number -> out.writeNumber(number);
            case Number number -> out.writeNumber(number.toString());
            case null -> out.writeNull();
            default -> throw new IllegalArgumentException(value.getClass() + " has no JSON");
        }
    }

    private static boolean hasHalfAPair(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))) {
                return !StandardCharsets.UTF_8.newEncoder().canEncode(text);
            }
        }
        return false;
    }

    /** Whether a text is one object that {@link #shows} these members. */
    public static boolean represents(String json, Map<String, Object> members) {
        return json.equals(of(members)) || shows(readExactly(json), members);
    }

    /** Whether something that {@link #readExactly} has read is what {@link #write} makes of a value, however a JDK or tool spells it or orders its members. */
    public static boolean shows(Object shown, Object value) {
        return switch (value) {
            case Map<?, ?> members ->
                shown instanceof Map<?, ?> given
                        && given.keySet().equals(members.keySet())
                        && members.keySet().stream().allMatch(name -> shows(given.get(name), members.get(name)));
            case List<?> elements ->
                shown instanceof List<?> given
                        && given.size() == elements.size()
                        && IntStream.range(0, given.size()).allMatch(i -> shows(given.get(i), elements.get(i)));
            // Java 19 changed the digits of many floats and doubles.
            case Float number
            when shown instanceof Numeral given -> Float.isFinite(number) && number.equals(Float.valueOf(given.text()));
            case Double number
            when shown instanceof Numeral given ->
                Double.isFinite(number) && number.equals(Double.valueOf(given.text()));
            case null, default -> of(shown).equals(of(value));
        };
    }

    /** Whether not even the first value in a string is whole. */
    public static boolean isCut(String text) {
        try (JsonParser in = JSON.createParser(ObjectReadContext.empty(), text)) {
            in.nextToken();
            in.skipChildren();
            return false;
        } catch (JacksonException e) {
            return true;
        }
    }

    /**
     * Parses a JSON object into maps, lists, strings, booleans and null. A number becomes its text. Returns an empty map unless the text is
     * exactly one object with at most {@code MAX_MEMBERS} members.
     */
    public static Map<String, Object> read(String text) {
        return read(text, name -> true, number -> number);
    }

    /** Like {@link #read}, but all other members are null, so that their values need no heap. */
    public static Map<String, Object> readOnly(String text, Set<String> names) {
        return read(text, names::contains, number -> number);
    }

    /** Like {@link #read}, but a number becomes a {@link Numeral}, so that it differs from a string. */
    public static Map<String, Object> readExactly(String text) {
        return read(text, name -> true, Numeral::new);
    }

    /** What {@link #read} would make of an object's JSON after a tool has sorted all members. Spares most of the writing and parsing. */
    public static Map<String, Object> sortedAsRead(Map<?, ?> members) {
        Map<String, Object> sorted = new TreeMap<>();
        members.forEach((name, value) -> sorted.put((String) name, asRead(value)));
        return sorted;
    }

    private static Object asRead(Object value) {
        if (value == null || value instanceof Boolean || (value instanceof String text && !hasHalfAPair(text))) {
            return value;
        } else if (value instanceof Number) {
            return value.toString();
        } else if (value instanceof Map<?, ?> members) {
            return sortedAsRead(members);
        } else if (value instanceof List<?> elements) {
            return elements.stream().map(JsonText::asRead).toList();
        }
        return read(of(Map.of("", value))).get("");
    }

    private static Map<String, Object> read(String text, Predicate<String> isWanted, Function<String, Object> numbers) {
        Map<String, Object> members = Untyped.object();
        long maxTokens = MAX_TOKENS;
        try (JsonParser in = JSON.createParser(ObjectReadContext.empty(), unescapeSurrogates(text))) {
            boolean isObject = in.nextToken() == JsonToken.START_OBJECT;
            while (isObject && members.size() <= MAX_MEMBERS && in.nextToken() == JsonToken.PROPERTY_NAME) {
                String name = in.currentName();
                if (isWanted.test(name)) {
                    members.put(name, readValue(in.nextToken(), in, maxTokens, numbers));
                } else {
                    members.put(name, null);
                    in.nextToken();
                    long before = in.currentTokenCount();
                    maxTokens += in.skipChildren().currentTokenCount() - before;
                }
            }
            return in.nextToken() == null ? members : Map.of();
        } catch (JacksonException e) {
            return Map.of();
        }
    }

    /** A map's key may have half a surrogate pair, which Jackson refuses in a name if it is escaped. */
    private static String unescapeSurrogates(String text) {
        if (!text.contains("\\uD") && !text.contains("\\ud")) {
            return text;
        }
        return ESCAPED_SURROGATE
                .matcher(text)
                .replaceAll(found ->
                        found.group(1) == null ? "$0" : Character.toString(Integer.parseInt(found.group(1), 16)));
    }

    private static Object readValue(JsonToken first, JsonParser in, long maxTokens, Function<String, Object> numbers) {
        if (in.currentTokenCount() > maxTokens) {
            throw CliException.mistake(
                    "the JSON has too many values for this heap. If it is the right file, raise Java's -Xmx");
        }
        return switch (first) {
            case START_OBJECT -> {
                Map<String, Object> members = Untyped.object();
                while (in.nextToken() == JsonToken.PROPERTY_NAME) {
                    members.put(in.currentName(), readValue(in.nextToken(), in, maxTokens, numbers));
                }
                yield members;
            }
            case START_ARRAY -> {
                List<Object> elements = new ArrayList<>();
                while (in.nextToken() != JsonToken.END_ARRAY) {
                    elements.add(readValue(in.currentToken(), in, maxTokens, numbers));
                }
                yield elements;
            }
            case VALUE_NULL -> null;
            case VALUE_TRUE, VALUE_FALSE -> in.getBooleanValue();
            case VALUE_STRING -> in.getString();
            default -> numbers.apply(in.getString());
        };
    }
}
