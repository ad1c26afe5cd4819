package dev.quorate.sample.kv.cli;

import dev.quorate.operator.cli.CliException;
import java.util.List;
import java.util.Locale;

/** How much is logged, as the environment variable {@code KV_LOG} says and {@link LogSetup} reads it. */
final class LogLevel {
    static final String VARIABLE = "KV_LOG";
    static final String OF_TRANSPORT = "kv.transportLog";
    private static final List<String> KNOWN = List.of("OFF", "ERROR", "WARN", "INFO", "DEBUG", "TRACE", "ALL");

    private LogLevel() {}

    /** Sets the level for this process, which has not logged yet; {@code usual} is the one if nobody said. */
    static void choose(String usual) {
        choose(usual, usual);
    }

    /** Sets the level for this process, with another usual one for what concerns connections. */
    static void choose(String usual, String usualOfTransport) {
        System.setProperty(VARIABLE, of(System.getenv(VARIABLE), usual));
        System.setProperty(OF_TRANSPORT, of(System.getenv(VARIABLE), usualOfTransport));
    }

    /** The level that a string names. Logback would take one that it does not know for DEBUG. */
    static String of(String text, String usual) {
        String level = text == null || text.isBlank() ? usual : text.strip().toUpperCase(Locale.ROOT);
        if (!KNOWN.contains(level)) {
            throw CliException.mistake(VARIABLE + " is '" + text + "', but must be one of " + String.join(", ", KNOWN));
        }
        return level;
    }
}
