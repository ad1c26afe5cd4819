package dev.quorate.sample.kv.cli;

import dev.quorate.core.HostNames;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.CommandGroups;
import dev.quorate.operator.cli.OneLineErrors;
import dev.quorate.sample.kv.KvException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.IFactory;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** Where the command line begins. */
public final class Main {
    private Main() {}

    public static void main(String[] args) {
        HostNames.cacheBriefly();
        System.exit(run(utf8(FileDescriptor.out), utf8(FileDescriptor.err), args));
    }

    /** Runs one command, and returns its exit code. */
    static int run(PrintWriter out, PrintWriter err, String... args) {
        CommandLine commands = commands(out, err, CommandLine.defaultFactory(), typed(args));
        // Said here, because what the annotation says is part of every command's help.
        commands.getCommandSpec()
                .usageMessage()
                .footer(
                        "",
                        "To see it work:        kv demo",
                        "To create a cluster:   kv init DIR",
                        "Warnings go to standard error. KV_LOG=INFO shows more, and KV_LOG=OFF none.");
        return commands.execute(args);
    }

    /** Only the command that was typed, if there is one: to know them all takes a fifth of a replica's start. */
    static List<Class<?>> typed(String... args) {
        List<Class<?>> typed = KvCommand.COMMANDS.stream()
                .filter(each -> args.length > 0 && KvCommand.nameOf(each).equals(args[0]))
                .toList();
        return typed.isEmpty() ? KvCommand.COMMANDS : typed;
    }

    /** The program with some commands; {@code factory} makes them and their parts. */
    static CommandLine commands(PrintWriter out, PrintWriter err, IFactory factory, List<Class<?>> known) {
        CommandLine commands = new CommandLine(new KvCommand(), factory).setCommandName("kv");
        known.forEach(commands::addSubcommand);
        CommandGroups.in(commands, KvCommand.GROUPS)
                .setOut(out)
                .setErr(err)
                .setExpandAtFiles(false) // A value may begin with @.
                .setExecutionStrategy(Main::execute);
        return OneLineErrors.in(commands, KvException.class);
    }

    private static int execute(ParseResult parsed) {
        try {
            // Commands say themselves which replicas do not answer, or answer wrongly.
            LogLevel.choose("WARN", "ERROR");
        } catch (CliException e) {
            throw new ParameterException(parsed.commandSpec().commandLine(), e.getMessage(), e);
        }
        return new CommandLine.RunLast().execute(parsed);
    }

    private static PrintWriter utf8(FileDescriptor descriptor) {
        return new PrintWriter(new OutputStreamWriter(new FileOutputStream(descriptor), StandardCharsets.UTF_8), true);
    }
}
