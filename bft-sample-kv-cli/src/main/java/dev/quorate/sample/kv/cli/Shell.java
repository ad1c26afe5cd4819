package dev.quorate.sample.kv.cli;

import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.ClientKey;
import dev.quorate.operator.cli.WrongAnswers;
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

    /** New ones for each line: they keep the values of their options. */
    CommandLine commands() {
        List<Class<?>> known = KvCommand.COMMANDS.stream()
                .filter(each -> COMMANDS.contains(KvCommand.nameOf(each)))
                .toList();
        return Main.commands(
                parent.getOut(),
                parent.getErr(),
                new IFactory() {
                    @Override
                    public <K> K create(Class<K> type) throws Exception {
                        return type == ClientKey.class
                                ? type.cast(new ClientKey(connection))
                                : CommandLine.defaultFactory().create(type);
                    }
                },
                known);
    }

    /** Runs one line, and returns its exit code: that of the line before if it is empty. */
    int run(String line) {
        try {
            List<String> words = new ArrayList<>(ShellWords.split(line));
            if (!words.isEmpty() && words.get(0).equals("kv")) {
                words.remove(0); // A habit, and how error messages name commands.
            }
            if (!words.isEmpty()) {
                exitCode = run(words.remove(0), words);
                wrongAnswers.warn(parent.getCommandSpec(), connection.bft());
            }
        } catch (CliException e) {
            parent.getErr().println("kv: " + e.getMessage());
            exitCode = e.exitCode();
        }
        return exitCode;
    }

    private int run(String command, List<String> rest) {
        if (command.equals("exit")) {
            isOver = true;
            return exitCode;
        }
        if (command.equals("help") || command.startsWith("-")) {
            return commands().execute("--help");
        }
        List<String> args = new ArrayList<>();
        args.add(command);
        if (COMMANDS.contains(command)) {
            args.addAll(List.of("--client", String.valueOf(client), folder.toString()));
        }
        args.addAll(rest);
        return commands().execute(args.toArray(String[]::new));
    }
}
