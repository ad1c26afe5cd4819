package dev.quorate.benchmark.compare;

import dev.quorate.operator.cli.CliException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The kinds of call, in the order in which they are measured. */
enum Call {
    WRITES(100, false),
    ORDERED_READS(0, false),
    FAST_READS(0, false),
    LOCAL_READS(0, false),
    GATEWAY_READS(0, false),
    MIXED_5(5, false),
    MIXED_50(50, false),
    HOT_5(5, true),
    HOT_50(50, true);

    final int writePercent;

    /** Whether most calls go to a few keys. */
    final boolean isHot;

    Call(int writePercent, boolean isHot) {
        this.writePercent = writePercent;
        this.isHot = isHot;
    }

    /** Whether reads and writes go to the same keys. */
    boolean isMixed() {
        return writePercent > 0 && this != WRITES;
    }

    static Call named(String name) {
        return Stream.of(values())
                .filter(call -> call.toString().equals(name))
                .findAny()
                .orElseThrow(() ->
                        CliException.mistake("there are no calls '" + name + "': choose from " + List.of(values())));
    }

    String noun() {
        return this == WRITES ? "write" : isMixed() ? "call" : "read";
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
