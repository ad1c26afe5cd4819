package dev.quorate.sample.kv.cli;

import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.ClientKey;
import dev.quorate.operator.cli.Startup;
import dev.quorate.operator.cli.Text;
import dev.quorate.operator.cli.WrongAnswers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.IFactory;

/** Runs lines as the commands of {@code kv} that they would be with the directory behind the first word. */
final class Shell {
    private static final Set<String> COMMANDS = Set.of("put", "get", "delete", "cas", "scan", "size", "status");

    private final Path folder;
    private final int client;
    private final ClientKey.Shared connection;
    private final CommandLine parent;
    private final WrongAnswers wrongAnswers = new WrongAnswers();
    private int exitCode;
    private boolean isOver;

    /**
     * @param client whose key the connection uses
     * @param parent the command line that started the shell, and says where output goes
     */
    Shell(Path folder, int client, ClientKey.Shared connection, CommandLine parent) {
        this.folder = folder.toAbsolutePath(); // So it does not begin with a dash.
        this.client = client;
        this.connection = connection;
        this.parent = parent;
    }

    /** Whether somebody typed {@code exit}. */
    boolean isOver() {
        return isOver;
    }

    /** Builds the named command, or all commands if none is named. Each line needs new ones, because they keep their options' values. */
    CommandLine commands(String... name) {
        List<Class<?>> known = KvCommand.COMMANDS.stream()
                .filter(each -> COMMANDS.contains(Startup.nameOf(each)))
                .toList();
        return Main.commands(
                parent.getOut(),
                parent.getErr(),
                new IFactory() {
                    @Override
                    public <K> K create(Class<K> type) throws Exception {
                        if (type == NewValue.class) {
                            return type.cast(new NewValue(false));
                        }
                        return type == ClientKey.class
                                ? type.cast(new ClientKey(connection))
                                : CommandLine.defaultFactory().create(type);
                    }
                },
                Startup.needed(known, name));
    }

    /**
     * Runs commands up to the first that is invalid, because what follows it may be part of a value.
     *
     * @param namesLines whether errors say where they are
     * @return the exit code of the last command, or if that succeeded, of the first that failed
     */
    int run(ShellWords commands, boolean namesLines) throws IOException {
        int firstFailure = 0;
        exitCode = 0;
        while (exitCode != CliException.MISTAKE && runNext(commands)) {
            if (exitCode == CliException.FAILURE || exitCode == CliException.MISTAKE) {
                firstFailure = exitCode;
                if (namesLines) {
                    say((exitCode == CliException.MISTAKE ? "stopped at line " : "failed at line ") + commands.line());
                }
            }
        }
        return exitCode == 0 ? firstFailure : exitCode;
    }

    /** Returns false if there are no more commands. */
    private boolean runNext(ShellWords commands) throws IOException {
        try {
            List<String> words = commands.next();
            // A habit, and how error messages name commands.
            int first = words.size() > 1 && words.get(0).equals("kv") ? 1 : 0;
            isOver = words.size() > first && words.get(first).equals("exit");
            if (words.isEmpty() || isOver) {
                return false;
            }
            exitCode = run(words.get(first), words.subList(first + 1, words.size()));
            wrongAnswers.warn(parent.getCommandSpec(), connection.bft());
        } catch (CliException e) {
            say(e.getMessage());
            exitCode = e.exitCode();
        }
        return true;
    }

    private void say(String message) {
        parent.getErr().println("kv: " + message);
    }

    private int run(String command, List<String> rest) {
        if (Set.of("help", "--help", "-h").contains(command)) {
            return commands().execute("--help");
        }
        if (!COMMANDS.contains(command)) {
            throw CliException.mistake("there is no command '" + Text.escape(command) + "'; 'help' lists them");
        }
        List<String> args = new ArrayList<>(List.of(command, "--client", String.valueOf(client), folder.toString()));
        args.addAll(rest);
        CommandLine commands = commands(command);
        int code = commands.execute(args.toArray(String[]::new));
        CommandLine parsed = commands.getSubcommands().get(command);
        if (code == 0 && rest.size() > 1 && (parsed.isUsageHelpRequested() || parsed.isVersionHelpRequested())) {
            throw CliException.mistake("nothing was done: put -- before a key or value that begins with -");
        }
        return code;
    }
}
