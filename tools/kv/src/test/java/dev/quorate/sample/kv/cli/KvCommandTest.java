package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.operator.OperatorCommand;
import dev.quorate.operator.cli.CommandGroups.Group;
import dev.quorate.operator.cli.Startup;
import dev.quorate.usig.UsigProvider;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Command;

class KvCommandTest {
    @Test
    void waitAndTimeoutAreOneOptionInEveryCommand() {
        assertThat(KvCommand.COMMANDS.stream()
                        .map(CommandLine::new)
                        .flatMap(KvCommandTest::withSubcommands)
                        .map(CommandLine::getCommandSpec))
                .anyMatch(command -> command.findOption("--wait") != null)
                .filteredOn(command -> !Objects.equals(command.findOption("--wait"), command.findOption("--timeout")))
                .isEmpty();
    }

    private static Stream<CommandLine> withSubcommands(CommandLine command) {
        return Stream.concat(
                Stream.of(command), command.getSubcommands().values().stream().flatMap(KvCommandTest::withSubcommands));
    }

    @Test
    void kvHasTheProviderForTpms() {
        assertThat(UsigProvider.named("tpm").enrolment()).isPresent();
    }

    @Test
    void kvHasEveryCommandOfOperators() {
        Class<?>[] operators =
                OperatorCommand.class.getAnnotation(Command.class).subcommands();
        assertThat(KvCommand.COMMANDS.stream().map(Startup::nameOf))
                .containsAll(Stream.of(operators).map(Startup::nameOf).toList());
    }

    @Test
    void everyCommandHasOneGroupAndEverydayOnesComeFirst() {
        StringWriter help = new StringWriter();
        Main.run(new PrintWriter(help), new PrintWriter(help), "--help");

        assertThat(KvCommand.GROUPS)
                .flatMap(Group::commands)
                .containsExactlyInAnyOrderElementsOf(
                        KvCommand.COMMANDS.stream().map(Startup::nameOf).toList());
        assertThat(help.toString())
                .containsSubsequence("Use the store:", "  put ", "  status ", "  recover ")
                .doesNotContain("Commands:");
    }
}
