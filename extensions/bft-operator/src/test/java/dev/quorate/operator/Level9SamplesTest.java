package dev.quorate.operator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.Span;
import dev.quorate.testing.FirstCasesInGate;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What level 9 adds is read from stored clusters: digests of writes in outcomes and kept results, requests that ask for them, and
 * the batches' recorded writes. Never write these samples again.
 *
 * <p>Each cluster ran {@link Invoices} in service version 1. Client 1 opened the office, and issued the invoices "state" and "log" with
 * those keys. Between the two, {@code sample.backup} was taken. Then the replicas were killed, and {@code stores.backup} was made.
 */
class Level9SamplesTest {
    @TempDir
    private Path directory;

    static List<String> samples() {
        return List.of("level-9-pbft", "level-9-minbft");
    }

    @ParameterizedTest
    @CsvSource({"level-9-pbft, -825500896224244825", "level-9-minbft, 3488501459192409418"})
    @FirstCasesInGate
    void aRetryOnTheBackupCarriesTheFirstWrites(String sample, long writes) throws IOException {
        ClusterSamplesTest.unzip(sample, directory);
        ObjectService service = Invoices.service(1);
        try (LocalClient client = LocalClient.open(directory.resolve("sample.backup"), service)) {
            service.serviceMap().callWrites().reset();
            issue(client.as(1), "state", 100);

            assertThat(service.serviceMap().callWrites().digest()).isEqualTo(writes);
        }
    }

    /** A replica halts unless its replay gives the recorded writes. */
    @Tag("long")
    @ParameterizedTest
    @MethodSource("samples")
    void theStoresOpen(String sample) throws IOException {
        ClusterSamplesTest.unzip(sample, directory);

        requireBothInvoices(directory);
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("samples")
    void theTailIsRestoredOnlyByCodeThatWritesTheSameData(String sample) throws IOException {
        ClusterSamplesTest.unzip(sample, directory);
        Path restored = directory.resolve("restored");
        Object[] restore = {"restore", restored, directory.resolve("stores.backup"), "--from", directory};

        assertThat(ClusterSamplesTest.runWith(() -> Invoices.service(1), 1, restore))
                .contains("Invoices.issue");
        ClusterSamplesTest.runWith(Invoices::service, 0, restore);
        requireBothInvoices(restored);
    }

    private static void requireBothInvoices(Path folder) {
        try (TestCluster cluster =
                TestCluster.of(Invoices::service).folder(folder).open()) {
            BftClient client = cluster.client(1);
            assertThat(new CallKey("state").outcome(client).join()).isPresent();
            assertThat(new CallKey("log").outcome(client).join()).isPresent();
            issue(client, "log", 200);

            assertThat(Invoices.AMOUNTS
                            .read(client, Span.all(), Bytes.EMPTY, 10)
                            .join()
                            .entries())
                    .containsExactly(Map.entry("log", 200L), Map.entry("state", 100L));
        }
    }

    static void issue(BftClient client, String id, long amount) {
        ObjectClient.of(Invoices.class, new CallKey(id).on(client)).issue(id, amount);
    }
}
