package dev.quorate.simulator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SitesCommandTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String arguments) {
        return Main.commandLine()
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(("sites " + arguments).split(" ", -1));
    }

    /** The uplink carries 3.9 calls a second, and three seconds of work wait for it. */
    @Test
    void aClusterFillsItsLinks() {
        assertThat(run("load --protocol pbft --mbit 10 --clients 12 --request-bytes 102400 --seconds 5"))
                .as(out::toString)
                .isZero();
        assertThat(out.toString())
                .containsPattern("12 x 102400 B \\| (3\\.[68]|4\\.0) \\|")
                .contains("0 of 1 rows missed");
    }

    /** The call needs more than its timeout to cross two such links. */
    @Test
    @Tag("long")
    void failsIfADeploymentCannotCarryItsLoad() {
        assertThat(run("load --protocol minbft --replicas 3 --mbit 1 --clients 1 --request-bytes 1000000 --seconds 6"))
                .isOne();
        assertThat(out.toString()).contains("| load | minbft | 3 | 1 | 25 |", "failed <= 0: **missed**");
    }

    @ParameterizedTest
    @CsvSource({
        "nothing, no case",
        "--mbit 0, Mbit/s must be",
        "--seconds 0, at least 1 second",
        "--protocol raft, raft"
    })
    void refusesWrongArguments(String arguments, String message) {
        assertThat(run(arguments)).isEqualTo(2);
        assertThat(err.toString()).contains(message);
    }
}
