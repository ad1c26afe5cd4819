package dev.quorate.operator;

import static dev.quorate.operator.InspectingTest.run;
import static dev.quorate.operator.InspectingTest.store;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.StateMap;
import dev.quorate.core.Versions;
import dev.quorate.junit.TestCluster;
import dev.quorate.junit.TestClusterBuilder;
import dev.quorate.testing.OldLevels;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Exports in signed pages, of entries that were written under the rules of level 5 unless a test names another. See also {@link ChainedExportTest}. */
@Tag("long")
class ExportJournalTest {
    @TempDir
    private Path dir;

    private TestCluster cluster;
    private boolean isChained;

    /** Returns the path for the export. */
    private Path start(int level, UnaryOperator<TestClusterBuilder> options) {
        isChained = level >= 6;
        cluster = options.apply(TestCluster.of(() -> OldLevels.writingAt(level, 1, Depot.service()))
                        .clients(2)
                        .versions(new Versions(Versions.oldestLevel(), 0)))
                .open();
        return dir.resolve("export");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    /** Unless the entries are chained, the file then has only pages, as those of earlier releases do. */
    private String export(int exitCode, Path file) throws IOException {
        String printed = run(exitCode, "export-journal", cluster.folder().path(), file);
        if (!isChained && exitCode != 2) {
            Exports.dropHead(file);
        }
        return printed;
    }

    private String check(int exitCode, Path file) {
        return run(
                exitCode,
                "check-journal",
                cluster.folder().path(),
                file,
                exitCode == 3 ? "--no-strict" : Exports.untilItsEnd(file));
    }

    /** An export without its receipts, as release 84570080 wrote it. */
    static String readable(String export) {
        return export.replaceAll(",\"(types|receipts)\":.*", "}");
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void anEditedFileIsRefusedAndACutPageIsCompletedEvenAfterExpiry(Protocol protocol) throws Exception {
        Path file = start(5, builder -> builder.protocol(protocol));
        for (int shelf = 0; shelf < 3; shelf++) {
            store(cluster.client(1), shelf, "tin");
        }
        export(0, file);
        String whole = Files.readString(file);
        assertEditsAreRefused(whole);
        assertEditsAreRefused(readable(whole));

        cluster.advance(Duration.ofDays(2));
        store(cluster.client(1), 3, "tea");
        assertEditsAreRefused(whole);
        assertThat(export(0, Files.writeString(file, whole.substring(0, whole.indexOf('\n') + 9))))
                .contains(": 3.")
                .doesNotContain("warning");
        assertThat(file).content().startsWith(whole);
        assertThat(check(0, file)).contains("'verified': '4'");
        assertThat(export(0, Files.writeString(file, readable(whole)))).contains("could not check 3 lines");
    }

    private void assertEditsAreRefused(String whole) throws IOException {
        String line = whole.lines().toList().get(1) + "\n";
        assertRefused(whole.replace(line, line.replace("tin", "rum")), "entry 1 differs");
        assertRefused(whole.replace(line, line.replaceFirst("\"position.*", "\"missed\":\"1\"}")), "entry 1 differs");
        assertRefused(whole.replace(line, ""), "expected entry 1");
        assertRefused(whole.replace(line, line + line), "expected entry 2");
        assertRefused(whole.replace(line, "\0\0\n"), "line 2");
    }

    @Test
    void anUnsignedExportGoesOnWithSignedPages() throws Exception {
        Path file = start(3, builder -> builder);
        store(cluster.client(1), 1, "\ud83d");
        export(0, file);
        // Below level 4, pages had no receipts. Release 84570080 also left half a surrogate pair in its string.
        Files.writeString(
                file, readable(Files.readString(file)).replaceFirst("\"goods\":[^,]*", "\"goods\":\"\\\\uD83D\""));
        store(cluster.client(1), 2, "tea");
        assertThat(export(0, file)).doesNotContain("warning");
        assertThat(check(3, file)).contains("'verified': '1'", "'unsigned': '1'");
    }

    @ParameterizedTest
    @CsvSource({"PBFT, 5", "MINBFT, 5", "PBFT, 6", "MINBFT, 6"})
    void aBackupShowsTheExportedEntriesEvenIfTheyComeInPieces(Protocol protocol, int level) throws Exception {
        Path file = start(level, builder -> builder.protocol(protocol).limit(Limit.MAX_OPERATION_BYTES, 1_200_000));
        store(cluster.client(1), 1, "tin");
        String large = "x".repeat(StateMap.MAX_VALUE_BYTES);
        assertThatThrownBy(() -> store(cluster.client(1), 1, large)).hasMessage("taken");
        store(cluster.client(1), 2, "tea");
        export(0, file);
        check(0, file);
        cluster.change(change -> change.mayBackUp(new ClientId(0), true));
        cluster.client(0).backUp(dir.resolve("backup"));
        assertThat(run(
                        0,
                        "dump-backup",
                        dir.resolve("backup"),
                        "--cluster",
                        cluster.folder().path()))
                .hasSizeGreaterThan(large.length())
                .contains(readable(Files.readString(file))
                        .replace('"', '\'')
                        .replaceAll("(?m)^.*?('number'.*)", "{'journal':{$1}"));
    }

    @Test
    void anExportResumesWhereverItWasCutAndReportsAGapOnce() throws Exception {
        Path file = start(5, builder -> builder);
        for (int shelf = 0; shelf < 3; shelf++) {
            store(cluster.client(1), shelf, "x".repeat(150_000));
        }
        assertThat(export(0, file)).contains(": 3.");
        String whole = Files.readString(file);
        int first = whole.indexOf('\n');
        for (int length : List.of(1, 30, first - 1, first, first + 1, first + 5, whole.length() - 2, whole.length())) {
            export(0, Files.writeString(file, whole.substring(0, length) + "\0".repeat(length % 2)));
            assertThat(readable(Files.readString(file))).isEqualTo(readable(whole));
            check(0, file);
        }
        cluster.advance(Duration.ofDays(2));
        for (int shelf = 3; shelf < 6; shelf++) {
            store(cluster.client(1), shelf, "tea");
        }
        assertThat(export(4, Files.writeString(file, whole.substring(0, first))))
                .contains("entries 1 to 2 have expired");
        assertThat(export(0, file)).contains(": 0.");
        assertThat(Files.readAllLines(file))
                .hasSize(5)
                .element(1)
                .asString()
                .contains("\"number\":\"2\",\"missed\":\"2\",\"receipts\"");
        check(4, file);
    }

    @ParameterizedTest
    @CsvSource({"5, entry 0 differs, entry 1 differs", "6, chain is broken, chain is broken"})
    void anExportLeavesOtherFilesAndHistoriesAlone(int level, String firstEdited, String secondEdited)
            throws Exception {
        Path file = start(level, builder -> builder);
        store(cluster.client(1), 1, "tin");
        store(cluster.client(1), 2, "tea");
        assertThat(run(1, "export-journal", cluster.folder().path(), file, "--client", 1))
                .contains("may not read");
        assertThat(file).doesNotExist();
        export(0, file);
        String whole = Files.readString(file);
        assertRefused(whole.replace(cluster.config().clusterId().toHex(), "00"), "another cluster");
        assertRefused(whole.replace("\"tea", "\"rum"), secondEdited);
        assertRefused(whole.replace("\"number\":\"1\"", "\"number\":\"2\""), "expected entry 1");
        for (String other : List.of("notes", whole.replace('\n', '\r'), whole + "{\n", "{\"cluster\":\"a\"}")) {
            assertRefused(other, "does not end like an export");
        }
        cluster.change(change -> change.limit(Limit.KEYED_CALL_MIB, 7));
        assertRefused(whole.replace("\"tin", "\"rum"), firstEdited);
        export(0, file);
    }

    private void assertRefused(String content, String why) throws IOException {
        Path file = Files.writeString(dir.resolve("other"), content);
        assertThat(export(2, file)).contains(why);
        assertThat(Files.readString(file)).isEqualTo(content);
    }
}
