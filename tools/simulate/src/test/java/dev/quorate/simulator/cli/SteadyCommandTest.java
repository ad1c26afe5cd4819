package dev.quorate.simulator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SteadyCommandTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String arguments) {
        return Main.commandLine()
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(("steady " + arguments).split(" ", -1));
    }

    @Test
    void printsARowForEachProtocolAndSize() {
        assertThat(run("healthy-250ms --seconds 3")).isZero();

        assertThat(out.toString())
                .containsSubsequence("| pbft | 1 | 250 | 3 |", "| minbft | 1 |", "| pbft | 2 |", "| minbft | 2 |")
                .contains("0 of 4 rows missed");
    }

    /** The run ends before the primary is replaced. */
    @Test
    void failsIfAGoalIsMissed() {
        assertThat(run("primary-hangs --seconds 1 -f 1 --protocol minbft")).isOne();

        assertThat(out.toString()).contains("| 60 %: **missed** |").contains("1 of 1 rows missed");
    }

    /** The primary waits for nearly half of that time, and the links add a little. The first call takes two
     * such rounds, because its session asks for the time. The run ends before the primary is replaced. */
    @Test
    void setsTheClientsRetry() {
        assertThat(run("primary-just-in-time$ --client-retry 200 --seconds 1 -f 1 --protocol minbft"))
                .isOne();

        assertThat(out.toString()).containsPattern("\\| 2[012]\\d \\| 0 \\| 0 \\| - \\| 85 %");
    }

    @Test
    void listsTheCasesThatMatch() {
        assertThat(run("--list deaf")).isZero();

        assertThat(out.toString().lines()).containsExactly("primary-deaf", "client-and-deaf-replica");
    }

    @ParameterizedTest
    @CsvSource({
        "nothing, no case",
        "slow-usigs --protocol pbft, no case",
        "(, REGEX",
        "-f 0, f must be at least 1",
        "--seconds 0, at least 1 second",
        "--search 0, at least 1 attempt",
        "deaf --search 1, takes no REGEX",
        "--client-retry 1, clientRetryMillis",
        "--protocol raft, raft"
    })
    void refusesWrongArguments(String arguments, String message) {
        assertThat(run(arguments)).isEqualTo(2);

        assertThat(err.toString()).contains(message);
    }
}
