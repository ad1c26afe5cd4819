package dev.quorate.operator.inspect;

import dev.quorate.operator.cli.CliException;
import java.io.PrintWriter;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** {@code --[no-]strict}, for the commands that rely on evidence. */
public final class StrictOption {
    @Option(
            names = "--strict",
            negatable = true,
            defaultValue = "true",
            fallbackValue = "true", // Otherwise picocli would swap the meanings of the two spellings.
            description =
                    "Refuse evidence that may be forged or undone (default: on). --no-strict only warns, for old evidence that you trust.")
    private boolean isStrict;

    boolean isOn() {
        return isStrict;
    }

    /** Throws, except under {@code --no-strict}. */
    void requireAccepted(String doubt) {
        if (isStrict) {
            throw CliException.mistake(doubt + ". To accept it anyway, pass --no-strict");
        }
    }

    /** Returns a listener that refuses a doubt, or prints it under {@code --no-strict}. */
    public Consumer<String> refusingOrWarning(PrintWriter out) {
        return doubt -> {
            requireAccepted(doubt);
            out.println("warning: " + doubt);
        };
    }
}
