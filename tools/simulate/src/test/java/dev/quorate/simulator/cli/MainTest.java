package dev.quorate.simulator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.simulator.observation.Exemption;
import dev.quorate.simulator.observation.Situation;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MainTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int simulate(String... arguments) {
        return Main.commandLine()
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(arguments);
    }

    @Test
    @Tag("long")
    void runsSeedsAndSaysWhatHappened() {
        assertThat(simulate("--seeds", "0..3", "--jobs", "2")).isZero();

        assertThat(out.toString())
                .contains("what happened in these runs")
                .contains("4 runs, 0 failures")
                .contains("digest");
    }

    @Test
    @Tag("long")
    void severalJobsGiveTheSameAsOne() {
        simulate("--seeds", "10..15", "--jobs", "1", "--json");
        simulate("--seeds", "10..15", "--jobs", "3", "--json");

        String[] lines = out.toString().split("\n", -1);
        assertThat(digest(lines[0])).isEqualTo(digest(lines[1])).hasSize(64);
    }

    @Test
    @Tag("long")
    void everyRunCanChangeItsConfiguration() {
        assertThat(simulate("--protocol", "minbft", "--changes", "--seeds", "1..6"))
                .isZero();

        assertThat(out.toString()).contains("6 runs, 0 failures", "configuration changes: ADDRESS");
    }

    @Test
    @Tag("long")
    void aCampaignThatMissesASituationFailsAndNamesIt() {
        assertThat(simulate("campaign", "--seeds", "1..1")).isEqualTo(1);

        assertThat(out.toString())
                .contains("pbft: 1 runs, 0 failures", "minbft --changes: 1 runs, 0 failures", "campaign failed: 4 of 4")
                .containsPattern(" 4 +0  agreement")
                .contains("never judged: true-journal", Exemption.SLOW_PRIMARY.reason())
                .containsPattern("missed in pbft: [A-Z_]+, replica")
                .doesNotContain("missed in pbft: " + Situation.COUNTER_LOST);
    }

    @Test
    @Tag("long")
    void aCampaignEndsWhenItsTimeIsUp() {
        simulate("campaign", "--minutes", "1e-12", "--jobs", "1");

        assertThat(out.toString()).contains(": 1 of ");
    }

    private static String digest(String json) {
        return json.replaceAll(".*\"digest\":\"([0-9a-f]*)\".*", "$1").strip();
    }

    @Test
    void writesADiagram(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("run.html");

        assertThat(simulate("--seed", "1", "--mild", "--limit-operations", "2", "--trace", file.toString()))
                .isZero();

        assertThat(Files.readString(file)).startsWith("<!").contains("PRE_PREPARE");
    }

    @Test
    void refusesADiagramThatItCannotWriteBeforeItRuns(@TempDir Path directory) {
        assertThat(simulate(
                        "--seed",
                        "1",
                        "--trace",
                        directory.resolve("missing/run.html").toString()))
                .isEqualTo(2);
        assertThat(err.toString()).hasLineCount(1).contains("a directory that exists");
        assertThat(simulate("--seed", "1", "--trace", directory.toString())).isEqualTo(2);
        assertThat(out.toString()).isEmpty();
    }

    @Test
    void refusesWhatMakesNoSense() {
        assertThat(simulate("--seeds", "5..1")).isEqualTo(2);
        assertThat(simulate("--seeds", "a..b")).isEqualTo(2);
        assertThat(simulate("campaign", "--minutes", "0")).isEqualTo(2);
        assertThat(simulate("campaign", "--jobs", "0")).isEqualTo(2);
        assertThat(simulate("--seed", "1", "--seeds", "0..1")).isEqualTo(2);
        assertThat(simulate("--seed", "1", "--with", "luck")).isEqualTo(2);
        assertThat(simulate("--seed", "1", "--protocol", "paxos")).isEqualTo(2);
        assertThat(simulate("--seed", "1", "--signatures", "rot13")).isEqualTo(2);
        assertThat(err.toString()).contains("known: pbft, minbft").contains("unknown signature scheme");
    }

    @Test
    void anArgumentThatBeginsWithAnAtSignIsNotExpanded(@TempDir Path directory) throws IOException {
        String argument = "@" + Files.writeString(directory.resolve("arguments"), "--help");

        assertThat(simulate(argument)).isEqualTo(2);
        assertThat(err.toString()).contains(argument);
    }
}
