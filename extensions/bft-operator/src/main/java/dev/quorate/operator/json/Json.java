package dev.quorate.operator.json;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Reads JSON strictly and within limits, and writes it. Thread-safe. */
public final class Json {
    private static final int MAX_DEPTH = 64;
    private static final int MAX_NUMBER_LENGTH = 100;
    private static final int MAX_STRING_LENGTH = 20_000_000;

    /** A tree takes far more memory than its text. */
    private static final int MAX_TOKENS = 250_000;

    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private static final JsonMapper MAPPER = JsonMapper.builder(JsonFactory.builderWithJackson2Defaults()
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNestingDepth(MAX_DEPTH)
                            .maxNumberLength(MAX_NUMBER_LENGTH)
                            .maxStringLength(MAX_STRING_LENGTH)
                            .maxTokenCount(MAX_TOKENS)
                            .build())
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    // The keys of maps are names, too. They must not pile up in a table.
                    .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
                    .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
                    .build())
            .configureForJackson2()
            .build();

    /** Writes one value. */
    @FunctionalInterface
    public interface Content {
        void writeTo(JsonGenerator out);
    }

    private Json() {}

    /** Reads UTF-8. Throws an {@link IllegalArgumentException} that says what is wrong. */
    public static JsonNode read(byte[] bytes) {
        try {
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
            if (text.indexOf(0) >= 0) {
                throw new CharacterCodingException(); // UTF-16 without a byte order mark.
            }
            return read(text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text);
        } catch (CharacterCodingException e) {
            throw new Mistake("The body is not text in UTF-8. Send it in that encoding", e);
        }
    }

    /** Parses a JSON text. */
    public static JsonNode read(String text) {
        try (JsonParser parser = MAPPER.createParser(text)) {
            JsonNode json = MAPPER.reader(new Exponents()).readTree(parser);
            if (json == null || parser.nextToken() != null) {
                throw new Mistake("Send exactly one JSON value");
            }
            return json;
        } catch (StreamConstraintsException e) {
            throw new Mistake(
                    "The JSON exceeds a limit, so send less: "
                            + e.getOriginalMessage().replaceFirst(", from `.*`", ""),
                    e);
        } catch (JacksonException e) {
            TokenStreamLocation at = e.getLocation();
            // Jackson's advice is about its own options, which the caller cannot set.
            String why = e.getOriginalMessage()
                    .replaceFirst("(?s)(: enable `| \\((not recognized as|start marker|for \\w+ starting)).*", "");
            throw new Mistake(
                    "Invalid JSON in line " + at.getLineNr() + ", column " + at.getColumnNr() + ": " + why, e);
        }
    }

    /** One line in UTF-8, with its line break. */
    public static byte[] write(Content content) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        write(content, bytes);
        return bytes.toByteArray();
    }

    /** Writes one line to a stream, which stays open. */
    public static void write(Content content, OutputStream stream) {
        try (JsonGenerator out = MAPPER.createGenerator(stream)) {
            out.setCharacterEscapes(LineBreaks.ESCAPES);
            content.writeTo(out);
            out.writeRaw('\n');
        }
    }

    /** One line in ASCII, without its line break, so that it survives any terminal's encoding. */
    public static String ascii(Content content) {
        StringWriter text = new StringWriter();
        try (JsonGenerator out =
                MAPPER.writer().with(JsonWriteFeature.ESCAPE_NON_ASCII).createGenerator(text)) {
            content.writeTo(out);
        }
        return text.toString();
    }

    /** Indented and in ASCII, so that it survives any terminal's encoding. */
    public static String pretty(JsonNode json) {
        return MAPPER.writerWithDefaultPrettyPrinter()
                        .with(JsonWriteFeature.ESCAPE_NON_ASCII)
                        .writeValueAsString(json)
                + "\n";
    }

    public static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    /** The schema of one of JSON's types. */
    public static ObjectNode schema(String type) {
        return object().put("type", type);
    }

    /** The schema with this name in the description. */
    public static ObjectNode reference(String name) {
        return object().put("$ref", "#/components/schemas/" + name);
    }
}
