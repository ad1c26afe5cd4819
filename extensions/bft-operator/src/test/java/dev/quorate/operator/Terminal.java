package dev.quorate.operator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.operator.cli.OneLineErrors;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.regex.Pattern;
import picocli.CommandLine;

/** Runs an operator's commands, and keeps what they print. */
record Terminal(StringWriter out) {
    Terminal() {
        this(new StringWriter());
    }

    /** Runs a command, and returns its exit code. */
    int run(String... args) {
        return OneLineErrors.in(new CommandLine(new OperatorCommand()))
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(out, true))
                .execute(args);
    }

    /** The first fingerprint that a command has printed. */
    static String fingerprintIn(String printed) {
        return Pattern.compile("(\\p{XDigit}{4}-){9}\\p{XDigit}{4}")
                .matcher(printed)
                .results()
                .findFirst()
                .orElseThrow()
                .group();
    }

    /** Runs a command that has to end with that exit code, and returns what it has printed. */
    String expect(int exitCode, String... args) {
        int before = out.getBuffer().length();
        int ended = run(args);
        String printed = out.getBuffer().substring(before);
        assertThat(ended).as("%s: %s", List.of(args), printed).isEqualTo(exitCode);
        return printed;
    }
}
