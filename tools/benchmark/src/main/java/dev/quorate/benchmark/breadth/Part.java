package dev.quorate.benchmark.breadth;

import dev.quorate.operator.cli.CliException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** What {@code --parts} selects, in the order in which it runs. The reads need all rows, so deleting comes after them. */
enum Part {
    LOAD,
    SCANS,
    INDEX,
    PAGING,
    GATEWAY_READS,
    DELETE,
    VALUES,
    GATEWAY_JSON;

    static Part named(String name) {
        return Stream.of(values())
                .filter(part -> part.toString().equals(name))
                .findFirst()
                .orElseThrow(
                        () -> CliException.mistake("--parts has no '" + name + "': choose from " + List.of(values())));
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
