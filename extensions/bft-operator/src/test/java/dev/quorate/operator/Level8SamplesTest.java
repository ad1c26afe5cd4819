package dev.quorate.operator;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Limit;
import dev.quorate.core.SignedChange;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.EntryProof;
import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.journal.Journal;
import dev.quorate.objects.journal.JournalEntry;
import dev.quorate.objects.journal.store.CallInputs;
import dev.quorate.testing.FirstCasesInGate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What level 8 adds is read from stored clusters. {@link ClusterSamplesTest} describes the samples, and checks their other contents.
 *
 * <p>Each cluster ran {@link Invoices} in service version 1. It began with {@code first.yaml}, and a signed change set
 * {@code keptResultSeconds}. Before its last call, each of the sessions "state" and "log" issued an invoice, whose timer failed and was
 * retried. It also made three calls with keys, which were refused: one too long for the journal, one to a {@code @ReadOnly} method that
 * changes a field, and one with a component of service version 2. After the sessions, {@code sample.proof} was issued for the amounts.
 */
class Level8SamplesTest {
    @TempDir
    private Path directory;

    static List<String> samples() {
        return List.of("level-8-pbft", "level-8-minbft");
    }

    @ParameterizedTest
    @MethodSource("samples")
    @FirstCasesInGate
    void theBackupHoldsTheRefusalsAndATimerThatAwaitsItsRetry(String sample) throws IOException {
        ClusterSamplesTest.unzip(sample, directory);
        ObjectService service = Invoices.service();
        LocalClient client = LocalClient.open(directory.resolve("sample.backup"), service);
        requireRefusals(client.as(1), "state");

        Invoices invoices = ObjectClient.of(Invoices.class, client);
        Instant deadline = timesOfIssue(client).getFirst();
        assertThat(invoices.deadline("state")).contains(deadline);
        assertThat(service.timerSource().orElseThrow().earliest().orElseThrow().deadline())
                .as("the next attempt")
                .isBetween(deadline.plusSeconds(1), deadline.plusSeconds(60));

        invoices.openOffice();
        client.advance(Duration.ofHours(1));
        assertThat(invoices.mailed()).containsExactly("state");
    }

    @ParameterizedTest
    @MethodSource("samples")
    @FirstCasesInGate
    void theExportFlagsTheTimersAndVerifiesWithTheReceipt(String sample) throws IOException {
        ClusterSamplesTest.unzip(sample, directory);
        Path export = directory.resolve("journal.jsonl");
        assertThat(run("check-journal", directory, export, Exports.untilItsEnd(export)))
                .contains("\"verified\": \"12\"");
        assertThat(run("check-receipt", directory, directory.resolve("log.receipt"), "--journal", export))
                .contains("log aa");
        assertThat(Files.readAllLines(export))
                .filteredOn(line -> line.contains("\"outcome\":\"failed\""))
                .map(line -> Base64.getDecoder().decode(line.replaceFirst(".*\"inputs\":\"([^\"]*)\".*", "$1")))
                .map(inputs -> CallInputs.decode(Bytes.wrap(inputs)).isRetried())
                .containsExactly(true, true);
    }

    @ParameterizedTest
    @MethodSource("samples")
    @FirstCasesInGate
    void theProofIsTheReceiptOfARead(String sample) throws Exception {
        ClusterSamplesTest.unzip(sample, directory);
        EntryProof proof = EntryProof.decode(Files.readAllBytes(directory.resolve("sample.proof")));

        assertThat(proof.receipt()).isPresent();
        var amounts = Invoices.AMOUNTS.check(proof, new ClusterFolder(directory).config());
        assertThat(amounts.get("state")).contains(100L);
        assertThat(amounts.get("log")).contains(200L);
        assertThat(amounts.get("other")).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("samples")
    @FirstCasesInGate
    void theSignedChangeAndTheDecisionHaveTheCanonicalText(String sample) throws IOException {
        ClusterSamplesTest.unzip(sample, directory);
        Path history = new ClusterFolder(directory).historyDirectory();
        SignedChange change = SignedChange.decode(Bytes.wrap(Files.readAllBytes(history.resolve("epoch-1.change"))));

        ClusterConfig next = change.verify(ClusterConfig.load(directory.resolve("first.yaml")));
        assertThat(next.versions().level()).isEqualTo(8);
        assertThat(next.limits().get(Limit.KEPT_RESULT_SECONDS)).isEqualTo(3600);
        assertThat(List.of(
                        new String(change.configuration().toArray(), UTF_8),
                        Files.readString(directory.resolve("sample.decision"), ISO_8859_1)))
                .allSatisfy(text -> assertThat(text.substring(0, text.indexOf("\n# signers")))
                        .contains("keptResultSeconds: 3600\n")
                        .doesNotContain("#"));
    }

    /** A replica halts unless its replay gives the recorded results and writes, so the start also checks the wording of the refusals. */
    @Tag("long")
    @ParameterizedTest
    @MethodSource("samples")
    void theStoresHoldTheRefusalsAndTheRetriesGoOn(String sample) throws IOException {
        ClusterSamplesTest.unzip(sample, directory);
        try (TestCluster cluster =
                TestCluster.of(Invoices::service).folder(directory).open()) {
            requireRefusals(cluster.client(1), "state");
            requireRefusals(cluster.client(1), "log");
            Invoices invoices = ObjectClient.of(Invoices.class, cluster.client(0));
            assertThat(timesOfIssue(cluster.client(0)))
                    .containsExactly(
                            invoices.deadline("state").orElseThrow(),
                            invoices.deadline("log").orElseThrow());

            invoices.openOffice();
            cluster.advance(Duration.ofDays(3650)); // This machine's clock may be behind the sample's.
            cluster.await("both retries", () -> invoices.mailed().size() == 2);
            assertThat(invoices.mailed()).containsExactlyInAnyOrder("state", "log");
        }
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"level-8-pbft, 267", "level-8-minbft, 266"})
    void theWritesInTheTailsExposeCodeThatWritesOtherData(String sample, long issued) throws IOException {
        ClusterSamplesTest.unzip(sample, directory);
        Path restored = directory.resolve("restored");
        Path backup = directory.resolve("stores.backup");
        assertThat(ClusterSamplesTest.runWith(
                        () -> Invoices.service(1), 1, "restore", restored, backup, "--from", directory))
                .contains("position " + issued + ": Invoices.issue");

        try (TestCluster cluster = TestCluster.of(Invoices::service)
                .folder(directory)
                .manualStart()
                .open()) {
            cluster.allowHalts();
            for (int number = 1; number < cluster.config().n(); number++) {
                cluster.start(number);
            }
            cluster.start(0, Invoices.service(1));
            assertThat(cluster.awaitHalt(0)).hasMessageContaining("writes other data at s=" + issued);
        }
    }

    private static void requireRefusals(BftClient client, String session) {
        InvocationException full = refusal(client, session + " full");
        assertThat(full).hasMessageEndingWith("raise the limit journalMib").matches(Journal::isFull);
        assertThat(refusal(client, session + " read"))
                .hasMessageStartingWith("Invoices.count is @ReadOnly, but changes the field counted");
        assertThat(refusal(client, session + " type")).hasMessageEndingWith("Parcel has no component fee");
    }

    private static InvocationException refusal(BftClient client, String key) {
        CallKey.Outcome outcome = new CallKey(key).outcome(client).join().orElseThrow();
        return assertThatExceptionOfType(InvocationException.class)
                .isThrownBy(outcome::result)
                .actual();
    }

    private static List<Instant> timesOfIssue(BftClient reader) {
        return Journal.read(reader, 0).join().entries().stream()
                .filter(entry -> entry.method().equals("Invoices.issue"))
                .map(JournalEntry::time)
                .toList();
    }

    private static String run(Object... args) {
        return ClusterSamplesTest.runWith(Invoices::service, 0, args);
    }
}
