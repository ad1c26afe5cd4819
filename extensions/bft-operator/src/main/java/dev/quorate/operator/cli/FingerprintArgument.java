package dev.quorate.operator.cli;

import dev.quorate.core.Fingerprint;
import java.util.Map;
import java.util.Stack;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/** The value of {@code --fingerprint}. */
public final class FingerprintArgument implements ParsedArgument<Fingerprint> {
    public static final String DESCRIPTION = "The cluster fingerprint that you confirmed with the other parties."
            + " The files in DIR must match it, and list everything on your card.";

    /** Joins groups that were pasted without quotes. */
    public static final class Groups implements IParameterPreprocessor {
        private static final int DIGITS = 2 * Fingerprint.BYTES;

        @Override
        public boolean preprocess(Stack<String> args, CommandSpec command, ArgSpec option, Map<String, Object> info) {
            StringBuilder joined = new StringBuilder();
            while (joined.length() < DIGITS && !args.isEmpty() && args.peek().matches("\\p{XDigit}{4}")) {
                joined.append(args.pop());
            }
            if (!joined.isEmpty()) {
                args.push(joined.toString());
            }
            return false;
        }
    }

    @Override
    public Fingerprint parse(String text) {
        return Fingerprint.parse(text);
    }
}
