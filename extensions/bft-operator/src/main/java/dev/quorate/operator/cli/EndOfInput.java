package dev.quorate.operator.cli;

import dev.quorate.crypto.threads.Schedulers;
import picocli.CommandLine.Option;

/** The hidden option that stops a server at the end of its input. That end comes when its parent process exits, even after a kill. */
public final class EndOfInput {
    public static final String OPTION = "--until-end-of-input";

    @Option(names = OPTION, hidden = true)
    private boolean isSet;

    /** Call this first, or an orphan could write to a directory that the next run deletes. */
    public void watch() {
        if (isSet) {
            Schedulers.runAtEndOf(System.in, "end-of-input", () -> System.exit(0));
        }
    }
}
