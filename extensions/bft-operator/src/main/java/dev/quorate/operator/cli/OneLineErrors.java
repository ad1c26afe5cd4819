package dev.quorate.operator.cli;

import dev.quorate.core.ConfigException;
import dev.quorate.core.InvocationException;
import dev.quorate.crypto.SignerException;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.objects.UnfitException;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IExecutionStrategy;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Turns every error of a command into one line and an exit code. If the program has an option {@code --verbose}, that shows
 * where the error arose, too.
 */
public final class OneLineErrors implements IParameterExceptionHandler, IExecutionExceptionHandler {
    public static final String INCOMPLETE = "the output is incomplete: the disk is full, or the reader closed the pipe";

    private static final String VERBOSE = "--verbose";

    private final List<Class<?>> expected;

    private OneLineErrors(List<Class<?>> expected) {
        this.expected = expected;
    }

    /**
     * Has all commands of a program explain their errors like that.
     *
     * @param expected exceptions of the program's own whose messages are for people
     */
    public static CommandLine in(CommandLine program, Class<?>... expected) {
        OneLineErrors errors = new OneLineErrors(Stream.concat(
                        Stream.of(
                                CliException.class,
                                ConfigException.class,
                                InvocationException.class,
                                SignerException.class),
                        Stream.of(expected))
                .toList());
        IExecutionStrategy commands = program.getExecutionStrategy();
        return program.setParameterExceptionHandler(errors)
                .setExecutionExceptionHandler(errors)
                .setExecutionStrategy(
                        parsed -> requireOutput(parsed.commandSpec().commandLine(), commands.execute(parsed)));
    }

    /** Java's writers swallow errors. Without this, a command whose output hit a full disk or a closed pipe would succeed. */
    private static int requireOutput(CommandLine program, int exitCode) {
        if (exitCode == 0 && (program.getOut().checkError() || System.out.checkError())) {
            print(program, INCOMPLETE);
            return CliException.FAILURE;
        }
        return exitCode;
    }

    /** For what the parser found. */
    @Override
    public int handleParseException(ParameterException e, String[] args) {
        CommandLine command = e.getCommandLine();
        boolean unknownCommand = e instanceof UnmatchedArgumentException unmatched
                && !unmatched.isUnknownOption()
                && !command.getSubcommands().isEmpty();
        String message = unknownCommand
                ? "there is no command '"
                        + ((UnmatchedArgumentException) e).getUnmatched().get(0) + "'"
                : firstLine(e.getMessage()).replaceFirst("^Error: ", "");
        String help = command.getCommandSpec().qualifiedName() + " --help";
        print(command, message + "; see: " + help);
        return CliException.MISTAKE;
    }

    /** For what a command threw. */
    @Override
    public int handleExecutionException(Exception e, CommandLine command, ParseResult parsed) {
        OptionSpec verbose = command.getCommandSpec().root().findOption(VERBOSE);
        print(command, firstLine(describe(e, verbose != null)));
        if (verbose != null && Boolean.TRUE.equals(verbose.getValue())) {
            e.printStackTrace(command.getErr());
        }
        return exitCode(e);
    }

    private static void print(CommandLine command, String message) {
        command.getErr().println(command.getCommandSpec().root().name() + ": " + Text.printable(message));
    }

    private String describe(Exception e, boolean canShowWhere) {
        if (e instanceof IOException io) {
            return PrivateFiles.explain(io);
        }
        if (e instanceof UnfitException) {
            return Text.oneLine(e.getMessage());
        }
        if (expected.stream().anyMatch(type -> type.isInstance(e))) {
            return e.getMessage();
        }
        return "internal error: " + e + (canShowWhere ? " (" + VERBOSE + " prints a stack trace)" : "");
    }

    private static int exitCode(Exception e) {
        if (e instanceof CliException cli) {
            return cli.exitCode();
        }
        return e instanceof ConfigException || e instanceof IOException || e instanceof UnfitException
                ? CliException.MISTAKE
                : CliException.FAILURE;
    }

    /** Libraries explain over several lines where in a file they stumbled; one line is enough for a person. */
    private static String firstLine(String message) {
        return message == null ? "unknown error" : message.lines().findFirst().orElse("unknown error");
    }
}
