package dev.quorate.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.CallKey;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.KeyRange;
import dev.quorate.core.Versions;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.Entries;
import dev.quorate.objects.JournalReplay;
import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.Span;
import dev.quorate.objects.table.PageRead;
import dev.quorate.operator.Shelves.Book;
import dev.quorate.operator.Shelves.Place;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands that look at and call a service. Client 0 may take backups, and client 1 may watch one collection. */
class DataCommandsTest {
    private static final String FIRST = "{'place':{'room':'attic','shelf':1},'isbn':'a','note':'\\u00E9'}";
    private static final String SECOND = "{'place':{'room':'attic','shelf':2},'isbn':'b','note':null}";
    private static final String THIRD = "{'place':{'room':'hall','shelf':1},'isbn':'a'}";

    @TempDir
    private Path directory;

    private TestCluster cluster;

    private void open(Versions versions) {
        cluster = TestCluster.of(Shelves::service)
                .replicas(1)
                .clientNames("ops", "web")
                .versions(versions)
                .open();
        cluster.change(change -> change.mayBackUp(new ClientId(0), true));
    }

    @AfterEach
    void close() {
        Optional.ofNullable(cluster).ifPresent(TestCluster::close);
    }

    /** Apostrophes stand for quotes, in both directions. */
    private String run(int exitCode, String command, Object... args) {
        Stream<Object> rest = Stream.of(args).map(each -> each.toString().replace('\'', '"'));
        Object[] all =
                Stream.concat(Stream.of(command, cluster.folder().path()), rest).toArray();
        return ClusterSamplesTest.runWith(Shelves::service, exitCode, all).replace('"', '\'');
    }

    private Path file(String text) throws IOException {
        return Files.writeString(directory.resolve("books.jsonl"), text.replace('\'', '"'));
    }

    private void loadThreeBooks() throws IOException {
        assertThat(run(0, "load", "addAll", file("\uFEFF" + FIRST + "\r\n\r\n" + SECOND + "\r\n" + THIRD)))
                .contains("loaded 3 of 3 rows");
    }

    @Test
    void whatIsLoadedCanBeLookedAtByKeyPrefixAndRange() throws IOException {
        open(Versions.newest(0));
        loadThreeBooks();
        loadThreeBooks();

        assertThat(run(0, "get", "books", "{'room':'attic','shelf':1}")).isEqualTo(FIRST + "\n");
        assertThat(run(0, "scan", "Shelves.added"))
                .isEqualTo("{'key':'attic','value':'2'}\n{'key':'hall','value':'1'}\n");
        assertThat(run(0, "scan", "books", "--prefix", "['attic']"))
                .hasLineCount(2)
                .contains(FIRST, SECOND);
        assertThat(run(0, "scan", "books", "--after", "{'room':'attic','shelf':1}", "--limit", 1))
                .hasLineCount(1)
                .contains(SECOND);
        assertThat(run(0, "scan", "added", "--from", "b", "--to", "z"))
                .hasLineCount(1)
                .contains("hall");
        assertThat(run(3, "get", "added", "cellar")).contains("absent");
        assertThat(run(2, "get", "books", "attic")).contains("does not fit");
        assertThat(run(2, "scan", "byRoom")).contains("choose from Shelves.added, Shelves.books");
        assertThat(run(2, "load", "addAll", file(FIRST))).contains("differ from those of the load");

        run(0, "backup", directory.resolve("backup"));
        String dump = ClusterSamplesTest.runWith(
                Shelves::service,
                0,
                "dump-backup",
                directory.resolve("backup"),
                "--cluster",
                cluster.folder().path(),
                "--collection",
                "added");
        assertThat(dump).hasLineCount(3).doesNotContain("isbn");
    }

    @Test
    void theBackupRightServesOnlyTheCommandsAndOnlyFromLevel9() throws Exception {
        open(new Versions(8, 0));
        loadThreeBooks();
        assertThat(run(1, "scan", "books")).contains("WatchRule");
        cluster.change(ClusterChange::raiseLevel);

        assertThat(run(0, "scan", "books")).hasLineCount(3);
        assertThat(run(0, "scan", "added", "--client", 1)).hasLineCount(2);
        assertThat(run(1, "scan", "books", "--client", 1)).contains("WatchRule");

        Entries<Place, Book> books = Entries.ofMap(Shelves.class, "books", Place.class, Book.class);
        assertThatThrownBy(() -> books.read(cluster.client(0), Span.all(), Bytes.EMPTY, 9)
                        .get())
                .hasMessageContaining("WatchRule");
        assertThatThrownBy(() -> books.prove(cluster.client(0), Span.all()).get())
                .hasMessageContaining("WatchRule");

        KeyRange range = Shelves.service()
                .contents()
                .tables()
                .named("Shelves.books")
                .orElseThrow()
                .layout()
                .range(Bytes.EMPTY);
        byte[] read = new PageRead(range, Bytes.EMPTY, 9, true).encode();
        assertThatThrownBy(() -> cluster.client(1).read(read).get()).hasMessageContaining("right to take backups");
        assertThat(cluster.client(0)
                        .invokeWithReceipt(read)
                        .get()
                        .check(cluster.config())
                        .outcome())
                .isEqualTo(CallKey.Outcome.Kind.REFUSED);
    }

    @Test
    void aCallPrintsItsResultOrExceptionAndRunsOnceForAKey() {
        open(Versions.newest(1));
        String books = "{'books':[" + SECOND + "]}";

        assertThat(run(0, "call", "addAll", books, "--key", "k") + run(0, "call", "addAll", books, "--key", "k"))
                .isEqualTo("null\nnull\n");
        assertThat(run(3, "call", "Shelves.addAll", books)).contains("{'TakenException':{}}", "shelf 2 is taken");
        assertThat(run(0, "call", "find", "{'isbn':'b'}")).isEqualTo(SECOND + "\n");
        assertThat(run(2, "call", "find", "{'isbn':null}")).contains("/isbn: expected a value, not null");
    }

    @Test
    void aBadLineIsNamed() throws IOException {
        open(Versions.newest(1));

        assertThat(run(2, "load", "addAll", file(FIRST + "\n\n{'place':"))).contains("line 3: Invalid JSON");
        assertThat(run(2, "load", "remove", file(FIRST))).contains("takes one List");
        assertThat(run(1, "load", "addAll", file(FIRST + "\n\n" + THIRD + "\n" + SECOND), "--in-order"))
                .contains("line 3: ", "is unique");
        assertThat(run(3, "load", "addAll", directory.resolve("books.jsonl"), "--skip-refused"))
                .contains("line 3: ", "loaded 2 of 3");
    }

    @Test
    void statusNamesADuplicateAndTheJournalReplaysTheBackfill() throws Exception {
        open(Versions.newest(0));
        loadThreeBooks();
        run(0, "backup", directory.resolve("backup"));
        cluster.change(ClusterChange::raiseServiceVersion);

        Patience.eventually()
                .untilAsserted(() -> assertThat(run(0, "status"))
                        .contains(
                                "the index Shelves.byIsbn has stopped after 66 %",
                                "room=attic, shelf=1", "room=hall, shelf=1"));
        assertThat(run(0, "status", "--client", 1))
                .contains("two rows with one key")
                .doesNotContain("attic");

        run(0, "call", "remove", "{'place':{'room':'attic','shelf':1}}");
        Patience.eventually().untilAsserted(() -> assertThat(run(0, "status")).doesNotContain("the index"));
        run(1, "call", "addAll", "{'books':[" + FIRST + "]}");
        run(0, "export-journal", directory.resolve("export"));
        try (LocalClient client = LocalClient.open(directory.resolve("backup"), Shelves.service());
                JournalReplay replay = client.replay(directory.resolve("export"))) {
            replay.runToEnd();
            assertThat(ObjectClient.of(Shelves.class, client)
                            .find("a")
                            .orElseThrow()
                            .place()
                            .room())
                    .isEqualTo("hall");
        }
        try (LocalClient client = LocalClient.open(directory.resolve("backup"), Shelves.service())) {
            Shelves shelves = ObjectClient.of(Shelves.class, client);
            shelves.remove(new Place("hall", 1));
            client.migrateTo(1);
            assertThat(shelves.find("b")).isPresent();
        }
    }

    /** The backup was taken while the backfill stood at the duplicate of {@link #loadThreeBooks}. Never write it again. */
    @Test
    void aStoredBackfillGoesOn() throws IOException {
        Path backup = directory.resolve("backup");
        try (InputStream sample = getClass().getResourceAsStream("/clusters/level-9-indexes.backup")) {
            Files.copy(sample, backup);
        }
        try (LocalClient client = LocalClient.open(backup, Shelves.service())) {
            Shelves shelves = ObjectClient.of(Shelves.class, client);
            assertThat(shelves.countIn("attic")).isEqualTo(2);
            assertThatThrownBy(() -> shelves.find("b")).hasMessageContaining("has stopped after 66 %");

            shelves.remove(new Place("attic", 1));
            client.advance(Duration.ofSeconds(1));
            assertThat(shelves.find("a").orElseThrow().place()).isEqualTo(new Place("hall", 1));
        }
    }
}
