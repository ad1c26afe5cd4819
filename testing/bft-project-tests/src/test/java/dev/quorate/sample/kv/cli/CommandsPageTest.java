package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.operator.OperatorCommand;
import dev.quorate.operator.replica.ReplicaCommand;
import dev.quorate.sample.kv.KeyValueStore;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** The index has exactly the commands that exist, and every exit code that their help lists. */
class CommandsPageTest {
    private static final Path PAGE = Path.of("../../docs/reference/commands.md");
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");

    private final PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
    private final CommandLine kv = Main.commands(nowhere, nowhere, CommandLine.defaultFactory(), KvCommand.COMMANDS);
    private final CommandLine operator =
            new CommandLine(new OperatorCommand()).addSubcommand(new ReplicaCommand(KeyValueStore::new));
    private final CommandLine simulate = new CommandLine(new dev.quorate.simulator.cli.Main());
    private final CommandLine usig = new CommandLine(new dev.quorate.usig.isolated.Main());

    @Test
    void everyCommandIsListedUnderItsProgram() throws IOException {
        List<String> shared = names(operator);

        assertThat(listed("Every service")).containsExactlyInAnyOrderElementsOf(shared);
        assertThat(listed("Only kv"))
                .containsExactlyInAnyOrderElementsOf(names(kv).stream()
                        .filter(name -> !shared.contains(name))
                        .toList());
        assertThat(listed("simulate")).containsExactlyInAnyOrderElementsOf(names(simulate));
        assertThat(listed("usig-isolated")).containsExactlyInAnyOrderElementsOf(names(usig));
    }

    @Test
    void everyCommandWithItsOwnExitCodeIsNamedBesideIt() throws IOException {
        List<String> rows = rows("Exit codes");
        for (CommandLine program : List.of(kv, operator, simulate, usig)) {
            Set<String> general = exitCodes(program);
            general.forEach(code -> assertThat(rows).anyMatch(row -> row.startsWith("| " + code + " |")));
            below(program)
                    .forEach(command -> exitCodes(command).stream()
                            .filter(code -> !general.contains(code))
                            .forEach(code -> assertThat(rows)
                                    .as("exit code %s of %s", code, name(command))
                                    .anyMatch(row -> row.startsWith("| " + code + " |")
                                            && row.contains("`" + name(command) + "`"))));
        }
    }

    private static Set<String> exitCodes(CommandLine command) {
        return command.getCommandSpec().usageMessage().exitCodeList().keySet();
    }

    private static Stream<CommandLine> below(CommandLine command) {
        return command.getSubcommands().values().stream()
                .filter(each -> !each.getCommandSpec().usageMessage().hidden())
                .flatMap(each -> Stream.concat(Stream.of(each), below(each)));
    }

    private static List<String> names(CommandLine program) {
        return below(program).map(CommandsPageTest::name).toList();
    }

    private static String name(CommandLine command) {
        return command.getCommandSpec().qualifiedName().split(" ", 2)[1];
    }

    /** The commands in a table's first column, where subcommands follow their parent and a colon. */
    private static List<String> listed(String heading) throws IOException {
        List<String> commands = new ArrayList<>();
        for (String row : rows(heading)) {
            String[] parts = row.substring(0, row.indexOf('|', 1)).split(":", 2);
            List<String> parents = quoted(parts[0]);
            commands.addAll(parents);
            if (parts.length > 1) {
                quoted(parts[1]).forEach(child -> commands.add(parents.get(0) + " " + child));
            }
        }
        return commands;
    }

    private static List<String> quoted(String text) {
        return CODE.matcher(text).results().map(found -> found.group(1)).toList();
    }

    private static List<String> rows(String heading) throws IOException {
        return Files.readAllLines(PAGE).stream()
                .dropWhile(line -> !line.equals("## " + heading))
                .skip(1)
                .takeWhile(line -> !line.startsWith("## "))
                .filter(line -> line.startsWith("| "))
                .toList();
    }
}
