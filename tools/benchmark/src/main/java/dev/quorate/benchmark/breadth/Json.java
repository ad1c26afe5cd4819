package dev.quorate.benchmark.breadth;

import java.util.List;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.ToStringSerializer;

/** Lists of rows in the gateway's JSON, where a {@code long} is a string. */
final class Json {
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .addModule(new SimpleModule().addSerializer(long.class, ToStringSerializer.instance))
            .build();

    private Json() {}

    static String of(List<Row> rows) {
        return MAPPER.writeValueAsString(rows);
    }

    static List<Row> rows(String json) {
        return List.of(MAPPER.readValue(json, Row[].class));
    }
}
