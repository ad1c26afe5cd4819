package dev.quorate.operator;

import static dev.quorate.operator.InspectingTest.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.operator.cli.JsonText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The sample has three runs of {@code export-journal} at level 6: entries 0 to 2, entries 3 to 5, and a quiet one. They have returned,
 * thrown, been refused, come from a timer, or need their bytes. Never write it again.
 */
class ChainedSampleTest {
    private static final Path CLUSTER = Path.of("src/test/resources/export-2/cluster.yaml");
    private static final Path SAMPLE = CLUSTER.resolveSibling("journal.jsonl");

    @TempDir
    private Path dir;

    private static String check(int exitCode, Object... arguments) {
        Stream<String> end =
                Stream.of(arguments).anyMatch("--until"::equals) ? Stream.of() : Stream.of(Exports.untilItsEnd(SAMPLE));
        return run(
                exitCode,
                Stream.of(Stream.of("check-journal", CLUSTER), Stream.of(arguments), end)
                        .flatMap(each -> each)
                        .toArray());
    }

    private static String timeOf(int entry) throws IOException {
        return (String) JsonText.read(Files.readAllLines(SAMPLE).get(entry)).get("time");
    }

    private Path edited(Path file, String from, String to) throws IOException {
        assertThat(file).content().contains(from);
        return Files.writeString(dir.resolve("edited"), Files.readString(file).replace(from, to));
    }

    @Test
    void theSampleIsValidUntilAnythingInItChanges() throws IOException {
        assertThat(check(0, SAMPLE)).contains("'verified': '6'");

        assertThat(check(2, edited(SAMPLE, "\"milk\"", "\"gold\""))).contains("line 3: the chain is broken");
        check(2, edited(SAMPLE, "\"threw\"", "\"returned\""));
        check(2, edited(SAMPLE, "\"grams\"", "\"tonnes\""));
        check(2, edited(SAMPLE, "\"timer\":true", "\"timer\":true,\"paid\":true"));
        check(2, edited(SAMPLE, Files.readAllLines(SAMPLE).get(1), ""));
    }

    @Test
    void aCopyIsCompleteOnlyForItsPeriod() throws IOException {
        Path copy = dir.resolve("copy");

        run(0, "redact-journal", SAMPLE, copy, "--from", timeOf(3), "--until", timeOf(5));

        assertThat(copy).content().doesNotContain("milk", "entryBytes");
        assertThat(check(0, copy, "--from", timeOf(3), "--until", timeOf(5)))
                .contains(
                        "'verified': '2'",
                        "'withheld': '2'",
                        "'firstNumber': '2'",
                        "'withheldInPeriod': '0'",
                        "'periodIsComplete': true");
        check(5, copy, "--from", timeOf(2), "--until", timeOf(5));
        assertThat(check(5, copy, "--from", timeOf(3)))
                .contains("'withheldInPeriod': '1'", "'periodIsComplete': false");
        check(2, edited(copy, timeOf(2), timeOf(0)));
    }

    @Test
    void cuttingOffTheFirstRunCountsAsWithholding() throws IOException {
        check(5, Files.write(dir.resolve("cut"), Files.readAllLines(SAMPLE).subList(3, 7)), "--from", timeOf(3));
    }

    @Test
    void aWithheldEntryKeepsItsPlaceInTheHistory() {
        Path copy = dir.resolve("copy");

        run(0, "redact-journal", SAMPLE, copy, "--withhold", "0-1");

        assertThat(copy).content().doesNotContain("milk");
        assertThat(check(5, copy, "--against", SAMPLE)).contains("'confirmedInEarlier': '6'");
    }

    @Test
    void aMistakeLeavesNoCopy() {
        Path copy = dir.resolve("copy");

        assertThat(run(2, "redact-journal", SAMPLE, copy, "--withhold", 60)).contains("no entry after 5");
        assertThat(run(2, "redact-journal", SAMPLE, copy, "--from", "1.4.2030")).contains("2030-01-01");
        assertThat(run(2, "redact-journal", SAMPLE, SAMPLE)).contains("name a new file");
        assertThat(dir).isEmptyDirectory();
    }

    @Test
    void noLineCanHideBeforeTheFirstEntry() throws IOException {
        String first = Files.readAllLines(SAMPLE).get(0);
        String forged = first.replace("\"number\":\"0\"", "\"number\":\"-1\",\"missed\":\"0\"")
                .replace("milk", "gold")
                .replaceFirst(",\"previous\".*", "}\n");
        assertThat(check(2, edited(SAMPLE, first, forged + first))).contains("line 1");
    }

    @Test
    void anEarlierExportCannotPassOffKeptEntriesAsExpired() throws IOException {
        List<String> lines = Files.readAllLines(SAMPLE);
        String gap = lines.get(6).replace("\"5\",\"missed\":\"0\"", "\"2\",\"missed\":\"3\"");
        Path earlier = edited(SAMPLE, String.join("\n", lines.subList(0, 3)), gap);
        assertThat(check(2, SAMPLE, "--against", earlier)).contains("entry 2 has expired");
    }

    @Test
    void anEmptyListDoesNotDiscloseEverything() {
        run(2, "redact-journal", SAMPLE, dir.resolve("copy"), "--withhold", "");
        run(2, "redact-journal", SAMPLE, dir.resolve("copy"), "--withhold", 0, "--withhold", 1);
        assertThat(dir).isEmptyDirectory();
    }
}
