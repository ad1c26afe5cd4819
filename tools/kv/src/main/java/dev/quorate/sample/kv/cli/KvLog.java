package dev.quorate.sample.kv.cli;

import dev.quorate.operator.cli.CliException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The environment variable that says how much {@code kv} logs. */
final class KvLog {
    static final String VARIABLE = "KV_LOG";
    private static final List<String> KNOWN = List.of("OFF", "ERROR", "WARN", "INFO", "DEBUG", "TRACE", "ALL");

    private KvLog() {}

    /** The level that the variable's value names; empty if it is null or blank. */
    static Optional<String> level(String text) {
        Optional<String> level = Optional.ofNullable(text)
                .filter(given -> !given.isBlank())
                .map(given -> given.strip().toUpperCase(Locale.ROOT));
        if (level.isPresent() && !KNOWN.contains(level.get())) {
            throw CliException.mistake(VARIABLE + " is '" + text + "', but must be one of " + String.join(", ", KNOWN));
        }
        return level;
    }
}
