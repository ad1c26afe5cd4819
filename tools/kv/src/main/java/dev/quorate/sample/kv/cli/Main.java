package dev.quorate.sample.kv.cli;

import dev.quorate.core.HostNames;
import dev.quorate.crypto.threads.Schedulers;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.CommandGroups;
import dev.quorate.operator.cli.LogLevel;
import dev.quorate.operator.cli.OneLineErrors;
import dev.quorate.operator.cli.Startup;
import dev.quorate.sample.kv.KvException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine;
import picocli.CommandLine.IFactory;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** Where the command line begins. */
public final class Main {
    private Main() {}

    public static void main(String[] args) {
        // Java opens every jar for this, to look for a logger. Meanwhile, picocli builds the command.
        CompletableFuture<Void> isSet =
                CompletableFuture.runAsync(HostNames::cacheBriefly, task -> Schedulers.runAside("kv-start", task));
        var _ = isSet.thenRun(() -> Startup.preloadTls(args));
        CommandLine commands = commandsFor(utf8(FileDescriptor.out), utf8(FileDescriptor.err), args);
        isSet.join();
        System.exit(commands.execute(args));
    }

    /** Runs one command, and returns its exit code. */
    static int run(PrintWriter out, PrintWriter err, String... args) {
        return commandsFor(out, err, args).execute(args);
    }

    /** The program with the commands that these arguments need. */
    static CommandLine commandsFor(PrintWriter out, PrintWriter err, String... args) {
        CommandLine commands =
                commands(out, err, CommandLine.defaultFactory(), Startup.needed(KvCommand.COMMANDS, args));
        // Said here, because what the annotation says is part of every command's help.
        commands.getCommandSpec()
                .usageMessage()
                .footer(
                        "",
                        "To see it work:        kv demo",
                        "To run a cluster:      kv trial DIR",
                        "Warnings go to standard error. KV_LOG=INFO shows more, and KV_LOG=OFF none.");
        return commands;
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
            LogLevel.choose(KvLog.level(System.getenv(KvLog.VARIABLE)));
        } catch (CliException e) {
            throw new ParameterException(parsed.commandSpec().commandLine(), e.getMessage(), e);
        }
        return new CommandLine.RunLast().execute(parsed);
    }

    private static PrintWriter utf8(FileDescriptor descriptor) {
        return new PrintWriter(new OutputStreamWriter(new FileOutputStream(descriptor), StandardCharsets.UTF_8), true);
    }
}
