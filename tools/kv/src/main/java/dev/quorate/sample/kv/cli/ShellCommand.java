package dev.quorate.sample.kv.cli;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.crypto.files.TextFiles;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.ClientKey;
import dev.quorate.operator.cli.Seconds;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.cli.shared.Connections;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.StringReader;
import java.util.concurrent.Callable;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code kv shell}. */
@Command(
        name = "shell",
        description = {
            "Type put, get, delete, cas, scan, size and status at a prompt, without DIR: 'put greeting \"good"
                    + " morning\"'.",
            "The arrow keys recall earlier lines, and Tab completes commands,"
                    + " options and keys. 'help' lists the commands, and 'exit' quits.",
            "Quoted values may span lines. Within single quotes, everything stays as it is. Elsewhere, a backslash"
                    + " escapes a backslash, a quote or a blank, where that has a meaning, and is otherwise kept.",
            "A script from a file or a pipe stops at its first invalid command, with exit code 2. Otherwise the"
                    + " exit code is that of the last command, or of the first that failed."
        })
final class ShellCommand implements Callable<Integer> {
    private static final String PROMPT = "kv> ";

    @Spec
    private CommandSpec spec;

    @Mixin
    private ClientKey key;

    @Override
    public Integer call() throws IOException {
        ClusterConfig config =
                Connections.withTimeout(key.config(spec), new Seconds().convert(ClientOptions.DEFAULT_TIMEOUT));
        try (BftClient bft = key.connect(config);
                // Without JLine's native code, for which newer versions of Java want a permission.
                Terminal terminal =
                        TerminalBuilder.builder().provider("exec").dumb(true).build()) {
            Shell shell =
                    new Shell(key.path(), key.client(config), new ClientKey.Shared(config, bft), spec.commandLine());
            return terminal.getType().startsWith(Terminal.TYPE_DUMB)
                    ? shell.run(new ShellWords(new BufferedReader(TextFiles.reader(System.in))), true)
                    : runDialogue(shell, terminal, new KvClient(bft));
        }
    }

    /** Until the user leaves. */
    static int runDialogue(Shell shell, Terminal terminal, KvClient kv) throws IOException {
        // Earlier lines are not kept in a file: values may be secrets.
        LineReader reader = LineReaderBuilder.builder()
                .terminal(terminal)
                .completer(new ShellCompleter(shell.commands(), kv))
                .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true) // A value may contain an exclamation mark.
                .build();
        while (!shell.isOver()) {
            try {
                String typed = reader.readLine(PROMPT);
                while (endsInQuotes(typed)) {
                    typed += "\n" + reader.readLine("> ");
                }
                shell.run(new ShellWords(new StringReader(typed)), typed.contains("\n"));
            } catch (UserInterruptException e) {
                // Ctrl-C abandons the line.
            } catch (EndOfFileException e) {
                break;
            }
        }
        return 0;
    }

    private static boolean endsInQuotes(String typed) throws IOException {
        ShellWords words = new ShellWords(new StringReader(typed));
        try {
            while (!words.next().isEmpty()) {
                // Only the last command can be unfinished.
            }
            return false;
        } catch (CliException e) {
            return words.isUnfinished();
        }
    }
}
