package dev.quorate.operator.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.NullUnmarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** What is accepted, and what the schema says, for each way to declare nullness. */
class NullnessTest {
    @NullMarked
    interface Marked {
        record Box<T extends @Nullable Object>(T content) {}

        record Row(String name, @Nullable String note) {}

        String plain();

        @Nullable
        String nullable();

        List<String> list();

        List<@Nullable String> sparse();

        Map<String, Row> rows();

        Box<String> full();

        Box<@Nullable String> hollow();

        Unmarked.Row unmarked();

        @NullUnmarked
        String exempt();
    }

    interface Unmarked {
        record Row(
                String name, @NonNull String id, @Nullable String note) {}
    }

    private final Mappings mappings = new Mappings();

    private Mapping mapping(String name) throws NoSuchMethodException {
        Method method = Marked.class.getMethod(name);
        return mappings.of(JsonType.declared(method.getAnnotatedReturnType(), method));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        plain    | null                        | false
        nullable | null                        | true
        exempt   | null                        | true
        list     | [null]                      | false
        sparse   | [null]                      | true
        rows     | {"a":null}                  | false
        rows     | {"a":{"name":null}}         | false
        rows     | {"a":{"name":""}}           | true
        full     | {"content":null}            | false
        hollow   | {"content":null}            | true
        unmarked | {"name":null,"id":""}       | true
        unmarked | {"name":"","id":null}       | false
        unmarked | {"id":""}                   | false
        """)
    void aNullIsAcceptedExactlyWhereTheSchemaAllowsIt(String name, String json, boolean isAllowed) throws Exception {
        Mapping mapping = mapping(name);

        assertThat(fits(Json.read(json), mapping.schema())).isEqualTo(isAllowed);
        assertThat(catchThrowable(() -> mapping.read(Json.read(json))) == null).isEqualTo(isAllowed);
    }

    /** As much of JSON Schema as these cases need. */
    private boolean fits(JsonNode value, JsonNode schema) {
        if (schema.has("$ref")) {
            return fits(
                    value, mappings.schemas().get(schema.get("$ref").asString().replaceAll(".*/", "")));
        } else if (schema.has("anyOf")) {
            return schema.get("anyOf").valueStream().anyMatch(one -> fits(value, one));
        }
        return switch (schema.get("type").asString()) {
            case "null" -> value.isNull();
            case "array" -> value.isArray() && value.valueStream().allMatch(each -> fits(each, schema.get("items")));
            case "object" ->
                value.isObject()
                        && schema.path("required").valueStream().allMatch(name -> value.has(name.asString()))
                        && value.propertyStream()
                                .allMatch(member -> fits(
                                        member.getValue(),
                                        schema.has("properties")
                                                ? schema.get("properties").get(member.getKey())
                                                : schema.get("additionalProperties")));
            default -> value.isString();
        };
    }
}
