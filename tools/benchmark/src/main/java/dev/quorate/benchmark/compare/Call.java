package dev.quorate.benchmark.compare;

import dev.quorate.operator.cli.CliException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The kinds of call, in the order in which they are measured. Fast reads go after the ordered calls, because allowing them makes the others costlier. */
enum Call {
    WRITES,
    ORDERED_READS,
    FAST_READS,
    LOCAL_READS;

    static Call named(String name) {
        return Stream.of(values())
                .filter(call -> call.toString().equals(name))
                .findAny()
                .orElseThrow(() ->
                        CliException.mistake("there are no calls '" + name + "': choose from " + List.of(values())));
    }

    String noun() {
        return this == WRITES ? "write" : "read";
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
