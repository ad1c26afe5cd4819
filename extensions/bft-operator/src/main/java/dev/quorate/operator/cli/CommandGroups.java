package dev.quorate.operator.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Lists a program's commands by task. Commands without a group are the program's own, and come first under its usual heading. */
public final class CommandGroups {
    /** A heading, and the names of its commands in their order. A program need not have all of them. */
    public record Group(String heading, List<String> commands) {
        public Group(String heading, String... commands) {
            this(heading, List.of(commands));
        }
    }

    /** The everyday tasks come first. */
    public static final List<Group> OF_OPERATORS = List.of(
            new Group(
                    "Run and monitor a cluster",
                    "trial",
                    "init",
                    "replica",
                    "gateway",
                    "status",
                    "top",
                    "dash",
                    "may-stop"),
            new Group(
                    "Back up and repair",
                    "backup",
                    "verify-backup",
                    "dump-backup",
                    "verify",
                    "seed",
                    "restore",
                    "recover"),
            new Group(
                    "Reconfigure a running cluster",
                    "members",
                    "clients",
                    "keys",
                    "limits",
                    "fast-reads",
                    "protocol",
                    "upgrade",
                    "admins",
                    "sign",
                    "apply"),
            new Group("Create a cluster with other parties", "card", "found", "fingerprint", "join", "usig"),
            new Group("Audit", "check-receipt", "check-proof", "export-journal", "redact-journal", "check-journal"));

    /** For a program with a service. */
    public static final List<Group> WITH_SERVICE = Stream.concat(
                    Stream.of(new Group("Look at and call the service", "get", "scan", "call", "load")),
                    OF_OPERATORS.stream())
            .toList();

    private CommandGroups() {}

    /** Groups the commands in the program's help, unless the program lists them in its own way. Returns the program. */
    public static CommandLine in(CommandLine program, List<Group> groups) {
        Map<String, IHelpSectionRenderer> sections = program.getHelpSectionMap();
        List<String> keys =
                List.of(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING, UsageMessageSpec.SECTION_KEY_COMMAND_LIST);
        if (keys.stream().map(sections::get).allMatch(CommandGroups::isDefault)) {
            sections.put(keys.get(0), help -> "");
            // Subcommands may inherit the sections, and the backup in "clients backup" is another command.
            sections.put(
                    keys.get(1),
                    help -> list(help, help.commandSpec().equals(program.getCommandSpec()) ? groups : List.of()));
        }
        return program;
    }

    private static boolean isDefault(IHelpSectionRenderer section) {
        return section != null && section.getClass().getEnclosingClass() == UsageMessageSpec.class;
    }

    private static String list(Help help, List<Group> groups) {
        Map<String, Help> own = new LinkedHashMap<>(help.subcommands());
        StringBuilder grouped = new StringBuilder();
        for (Group group : groups) {
            Map<String, Help> members = new LinkedHashMap<>();
            group.commands().stream().filter(own::containsKey).forEach(name -> members.put(name, own.remove(name)));
            grouped.append(section(help, help.createHeading("%n%s:%n", group.heading()), members));
        }
        return section(help, help.commandListHeading(), own) + grouped;
    }

    private static String section(Help help, String heading, Map<String, Help> commands) {
        return commands.isEmpty() ? "" : heading + help.commandList(commands);
    }
}
