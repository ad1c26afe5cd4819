package dev.quorate.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Command;

class OwnCommandsTest {
    @Command(name = "check-proof")
    static final class Own implements Callable<Integer> {
        @Override
        public Integer call() {
            return 42;
        }
    }

    @Test
    void aProgramKeepsTheCommandThatItAlreadyHas() {
        assertThat(OperatorCommand.addTo(new CommandLine(new InspectingTest.Top()).addSubcommand(new Own()))
                        .execute("check-proof"))
                .isEqualTo(42);
    }

    @Test
    void aNameThatIsTakenIsAnError() {
        List<?> status = List.of(new CommandLine(new Own()).setCommandName("status"));
        assertThatThrownBy(() -> OperatorCommand.execute("depot", Depot::service, status, "status"))
                .hasMessageContaining("'status' already exists");
        assertThatThrownBy(() -> OperatorCommand.execute("depot", Depot::service, List.of(new Own()), "check-proof"))
                .hasMessageContaining("'check-proof' already exists");
    }

    @Test
    void theHelpListsAProgramsOwnCommandsBeforeTheGroups() {
        CommandLine program = OperatorCommand.commandLine();
        assertThat(program.getUsageMessage()).doesNotContain("Commands:");
        assertThat(program.getSubcommands().get("clients").getUsageMessage())
                .contains("Commands:")
                .doesNotContain("Back up and repair:");

        assertThat(OperatorCommand.addTo(new CommandLine(new InspectingTest.Top()))
                        .addSubcommand("book", new Own())
                        .getUsageMessage())
                .containsSubsequence("Commands:", "  book", "Run and monitor a cluster:", "  status");
    }

    @Test
    void onlyTheTypedCommandIsBuiltUnlessHelpOrAnErrorListsThemAll() {
        Set<String> all =
                new CommandLine(new OperatorCommand()).getSubcommands().keySet();

        assertThat(OperatorCommand.commandLine("status", "dir").getSubcommands())
                .containsOnlyKeys("status");
        assertThat(OperatorCommand.commandLine("--version").getSubcommands()).isEmpty();
        assertThat(OperatorCommand.commandLine("--help").getSubcommands()).containsOnlyKeys(all);
        assertThat(OperatorCommand.commandLine("--verbose", "status").getSubcommands())
                .containsOnlyKeys(all);
        assertThat(OperatorCommand.commandLine("statsu").getSubcommands()).containsOnlyKeys(all);
    }

    @Test
    void aProgramKeepsItsOwnListOfCommands() {
        CommandLine program = new CommandLine(new InspectingTest.Top());
        program.getHelpSectionMap().put("commandList", help -> "see the manual");

        assertThat(OperatorCommand.addTo(program).getUsageMessage()).contains("see the manual");
    }
}
