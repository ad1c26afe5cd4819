package dev.quorate.operator.json;

import java.util.Optional;
import java.util.function.Function;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * How the values of one type are read, written and described. The three are made in one place, so that they agree.
 *
 * @param reader gets no null. Throws an {@link IllegalArgumentException} that says what it expects
 * @param writer gets no null
 */
public record Mapping(ObjectNode schema, Function<JsonNode, Object> reader, Writer writer, Absence absence) {
    /** Writes a value. */
    @FunctionalInterface
    public interface Writer {
        void write(Object value, JsonGenerator out);
    }

    /** What JSON's null stands for. */
    public enum Absence {
        /** Nothing. */
        REFUSED,
        NULL,
        /** Null, in a member that may also be left out. */
        OPTIONAL_NULL,
        /** An empty {@code Optional}. Such a member may also be left out. */
        EMPTY;

        boolean mayBeLeftOut() {
            return this == OPTIONAL_NULL || this == EMPTY;
        }
    }

    Mapping(ObjectNode schema, Function<JsonNode, Object> reader, Writer writer) {
        this(schema, reader, writer, Absence.REFUSED);
    }

    /** Throws an {@link IllegalArgumentException} that names the place of a mistake. */
    public Object read(JsonNode json) {
        if (!json.isNull() && !json.isMissingNode()) {
            return reader.apply(json);
        } else if (absence == Absence.EMPTY) {
            return Optional.empty();
        }
        require(json.isNull() || absence.mayBeLeftOut(), "this member, but it is missing");
        require(absence != Absence.REFUSED, "a value, not null");
        return null;
    }

    /** Reads a member or an element. */
    Object read(JsonNode json, Object place) {
        try {
            return read(json);
        } catch (IllegalArgumentException e) {
            String message = String.valueOf(e.getMessage());
            throw new Mistake("/" + place + (message.startsWith("/") ? "" : ": ") + message, e);
        }
    }

    public void write(Object value, JsonGenerator out) {
        if (value == null) {
            out.writeNull();
        } else {
            writer.write(value, out);
        }
    }

    /** Reads an argument of a command or a query, in which a string has no quotes. */
    public Object parse(String text) {
        return read(isText() ? new StringNode(text) : Json.read(text));
    }

    /** The same type, with null as a further value. */
    Mapping orNull(Absence meaning) {
        ObjectNode either = Json.object();
        either.putArray("anyOf").add(schema).add(Json.schema("null"));
        return new Mapping(either, reader, writer, meaning);
    }

    /** Whether its JSON is a string. */
    public boolean isText() {
        return schema.path("type").asString("").equals("string");
    }

    /** The mapping of a type that is made from this one, and has the same JSON. */
    Mapping as(Function<Object, Object> make, Function<Object, Object> takeApart) {
        return new Mapping(
                schema,
                json -> make.apply(reader.apply(json)),
                (value, out) -> writer.write(takeApart.apply(value), out));
    }

    static void require(boolean condition, String expected) {
        if (!condition) {
            throw new Mistake("expected " + expected);
        }
    }
}
