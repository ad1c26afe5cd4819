package dev.quorate.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.OneLineErrors;
import java.io.PrintWriter;
import java.io.StringWriter;
import picocli.CommandLine;

/** Runs commands with wrong options in the test's JVM. */
public final class Mistakes {
    private Mistakes() {}

    /** Returns the message with which the command refuses the arguments. */
    public static String of(Object command, String... args) {
        StringWriter errors = new StringWriter();
        int exitCode = OneLineErrors.in(new CommandLine(command))
                .setErr(new PrintWriter(errors, true))
                .execute(args);
        assertThat(exitCode).as("%s", errors).isEqualTo(CliException.MISTAKE);
        return errors.toString();
    }
}
