package dev.quorate.operator;

import static dev.quorate.operator.InspectingTest.run;
import static dev.quorate.operator.InspectingTest.store;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.CallKey;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.StateMap;
import dev.quorate.core.Versions;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.junit.TestCluster;
import dev.quorate.junit.TestClusterBuilder;
import dev.quorate.testing.OldLevels;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Exports of real clusters with a chained journal, through the commands. */
@Tag("long")
class ChainedExportTest {
    @TempDir
    private Path dir;

    private TestCluster cluster;
    private Path file;
    private int shelf;

    private void start(UnaryOperator<TestClusterBuilder> options) {
        cluster = options.apply(TestCluster.of(Depot::service).clients(2)).open();
        file = dir.resolve("export");
    }

    /** Until the level is raised, entries are written as at level 5. */
    private void startUnchained() {
        cluster = TestCluster.of(() -> OldLevels.writingAt(5, 1, Depot.service()))
                .clients(2)
                .versions(new Versions(Versions.oldestLevel(), 0))
                .open();
        file = dir.resolve("export");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private Receipt write(String goods) throws Exception {
        List<Receipt> receipts = new CopyOnWriteArrayList<>();
        store(new CallKey("shelf " + shelf).on(Receipt.collecting(cluster.client(1), receipts::add)), shelf++, goods);
        return receipts.get(0);
    }

    private Instant timeOf(Receipt receipt) throws Exception {
        return receipt.check(cluster.config()).time();
    }

    private String export(int exitCode, Path to) {
        return run(exitCode, "export-journal", cluster.folder().path(), to);
    }

    private String strict(String command, int exitCode, Object... arguments) throws IOException {
        Path today =
                Files.writeString(dir.resolve("today.yaml"), cluster.config().toYaml());
        return run(
                exitCode,
                Stream.concat(Stream.of(command, today), Stream.of(arguments)).toArray());
    }

    private String check(int exitCode, Object... arguments) throws IOException {
        Stream<String> end = Stream.of(arguments).anyMatch("--until"::equals)
                ? Stream.of()
                : Stream.of(Exports.untilItsEnd((Path) arguments[0]));
        return strict(
                "check-journal",
                exitCode,
                Stream.concat(Stream.of(arguments), end).toArray());
    }

    private void rotateAll() throws IOException {
        for (int replica = 0; replica < cluster.config().n(); replica++) {
            TwentyChangesTest.rotate(cluster, replica);
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void aNewHeadConfirmsWhatRetiredKeysHaveSigned(Protocol protocol) throws Exception {
        start(builder -> builder.protocol(protocol));
        Path receipt = Files.writeString(dir.resolve("receipt"), write("tin").toText());
        write("tea");
        export(0, file);
        Path earlier = Files.copy(file, dir.resolve("earlier"));
        rotateAll();
        check(2, file);
        strict("check-receipt", 2, receipt);

        assertThat(export(0, file)).contains(": 0.");

        assertThat(check(0, file, "--against", earlier)).contains("'verified': '2'", "'confirmedInEarlier': '2'");
        assertThat(run(0, "redact-journal", file, dir.resolve("its"), "--only", 0))
                .contains(": 1. Withheld: 1.");
        run(0, "redact-journal", file, dir.resolve("other"), "--only", 1);
        assertThat(strict("check-receipt", 0, receipt, "--journal", dir.resolve("its")))
                .contains("'number': '0'", "tin");
        strict("check-receipt", 2, receipt, "--journal", dir.resolve("other"));
    }

    @Test
    void aRunResumesWhereverItWasCutAndCarriesEachEntryOnce() throws Exception {
        start(builder -> builder);
        export(0, file);
        assertThat(check(0, file)).contains("'verified': '0'");
        for (int i = 0; i < 3; i++) {
            write("x".repeat(150_000));
        }
        export(0, file);
        String whole = Files.readString(file);
        assertThat(whole.length()).isLessThan(455_000);

        int cut = whole.indexOf('\n', 100_000);
        for (int length : List.of(1, cut - 1, cut, cut + 5, whole.length() - 2)) {
            check(2, Files.writeString(file, whole.substring(0, length)));
            export(0, file);
            assertThat(check(0, file)).contains("'verified': '3'");
        }
        for (String edited :
                List.of(whole.replace("xx\"", "xy\""), whole.substring(0, cut).replace("xx\"", "xy\""))) {
            export(2, Files.writeString(file, edited));
            assertThat(file).content().isEqualTo(edited);
        }

        cluster.advance(Duration.ofDays(2));
        for (int i = 0; i < 3; i++) {
            write("tea");
        }
        export(4, Files.writeString(file, whole.substring(0, cut)));
        assertThat(check(2, file)).contains("1 entries are unsigned");
        export(0, Files.writeString(file, whole));
        assertThat(check(0, file)).contains("'verified': '6'");
    }

    @Test
    void aRotatedFileContinuesWithoutRepeatingOrLosingEntries() throws Exception {
        start(builder -> builder);
        Instant began = timeOf(write("tin"));
        Instant now = timeOf(write("tea")).plusMillis(1);
        export(0, file);
        Path old = Files.move(file, dir.resolve("old"));
        run(0, "redact-journal", old, file, "--from", now);

        cluster.advance(Duration.ofDays(2));
        write("oil");
        export(0, file);
        assertThat(file).content().contains("oil").doesNotContain("\"tin\"", "\"tea\"");
        assertThat(check(0, file, "--from", now, "--against", old)).contains("'verified': '1'");
        assertThat(check(0, old)).contains("'journalBeganAt': '" + began).doesNotContain("restored");
    }

    @Test
    void aQuietPeriodIsCompleteOnceALaterRunHasAddedItsHead() throws Exception {
        start(builder -> builder);
        Instant from = timeOf(write("tin")).plusSeconds(1);
        Instant until = from.plus(Duration.ofHours(1));
        export(0, file);
        assertThat(check(2, file, "--until", until)).contains("before the period was over");

        cluster.advance(Duration.ofDays(2));
        export(0, file);
        run(0, "redact-journal", file, dir.resolve("quiet"), "--from", from, "--until", until);

        assertThat(check(0, dir.resolve("quiet"), "--from", from, "--until", until))
                .contains("'verified': '0'");
        write("tea");
        export(4, dir.resolve("new"));
        check(0, dir.resolve("new"), "--from", from);
        check(4, dir.resolve("new"), "--from", from.minusSeconds(1));
    }

    @Test
    void pagesOfLevelFiveAreContinuedByTheChain() throws Exception {
        startUnchained();
        Path receipt = Files.writeString(dir.resolve("receipt"), write("tin").toText());
        export(0, file);
        Exports.dropHead(file);
        write("tea");
        cluster.change(change -> change.raiseLevel());
        Instant from = timeOf(write("rum")).plusMillis(1);
        cluster.advance(Duration.ofMinutes(1));
        write("oil");
        rotateAll();
        Path fresh = dir.resolve("fresh");

        export(0, file);
        export(0, fresh);

        assertThat(run(0, "check-journal", cluster.folder().path(), file, "--no-strict"))
                .contains("warnings", "'verified': '4'", "'receiptsWithReplacedKeys': '1'");
        assertThat(check(0, fresh, "--against", file)).contains("'confirmedInEarlier': '4'");
        assertThat(run(0, "check-receipt", cluster.folder().path(), receipt, "--journal", fresh, "--no-strict"))
                .contains("before level 6");
        assertThat(run(2, "redact-journal", file, dir.resolve("copy"), "--withhold", 1))
                .contains("not chained");
        run(0, "redact-journal", file, dir.resolve("copy"), "--from", from);
        check(0, dir.resolve("copy"), "--from", from);
    }

    @Test
    void aRecoveryShowsAsAFork() throws Exception {
        start(builder -> builder);
        write("tin");
        long undone = write("tea").check(cluster.config()).position().value();
        export(0, file);
        cluster.awaitCaughtUp();
        cluster.killAll();
        run(0, "backup", cluster.folder().path(), dir.resolve("backup"), "--stores");
        run(
                0,
                "recover",
                cluster.folder().path(),
                dir.resolve("backup"),
                "--refuse",
                "1@" + undone,
                "--accept-changes",
                undone + "-" + (undone + 9));
        cluster.startAll();
        Path after = dir.resolve("after");

        export(0, after);

        assertThat(export(2, file)).contains("a different history");
        assertThat(check(2, file)).contains("recovery");
        assertThat(check(0, after)).contains("'recoveredEpochs': ['0']");
        assertThat(check(2, after, "--against", file)).contains("from entry 1", "A recovery ended epoch 0");
    }

    @Test
    void onlyAnUnusualEntryNeedsItsBytes() throws Exception {
        start(builder -> builder.limit(Limit.MAX_OPERATION_BYTES, 1_200_000));
        write("milk");
        assertThatThrownBy(() -> store(cluster.client(1), 0, "x".repeat(StateMap.MAX_VALUE_BYTES)))
                .hasMessage("taken");
        assertThatThrownBy(() -> cluster.client(1).invoke(new byte[1]).join())
                .hasCauseInstanceOf(InvocationException.class);
        cluster.advance(Duration.ofHours(2));
        write("\ud83d");

        export(0, file);

        check(0, file);
        assertThat(Files.readAllLines(file))
                .map(line -> line.contains("entryBytes"))
                .containsExactly(false, false, false, false, true);
    }

    @Test
    void aCopyThatCannotShowWhereItsPeriodBeginsSaysSo() throws Exception {
        startUnchained();
        Instant from = timeOf(write("tin")).plusMillis(1);
        cluster.change(change -> change.raiseLevel());
        cluster.advance(Duration.ofMinutes(1));
        write("tea");
        export(0, file);
        check(0, file, "--from", from);

        String printed = run(0, "redact-journal", file, dir.resolve("copy"), "--from", from);
        check(5, dir.resolve("copy"), "--from", from);
        assertThat(printed).contains("warning", "exit with 5");
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void theChainSurvivesARestartAndARestore(Protocol protocol) throws Exception {
        start(builder -> builder.protocol(protocol));
        Path receipt = Files.writeString(dir.resolve("receipt"), write("milk").toText());
        cluster.restart(1);
        write("tea");
        export(0, file);
        cluster.awaitCaughtUp();
        cluster.killAll();
        Path old = cluster.folder().path();
        run(0, "backup", old, dir.resolve("backup"), "--stores");
        run(0, "restore", dir.resolve("restored"), dir.resolve("backup"), "--from", old);
        cluster.close();

        cluster = TestCluster.of(Depot::service).folder(dir.resolve("restored")).open();
        Instant resumed = timeOf(write("rum"));
        cluster.advance(Duration.ofSeconds(1));
        Path after = dir.resolve("after");
        export(0, after);
        assertThat(check(4, after, "--against", file))
                .contains("'verified': '3'", "'confirmedInEarlier': '2'", "was restored");
        assertThat(check(0, after, "--from", resumed)).doesNotContain("restored");
        strict("check-receipt", 0, receipt, "--journal", after);
    }

    @Test
    void aRedactedCopyResumesWhileClientsWrite() throws Exception {
        start(builder -> builder);
        write("tin");
        Instant from = timeOf(write("tea")).plusMillis(1);
        export(0, file);
        Path copy = dir.resolve("copy");
        run(0, "redact-journal", file, copy, "--from", from);
        cluster.advance(Duration.ofMinutes(1));

        FutureTask<Void> writes = new FutureTask<>(() -> {
            for (int i = 0; i < 30; i++) {
                write("x".repeat(20_000));
            }
            return null;
        });
        new Thread(writes).start();
        do {
            export(0, copy);
            check(0, copy, "--from", from);
        } while (!writes.isDone());
        writes.get();
    }
}
