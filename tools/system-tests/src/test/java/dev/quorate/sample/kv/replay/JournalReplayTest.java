package dev.quorate.sample.kv.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.Limit;
import dev.quorate.core.Versions;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.JournalReplay;
import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.journal.JournalRules;
import dev.quorate.testing.OldLevels;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The backup has entry 0, and the export has entries 0 to 7. The bug strikes in entry 6. */
class JournalReplayTest {
    @TempDir
    private static Path directory;

    private static Path backup;
    private static Path export;
    private static String summary;

    @BeforeAll
    static void runCluster() throws Exception {
        try (TestCluster cluster = newCluster()) {
            Production production = new Production(cluster.folder(), cluster.client(0));
            production.bank().transfer("mint", "ann", 50);
            backup = production.backUp(directory.resolve("backup"));
            production.work();
            export = production.export(directory.resolve("export"));
            summary = production.bank().summary();
        }
    }

    private static TestCluster newCluster() {
        return TestCluster.of(() -> Bank.service(false))
                .replicas(1)
                .clientNames("acme")
                .versions(Versions.newest(0))
                .open();
    }

    private static void replayAll(Path from, Path entries, ObjectService service) throws IOException {
        try (LocalClient client = LocalClient.open(from, service);
                JournalReplay replay = client.replay(entries)) {
            replay.runToEnd();
        }
    }

    @Test
    void theStateBeforeAndAfterACallCanBeRead() throws IOException {
        ObjectService service = Bank.service(false);
        try (LocalClient client = LocalClient.open(backup, service);
                JournalReplay replay = client.replay(export)) {
            Bank bank = ObjectClient.of(Bank.class, client);
            replay.runTo(6);
            assertEquals(5500, bank.balance("ann"));
            replay.step();
            assertEquals(5507, bank.balance("ann"));
        }
    }

    @Test
    void theReplayReachesTheClustersStateAlthoughItIsReadAfterEachStep() throws IOException {
        byte[] file = Files.readAllBytes(backup);
        try (LocalClient client = LocalClient.open(backup, Bank.service(false));
                JournalReplay replay = client.replay(export)) {
            Bank bank = ObjectClient.of(Bank.class, client);
            while (replay.hasNext()) {
                assertThat(bank.summary()).isNotEqualTo(summary);
                replay.step();
            }
            assertThat(bank.summary()).isEqualTo(summary);
            assertThatThrownBy(() -> replay.runTo(3)).hasMessageContaining("already includes");
            assertThatThrownBy(replay::step).hasMessageContaining("entry 8: the export ends");
        }
        assertThat(backup).hasBinaryContent(file);
    }

    @Test
    void changedCodeStopsAtTheFirstDifferentResult() {
        assertThatThrownBy(() -> replayAll(backup, export, Bank.service(true)))
                .hasMessageContainingAll(
                        "entry 6: Bank.transfer[ann, ann, 7]", "result=5507}, but now gives", "result=5500");
        assertThatThrownBy(() -> replayAll(backup, export, Bank.service(false).serviceVersions(0, 0)))
                .hasMessageContainingAll("entry 4", "use code for service version 1");
    }

    interface Report {
        record Line(String text, long total) {}

        List<Line> lines();
    }

    static final class Reporter implements Report {
        private final transient long lastTotal;

        Reporter(long lastTotal) {
            this.lastTotal = lastTotal;
        }

        @Override
        public List<Line> lines() {
            return List.of(new Line("long ".repeat(100), 1), new Line("long ".repeat(100), lastTotal));
        }
    }

    private static ObjectService reporter(long lastTotal) {
        return ObjectService.of(Report.class, () -> new Reporter(lastTotal))
                .withJournal(JournalRules.since(0)
                        .keptFor(Duration.ofDays(30))
                        .bytesPerClient(1L << 30)
                        .readableBy(client -> true));
    }

    @Test
    void aLongResultIsNarrowedToThePartThatDiffers() throws Exception {
        Path start = directory.resolve("reports.backup");
        Path entries = directory.resolve("reports.export");
        try (TestCluster cluster = TestCluster.of(() -> reporter(2)).replicas(1).open()) {
            Production production = new Production(cluster.folder(), cluster.client(0));
            Report report = ObjectClient.of(Report.class, cluster.client(0));
            report.lines();
            production.backUp(start);
            report.lines();
            production.export(entries);
        }
        assertThatThrownBy(() -> replayAll(start, entries, reporter(3)))
                .hasMessageContaining("gave 2 in result[1].total, but now gives 3")
                .hasMessageNotContaining("long long");
    }

    @Test
    void aMigrationCanBeRehearsed() throws IOException {
        ObjectService service = Bank.service(true);
        try (LocalClient client = LocalClient.open(backup, service)) {
            client.migrateTo(1);
            assertEquals(5000, ObjectClient.of(Bank.class, client).balance("ann"));
        }
    }

    @Test
    void aWriteEndsTheReplayAndAFailedMigrationHasItsCause() throws IOException {
        try (LocalClient client = LocalClient.open(backup, Bank.service(false));
                JournalReplay replay = client.replay(export)) {
            ObjectClient.of(Bank.class, client.as(1)).transfer("mint", "ann", Long.MAX_VALUE / 2);

            assertThatThrownBy(replay::step).hasMessageContaining("the test has changed the state");
            assertThatThrownBy(() -> client.migrateTo(1)).hasCauseInstanceOf(ArithmeticException.class);
        }
    }

    @Test
    void aLimitAppliesToTheReplay() throws IOException {
        try (LocalClient client = LocalClient.open(backup, Bank.service(false));
                JournalReplay replay = client.replay(export)) {
            client.setLimit(Limit.MAX_CALL_READS, 1);

            assertThatThrownBy(replay::step).hasMessageContaining("now gives {outcome=refused");
        }
    }

    @Test
    void incompleteAndEditedExportsAreRefused() throws IOException {
        Production.run("redact-journal", export, directory.resolve("withheld"), "--only", "0-2,4-7");
        Production.run(
                "redact-journal",
                export,
                directory.resolve("late"),
                "--from",
                Instant.now().plus(Duration.ofDays(1)));
        Files.writeString(directory.resolve("edited"), Files.readString(export).replace("\"cy\"", "\"di\""));
        Files.write(directory.resolve("cut"), Files.readAllLines(export).subList(0, 4));

        Map.of(
                        "withheld",
                        "entry 3: it is withheld",
                        "late",
                        "entry 1: the export has a gap",
                        "edited",
                        "the chain is broken",
                        "cut",
                        "was cut short")
                .forEach((name, cause) -> assertThatThrownBy(
                                () -> replayAll(backup, directory.resolve(name), Bank.service(false)))
                        .hasMessageContaining(cause));
    }

    @Test
    @Tag("long")
    void entriesFromBeforeLevel6AndOfAnotherClusterAreRefused() throws Exception {
        try (TestCluster cluster = TestCluster.of(() -> OldLevels.writingAt(5, 0, Bank.service(false)))
                .replicas(1)
                .versions(new Versions(Versions.oldestLevel(), 0))
                .open()) {
            Production production = new Production(cluster.folder(), cluster.client(0));
            Path early = production.backUp(directory.resolve("early"));
            production.bank().reward("ann", Duration.ofDays(1));
            Path justBefore = production.backUp(directory.resolve("just-before"));
            cluster.change(ClusterChange::raiseLevel);
            production.bank().transfer("ann", "bob", 1);
            Path mixed = production.export(directory.resolve("mixed"));

            replayAll(justBefore, mixed, Bank.service(false));
            assertThatThrownBy(() -> replayAll(early, mixed, Bank.service(false)))
                    .hasMessageContaining("inputs only from level 6");
            assertThatThrownBy(() -> replayAll(backup, mixed, Bank.service(false)))
                    .hasMessageContaining("another cluster");
        }
    }
}
