package dev.quorate.simulator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.TimerId;
import dev.quorate.simulator.broken.BrokenCores;
import dev.quorate.simulator.node.CoreFactory;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

final class StallsCommandTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(CommandLine command, String arguments) {
        out.getBuffer().setLength(0);
        return command.setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(arguments.split(" ", -1));
    }

    @Test
    void printsALineForEachSearch() {
        assertThat(run(Main.commandLine(), "stalls -f 1 --seeds 0..0 --attempts 2"))
                .isZero();
        assertThat(out.toString())
                .containsSubsequence("1/2  pbft, seed 0: a call waits", "2/2  minbft", "0 of 2 searches");
    }

    @ParameterizedTest
    @CsvSource({
        "-f 0, f must be at least 1",
        "--attempts 0, --attempts must",
        "--protocol raft, raft",
        "--seeds 3, not a range"
    })
    void refusesWrongArguments(String arguments, String message) {
        assertThat(run(Main.commandLine(), "stalls " + arguments)).isEqualTo(2);
        assertThat(err.toString()).contains(message);
    }

    @Test
    @Tag("long")
    void findsNoStallInProduction() {
        assertThat(run(Main.commandLine(), "stalls --seeds 0..9 --attempts 10"))
                .as(out::toString)
                .isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"pbft", "minbft"})
    @Tag("long")
    void findsATimeoutThatNeverGrowsAndRepeatsTheFinding(String protocol) {
        CoreFactory cores = BrokenCores.rewriting(effect -> Stream.of(
                effect instanceof Effect.StartTimer start && start.timer().kind() == TimerId.Kind.VIEW
                        ? new Effect.StartTimer(start.timer(), Duration.ofSeconds(1))
                        : effect));

        assertThat(run(new CommandLine(new StallsCommand(cores)), "-f 1 --seeds 8..8 --protocol " + protocol))
                .isOne();
        String finding = finding();
        assertThat(finding).contains("timeouts stay within [1000, 1000");

        assertThat(run(new CommandLine(new StallsCommand(cores)), finding.replaceFirst("(?s).*simulate stalls ", "")))
                .isOne();
        assertThat(finding()).isEqualTo(finding);
    }

    /** That takes two rules together: proposals for one backup only, and CHECKPOINTs that leave the other behind. */
    @Test
    @Tag("long")
    void findsAReplicaThatForgetsItsTimersWhenItFetchesAState() {
        CommandLine command = new CommandLine(new StallsCommand(BrokenCores.withoutDeadlinesOfStates()));

        assertThat(run(command, "-f 1 --seeds 11..11 --attempts 2000 --protocol minbft"))
                .isOne();
        assertThat(finding()).contains("proposals of", "checkpoints to", "StateTransferFinished");
    }

    private String finding() {
        return out.toString().replaceFirst("(?s).*(STALL.*--attempts \\d+).*", "$1");
    }
}
