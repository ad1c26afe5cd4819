package dev.quorate.monitor;

import java.util.Collection;
import java.util.HexFormat;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/** Writes a JSON object, whatever the locale is. */
final class Json {
    private final StringJoiner members = new StringJoiner(",", "{", "}");

    /** @param value null, an integer, a boolean, a string, another object, or a collection of those */
    Json with(String name, Object value) {
        members.add(quote(name) + ":" + write(value));
        return this;
    }

    private static String write(Object value) {
        if (value instanceof String text) {
            return quote(text);
        } else if (value instanceof Collection<?> values) {
            return values.stream().map(Json::write).collect(Collectors.joining(",", "[", "]"));
        }
        return String.valueOf(value);
    }

    private static String quote(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        for (int at = 0; at < text.length(); at++) {
            char next = text.charAt(at);
            if (next < ' ' || next == '"' || next == '\\') {
                quoted.append("\\u").append(HexFormat.of().toHexDigits(next));
            } else {
                quoted.append(next);
            }
        }
        return quoted.append('"').toString();
    }

    @Override
    public String toString() {
        return members.toString();
    }
}
