package dev.quorate.simulator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.simulator.broken.BrokenCores;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

final class ExploreCommandTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(CommandLine command, String... arguments) {
        return command.setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(arguments);
    }

    @Test
    void searchesTheNamedWorldsAndSaysHowFar() {
        assertThat(run(Main.commandLine(), "explore", "minbft/client", "--depth", "1", "--progress-depth", "0"))
                .isZero();

        assertThat(out.toString())
                .containsPattern("minbft/client/liar-0 +1 +0 .* holds")
                .contains("2 worlds, 0 with a counterexample")
                .doesNotContain("pbft/");
    }

    @Test
    @Tag("long")
    void withEnoughTimeAWorldIsSearchedToItsEnd() {
        assertThat(run(Main.commandLine(), "explore", "minbft/client/liar-2", "--minutes", "60"))
                .isZero();

        assertThat(out.toString()).containsPattern("minbft/client/liar-2 +all +all .* holds");
    }

    @Test
    void printsAndDrawsACounterexample(@TempDir Path traces) {
        CommandLine broken = new CommandLine(new ExploreCommand(BrokenCores.credulousClients()));

        assertThat(run(broken, "pbft/client/liar-3", "--traces", traces.toString()))
                .isOne();

        assertThat(out.toString())
                .contains("is violated")
                .contains("to repeat it: simulate explore pbft/client/liar-3 --depth");
        assertThat(traces.resolve("pbft-client-liar-3.html")).content().contains("REPLY");
    }

    @ParameterizedTest
    @CsvSource({
        "raft, see simulate explore --list",
        "--depth=-1, a depth must be a number",
        "--progress-depth=1, needs --depth",
        "--jobs=0, at least 1",
        "--list --jobs=0, at least 1",
        "--traces=no/such/place, a directory that exists"
    })
    void saysWhatIsWrongWithACommand(String arguments, String message) {
        assertThat(run(Main.commandLine(), ("explore " + arguments).split(" "))).isEqualTo(2);

        assertThat(err.toString()).contains(message);
    }
}
