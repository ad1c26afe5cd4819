package dev.quorate.sample.kv.cli;

import dev.quorate.operator.OperatorCommand;
import dev.quorate.operator.replica.ReplicaCommand;
import dev.quorate.sample.kv.KeyValueStore;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgGroupSpec;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Generates docs/reference/commands.md from picocli's model. It shows a default only where a description does, because the initial value
 * of a field may depend on the machine.
 */
final class CommandsPage {
    private static final String INTRODUCTION = """
            # Commands

            <!-- Generated from the commands' annotations. Do not edit: CommandsPageTest says how to regenerate it. -->

            | program | start it with | what it is |
            |---|---|---|
            | [kv](#kv) | `bft-sample-kv/kv` | the sample service, and the operator's commands |
            | [simulate](#simulate) | `bft-simulator/simulate` | [the simulator](simulator.md) |
            | [usig-isolated.jar](#usig-isolatedjar) | `java -jar bft-usig-isolated/target/usig-isolated.jar` | [a USIG in its own process](../build/custom-usig.md) |

            The two scripts build what they need. `mvn -DskipTests package` builds the jar.

            The commands that are marked *every service* come from `OperatorCommand`. Your own program
            [gets them, too](../operate/deploying.md#the-commands), under its own name. Your program gets `gateway` by
            [adding a `GatewayCommand`](../build/gateway.md#for-your-own-service). Its command `replica` has [other exit codes](../operate/deploying.md#the-process) than `kv replica`.

            Brackets mark what you can leave out, `|` separates alternatives, and `...` marks what you can repeat.

            ## Common arguments

            Many commands of `kv` share the arguments below. Each command names those that it takes. Where an argument has another meaning
            or default, the command's own table describes it. `--timeout` and `--wait` are two names of one option, which has two
            rows: read the row that begins with the name that the command lists.
            """;

    private static final String ARGUMENTS = "| argument | meaning |";
    /** An argument is common if at least this many commands describe it in the same words. */
    private static final int COMMON_FROM = 5;

    private final List<String> paragraphs = new ArrayList<>(List.of(INTRODUCTION.strip()));
    private final List<String> commonRows;

    private CommandsPage(CommandSpec kv) {
        List<String> rows = rowsFrom(kv).toList();
        commonRows = rows.stream()
                .distinct()
                .filter(row -> Collections.frequency(rows, row) >= COMMON_FROM)
                .sorted()
                .toList();
        addTable(ARGUMENTS, commonRows.stream());
    }

    /** The rows for the arguments of a command and of all below it. */
    private static Stream<String> rowsFrom(CommandSpec command) {
        return Stream.concat(
                arguments(command).map(argument -> row(argument, Optional.empty())),
                below(command).flatMap(CommandsPage::rowsFrom));
    }

    static String text() {
        PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
        CommandSpec kv = Main.commands(nowhere, nowhere, CommandLine.defaultFactory(), KvCommand.COMMANDS)
                .getCommandSpec();
        CommandsPage page = new CommandsPage(kv);
        page.add(
                kv,
                Optional.of(new CommandLine(new OperatorCommand())
                        .addSubcommand(new ReplicaCommand(KeyValueStore::new))
                        .getCommandSpec()));
        page.add(new CommandLine(new dev.quorate.simulator.cli.Main()).getCommandSpec(), Optional.empty());
        page.add(
                new CommandLine(new dev.quorate.usig.isolated.Main())
                        .setCommandName("usig-isolated.jar")
                        .getCommandSpec(),
                Optional.empty());
        return String.join("\n\n", page.paragraphs) + "\n";
    }

    /** Adds a command and all below it. {@code shared} is the same command of {@link OperatorCommand}, if that has it. */
    private void add(CommandSpec command, Optional<CommandSpec> shared) {
        boolean isProgram = command.parent() == null;
        paragraphs.add((isProgram ? "## " : "### ") + command.qualifiedName());
        if (!isProgram && shared.isPresent()) {
            paragraphs.add("*Every service.*");
        }
        paragraphs.add(prose(String.join("\n", description(command))));
        paragraphs.add("```text\n" + synopsis(command) + "\n```");
        addArguments(command, shared);
        var exitCodes = command.usageMessage().exitCodeList();
        if (isProgram || !exitCodes.equals(command.parent().usageMessage().exitCodeList())) {
            addTable(
                    "| exit code | meaning |",
                    exitCodes.entrySet().stream().map(code -> row(code.getKey(), prose(code.getValue()))));
        }
        addTable("| command | what it does |", below(command).map(each -> summary(each, same(each, shared))));
        below(command).forEach(each -> add(each, same(each, shared)));
    }

    private void addArguments(CommandSpec command, Optional<CommandSpec> shared) {
        String common = arguments(command)
                .filter(argument -> commonRows.contains(row(argument, shared)))
                .map(argument -> argument instanceof OptionSpec option ? option.names()[0] : argument.paramLabel())
                .collect(Collectors.joining("`, `"));
        if (!common.isEmpty()) {
            paragraphs.add("[Common arguments](#common-arguments): `" + common + "`.");
        }
        addTable(
                ARGUMENTS,
                arguments(command).map(argument -> row(argument, shared)).filter(row -> !commonRows.contains(row)));
    }

    private void addTable(String heading, Stream<String> rows) {
        String body = rows.collect(Collectors.joining("\n"));
        if (!body.isEmpty()) {
            paragraphs.add(heading + "\n|---|---|\n" + body);
        }
    }

    private static Stream<CommandSpec> below(CommandSpec command) {
        return command.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .filter(each -> !each.usageMessage().hidden());
    }

    private static Optional<CommandSpec> same(CommandSpec command, Optional<CommandSpec> sharedParent) {
        return sharedParent
                .map(parent -> parent.subcommands().get(command.name()))
                .map(CommandLine::getCommandSpec);
    }

    private static List<String> description(CommandSpec command) {
        return List.of(command.usageMessage().description());
    }

    private static String summary(CommandSpec command, Optional<CommandSpec> shared) {
        String anchor = command.qualifiedName().replace(".", "").replace(' ', '-');
        return row(
                "[" + command.name() + "](#" + anchor + ")",
                prose(description(command).get(0)) + (shared.isPresent() ? " *Every service.*" : ""));
    }

    /** Options that all commands of a program have, such as {@code --help}, are listed only for the program. */
    private static Stream<ArgSpec> arguments(CommandSpec command) {
        Stream<OptionSpec> options = command.options().stream()
                .filter(option -> command.parent() == null
                        || !(option.inherited() || option.usageHelp() || option.versionHelp()));
        return Stream.<ArgSpec>concat(command.positionalParameters().stream(), options)
                .filter(argument -> !argument.hidden());
    }

    private static String synopsis(CommandSpec command) {
        List<String> words = new ArrayList<>(List.of(command.qualifiedName(), "[OPTIONS]"));
        arguments(command)
                .filter(argument -> argument.group() == null && (argument.isPositional() || argument.required()))
                .map(argument -> argument.required() ? usage(argument) : "[" + usage(argument) + "]")
                .forEach(words::add);
        command.argGroups().stream()
                .filter(ArgGroupSpec::exclusive)
                .map(ArgGroupSpec::synopsis)
                .forEach(words::add);
        String own = String.join(" ", words);
        if (command.subcommands().isEmpty()) {
            return own;
        }
        String withCommand = command.qualifiedName() + " COMMAND [ARGUMENTS]";
        return arguments(command).allMatch(CommandsPage::isGeneral) ? withCommand : own + "\n" + withCommand;
    }

    private static boolean isGeneral(ArgSpec argument) {
        return argument instanceof OptionSpec option
                && (option.usageHelp() || option.versionHelp() || option.scopeType() == CommandLine.ScopeType.INHERIT);
    }

    private static String usage(ArgSpec argument) {
        String repeated = argument.isMultiValue() ? "..." : "";
        if (!(argument instanceof OptionSpec option)) {
            return argument.paramLabel() + repeated;
        }
        String value = option.arity().min() == 0 ? "[" + option.paramLabel() + "]" : option.paramLabel();
        return String.join(", ", option.names()) + (option.arity().max() == 0 ? "" : " " + value + repeated);
    }

    private static String row(ArgSpec argument, Optional<CommandSpec> shared) {
        boolean isOnlyInKv = argument instanceof OptionSpec option
                && shared.isPresent()
                && shared.get().findOption(option.longestName()) == null;
        return row(
                "`" + usage(argument) + "`",
                prose(String.join(" ", argument.description())) + (isOnlyInKv ? " *Only in kv.*" : ""));
    }

    private static String row(String name, String meaning) {
        return Stream.of(name, meaning)
                .map(cell -> cell.replace("|", "\\|").replace('\n', ' '))
                .collect(Collectors.joining(" | ", "| ", " |"));
    }

    /** A help text is a format string, and is not Markdown. */
    private static String prose(String help) {
        return help.replace("%n", "\n").replace("%%", "%").replaceAll("[\\\\<*]", "\\\\$0");
    }
}
