package dev.quorate.operator.json;

import java.lang.reflect.Type;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;

/** Invents the arguments of a call that a trial suggests. */
public final class ExampleCall {
    /** With this hidden option, a gateway prints a command for curl. */
    public static final String OPTION = "--suggest-call";

    private static final Map<Class<?>, String> VALUES = Map.of(
            String.class, "\"example\"",
            int.class, "1",
            Integer.class, "1",
            long.class, "1",
            Long.class, "1",
            boolean.class, "true",
            Boolean.class, "true",
            Optional.class, "null");

    private ExampleCall() {}

    /** Returns a JSON object. Empty if a type has no obvious value, and for a write without arguments, which may clear everything. */
    public static Optional<String> arguments(Map<String, Type> parameters, boolean isReadOnly) {
        StringJoiner json = new StringJoiner(", ", "{", "}");
        for (Map.Entry<String, Type> parameter : parameters.entrySet()) {
            String value = VALUES.get(JsonType.of(parameter.getValue()).raw());
            if (value == null) {
                return Optional.empty();
            }
            json.add("\"" + parameter.getKey() + "\": " + value);
        }
        return Optional.of(json.toString()).filter(_ -> isReadOnly || !parameters.isEmpty());
    }
}
