package dev.quorate.monitor;

import java.io.StringWriter;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** Collects a JSON object, in the order of its members. */
final class Json {
    private static final JsonFactory FACTORY =
            JsonFactory.builderWithJackson2Defaults().build();

    private final Map<String, Object> members = new LinkedHashMap<>();

    /** @param value null, a number, a boolean, a string, another object, or a collection of those */
    Json with(String name, Object value) {
        members.put(name, value);
        return this;
    }

    private static void write(Object value, JsonGenerator out) {
        switch (value) {
            case Json object -> {
                out.writeStartObject();
                object.members.forEach((name, member) -> write(member, out.writeName(name)));
                out.writeEndObject();
            }
            case Collection<?> values -> {
                out.writeStartArray();
                values.forEach(each -> write(each, out));
                out.writeEndArray();
            }
            case Double number -> out.writeNumber(number);
            case Number number -> out.writeNumber(number.toString());
            case Boolean truth -> out.writeBoolean(truth);
            case null, default -> out.writeString((String) value);
        }
    }

    @Override
    public String toString() {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
            write(this, out);
        }
        return text.toString();
    }
}
