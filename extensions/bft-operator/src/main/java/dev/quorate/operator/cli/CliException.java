package dev.quorate.operator.cli;

/** Ends a command with one line for the person who typed it, and an exit code. */
public final class CliException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** It did not work: no quorum, a replica that died. */
    public static final int FAILURE = 1;
    /** Invalid arguments or input file. */
    public static final int MISTAKE = 2;
    /** The key is not there, or the condition did not hold. */
    public static final int NOT_THERE = 3;

    private final int exitCode;

    private CliException(int exitCode, String message, Throwable cause) {
        super(message, cause);
        this.exitCode = exitCode;
    }

    public static CliException failure(String message) {
        return new CliException(FAILURE, message, null);
    }

    public static CliException failure(String message, Throwable cause) {
        return new CliException(FAILURE, message, cause);
    }

    public static CliException mistake(String message) {
        return new CliException(MISTAKE, message, null);
    }

    public static CliException mistake(String message, Throwable cause) {
        return new CliException(MISTAKE, message, cause);
    }

    public static CliException notThere(String message) {
        return new CliException(NOT_THERE, message, null);
    }

    public int exitCode() {
        return exitCode;
    }

    /** Throws if the value of an option is out of its range. */
    public static void requireRange(String option, int value, int min, int max) {
        if (value < min || value > max) {
            throw mistake(option + " is " + value + ", but must be from " + min + " to " + max);
        }
    }
}
