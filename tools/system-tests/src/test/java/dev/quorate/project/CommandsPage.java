package dev.quorate.project;

import static dev.quorate.project.GeneratedPage.capitalized;
import static dev.quorate.project.GeneratedPage.code;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.operator.OperatorCommand;
import dev.quorate.operator.cli.CommandGroups.Group;
import dev.quorate.operator.replica.ReplicaCommand;
import dev.quorate.operator.trial.TrialCommand;
import dev.quorate.sample.kv.KeyValueStore;
import dev.quorate.sample.kv.cli.KvCommands;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Generates docs/reference/commands.md. */
final class CommandsPage {
    private static final List<String> INDEX = List.of("Command", "Purpose");

    private CommandsPage() {}

    static String text() {
        CommandLine kv = KvCommands.silent();
        CommandLine replica = new CommandLine(new ReplicaCommand(KeyValueStore::new));
        CommandLine own =
                new CommandLine(new OperatorCommand()).addSubcommand(replica).addSubcommand(new TrialCommand());
        CommandLine simulate = new CommandLine(new dev.quorate.simulator.cli.Main());
        CommandLine usig = new CommandLine(new dev.quorate.usig.isolated.Main());
        assertThat(KvCommands.GROUPS.stream().flatMap(group -> group.commands().stream()))
                .containsExactlyInAnyOrderElementsOf(kv.getSubcommands().keySet());

        GeneratedPage page = new GeneratedPage("Commands", "the commands' picocli annotations").paragraph("""
            This page is an index, followed by the [exit codes](#exit-codes). For arguments, options and defaults, add `--help` to any
            command, as in `kv members add --help`. A script with many calls should [use `kv shell`](scripts.md).

            | Program | Run it with |
            |---|---|
            | `kv` | `bft-sample-kv/kv` |
            | `simulate` | `tools/simulate/simulate` |
            | `usig-isolated` | `java -jar extensions/bft-usig-isolated/target/usig-isolated.jar` |

            The two scripts build what they need; `mvn -DskipTests package` builds the jar. Your own program gets the commands of `kv` from
            `OperatorCommand`, except for those marked †. It can [add `gateway`](../build/gateway.md#for-your-own-service).
            """);
        for (Group group : KvCommands.GROUPS) {
            page.heading(group.heading())
                    .table(
                            INDEX,
                            group.commands().stream()
                                    .flatMap(name -> withSubcommands(
                                                    kv.getSubcommands().get(name))
                                            .map(command -> row(
                                                    command,
                                                    own.getSubcommands().containsKey(name) ? "" : " †"))));
        }
        for (CommandLine program : List.of(simulate, usig)) {
            page.heading(program.getCommandName())
                    .table(INDEX, withSubcommands(program).map(command -> row(command, "")));
        }

        page.heading("Exit codes")
                .paragraph(
                        "A command has the codes of its program, unless it is listed itself. In your own program, the commands for\n"
                                + "backups, stores and evidence have the same codes as in `kv`.");
        Stream<List<?>> ofKv = exitCodeRows(kv);
        Stream<List<?>> ofOwn =
                Stream.concat(exitCodeRows("Your own program", own), exitCodeRows("Its `replica`", replica));
        page.table(
                List.of("Command", "Code", "Meaning"),
                Stream.of(ofKv, ofOwn, exitCodeRows(simulate)).flatMap(rows -> rows));
        return page.paragraph("These commands say more in their help:")
                .list(Stream.of(kv, simulate, usig)
                        .flatMap(CommandsPage::withSubcommands)
                        .flatMap(CommandsPage::exitCodeNote))
                .text();
    }

    private static List<?> row(CommandLine command, String mark) {
        return List.of(name(command) + mark, sentences(command).findFirst().orElseThrow());
    }

    private static Stream<List<?>> exitCodeRows(CommandLine program) {
        return withSubcommands(program)
                .filter(command ->
                        command.getParent() == null || !exitCodes(command).equals(exitCodes(program)))
                .flatMap(command -> exitCodeRows(name(command), command));
    }

    private static Stream<List<?>> exitCodeRows(String name, CommandLine command) {
        return exitCodes(command).entrySet().stream()
                .map(code -> List.of(name, code.getKey(), capitalized(code.getValue())));
    }

    private static Stream<String> exitCodeNote(CommandLine command) {
        String note = sentences(command)
                .filter(sentence -> sentence.contains("exit code"))
                .collect(Collectors.joining(" "));
        return note.isEmpty() ? Stream.empty() : Stream.of(name(command) + ": " + note);
    }

    private static Map<String, String> exitCodes(CommandLine command) {
        return command.getCommandSpec().usageMessage().exitCodeList();
    }

    static String description(CommandLine command) {
        return String.join(" ", command.getCommandSpec().usageMessage().description());
    }

    private static Stream<String> sentences(CommandLine command) {
        return Stream.of(command.getCommandSpec().usageMessage().description())
                .flatMap(paragraph -> Stream.of(paragraph.split("(?<=\\.) +(?=[A-Z'])", -1)));
    }

    private static String name(CommandLine command) {
        return code(command.getCommandSpec().qualifiedName());
    }

    static Stream<CommandLine> withSubcommands(CommandLine command) {
        return Stream.concat(
                Stream.of(command),
                command.getSubcommands().values().stream()
                        .filter(each -> !each.getCommandSpec().usageMessage().hidden())
                        .flatMap(CommandsPage::withSubcommands));
    }
}
