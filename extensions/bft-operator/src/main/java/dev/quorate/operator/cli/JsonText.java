package dev.quorate.operator.cli;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.codec.Untyped;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Writes {@link Untyped} values as JSON. The text is ASCII, so that no value can steer a terminal or break a line. */
public final class JsonText {
    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            // The text is in memory already.
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .build())
            .build();

    /** More than any line of an export has. */
    private static final int MAX_MEMBERS = 100;

    /** Also matches an escaped backslash, so that the text after it is not taken for an escape. */
    private static final Pattern ESCAPED_SURROGATE = Pattern.compile("\\\\(?:\\\\|u([dD][89a-fA-F]\\p{XDigit}{2}))");

    private JsonText() {}

    /** Writes a value without a line break, and without flushing. */
    public static void write(Object value, Writer to) {
        try (JsonGenerator out = JSON.createGenerator(to)
                .disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET)
                .disable(JsonGenerator.Feature.FLUSH_PASSED_TO_STREAM)) {
            generate(value, out);
        } catch (IOException e) {
            throw CliException.failure("the output is incomplete: " + e.getMessage(), e);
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

    private static void generate(Object value, JsonGenerator out) throws IOException {
        if (value instanceof Map<?, ?> members) {
            out.writeStartObject();
            for (Map.Entry<?, ?> member : members.entrySet()) {
                out.writeFieldName((String) member.getKey());
                generate(member.getValue(), out);
            }
            out.writeEndObject();
        } else if (value instanceof List<?> elements) {
            out.writeStartArray();
            for (Object element : elements) {
                generate(element, out);
            }
            out.writeEndArray();
        } else if (value instanceof String text
                && text.codePoints().anyMatch(c -> Character.getType(c) == Character.SURROGATE)) {
            // Parsers such as jq stop at half a surrogate pair.
            ByteBuffer units = ByteBuffer.allocate(text.length() * Character.BYTES);
            units.asCharBuffer().put(text);
            generate(Map.of("utf16Bytes", units.array()), out);
        } else if (value instanceof Long || value instanceof Instant) {
            out.writeString(Untyped.text(value));
        } else {
            out.writeObject(value instanceof Bytes bytes ? bytes.unsafeArray() : value);
        }
    }

    /** The members of the one small object in a string: strings as they are, and others as JSON. Empty for any other text. */
    public static Map<String, String> members(String text) {
        Map<String, String> members = new TreeMap<>();
        try (JsonParser in = JSON.createParser(text)) {
            boolean isObject = in.nextToken() == JsonToken.START_OBJECT;
            while (isObject && members.size() < MAX_MEMBERS && in.nextToken() == JsonToken.FIELD_NAME) {
                members.put(in.currentName(), in.nextToken().isScalarValue() ? in.getText() : copy(in));
            }
            return in.nextToken() == null ? members : Map.of();
        } catch (IOException e) {
            return Map.of();
        }
    }

    /** Whether one whole JSON value is what {@link #write} makes of {@code value}, apart from white space and the spelling of scalars. */
    public static boolean represents(String json, Object value) {
        String expected = of(value);
        if (json.equals(expected)) {
            return true;
        }
        try (JsonParser given = JSON.createParser(json);
                JsonParser wanted = JSON.createParser(expected)) {
            return given.nextToken() == wanted.nextToken() && copy(given).equals(copy(wanted));
        } catch (IOException e) {
            return false;
        }
    }

    /** Whether not even the first value in a string is whole. */
    public static boolean isCut(String text) {
        try (JsonParser in = JSON.createParser(text)) {
            in.nextToken();
            in.skipChildren();
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    private static String copy(JsonParser in) throws IOException {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = JSON.createGenerator(text)) {
            out.copyCurrentStructure(in);
        }
        return text.toString();
    }

    /** The one object in a string, as maps, lists, strings, booleans and null. A number becomes its text. Empty for any other text. */
    public static Map<String, Object> read(String text) {
        // A map's key may have half a surrogate pair, which Jackson refuses in a name if it is escaped.
        String unescaped = ESCAPED_SURROGATE
                .matcher(text)
                .replaceAll(found ->
                        found.group(1) == null ? "$0" : Character.toString(Integer.parseInt(found.group(1), 16)));
        try (JsonParser in = JSON.createParser(unescaped)) {
            Map<String, Object> members = in.nextToken() == JsonToken.START_OBJECT ? readObject(in) : Map.of();
            return in.nextToken() == null ? members : Map.of();
        } catch (IOException e) {
            return Map.of();
        }
    }

    private static Map<String, Object> readObject(JsonParser in) throws IOException {
        Map<String, Object> members = Untyped.object();
        while (in.nextToken() == JsonToken.FIELD_NAME) {
            members.put(in.currentName(), readValue(in.nextToken(), in));
        }
        return members;
    }

    private static Object readValue(JsonToken first, JsonParser in) throws IOException {
        return switch (first) {
            case START_OBJECT -> readObject(in);
            case START_ARRAY -> {
                List<Object> elements = new ArrayList<>();
                while (in.nextToken() != JsonToken.END_ARRAY) {
                    elements.add(readValue(in.currentToken(), in));
                }
                yield elements;
            }
            case VALUE_NULL -> null;
            case VALUE_TRUE, VALUE_FALSE -> in.getBooleanValue();
            default -> in.getText();
        };
    }
}
