package dev.quorate.operator.cli;

import java.util.Optional;

/** How much this process should log. {@code bft-logging} reads it once, when the first logger is made. */
public final class LogLevel {
    private static volatile Optional<String> chosen = Optional.ofNullable(System.getenv("LOG_LEVEL"));
    private static volatile boolean isServer;

    private LogLevel() {}

    /** For a program whose users set the level in another way than with the variable {@code LOG_LEVEL}. */
    public static void choose(Optional<String> level) {
        chosen = level;
    }

    /** This process is a replica or a gateway. */
    public static void onServing() {
        isServer = true;
    }

    public static Optional<String> chosen() {
        return chosen;
    }

    public static boolean isServer() {
        return isServer;
    }
}
