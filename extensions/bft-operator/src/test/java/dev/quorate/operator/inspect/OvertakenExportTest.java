package dev.quorate.operator.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.ObjectClient;
import dev.quorate.operator.Depot;
import dev.quorate.operator.cli.LineSource;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("long")
class OvertakenExportTest {
    @TempDir
    private Path dir;

    private int shelf;

    private void write(TestCluster cluster, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            ObjectClient.of(Depot.class, cluster.client(0))
                    .store(new Depot.Place(Depot.Hall.EAST, shelf++), new Depot.Crate("x".repeat(150_000), 1));
        }
    }

    @Test
    void aRunThatExpiryOvertakesKeepsItsEntriesAndSaysThatTheyAreUnsigned() throws Exception {
        Path path = dir.resolve("export");
        try (TestCluster cluster = TestCluster.of(Depot::service).open();
                ExportFile file = new ExportFile(path)) {
            write(cluster, 3);
            AtomicInteger reads = new AtomicInteger();
            BftClient slow = (BftClient) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {BftClient.class}, (proxy, method, arguments) -> {
                        if (method.getName().equals("read") && reads.incrementAndGet() == 2) {
                            cluster.advance(Duration.ofDays(2));
                            write(cluster, 1);
                        }
                        return method.invoke(cluster.client(0), arguments);
                    });
            ExportReader empty = new ExportReader(
                    new LineSource(path, file.wholeLines()), Optional.empty(), new ExportReader.Checker() {});
            List<String> warnings = new ArrayList<>();
            new JournalExporter(slow, path, file, warnings::add).resume(empty);

            assertThat(warnings.get(0)).contains("before 1 stay unsigned");

            assertThat(new CommandLine(new CheckJournalCommand())
                            .execute(cluster.folder().path().toString(), path.toString(), "--no-strict"))
                    .isEqualTo(3);
        }
    }
}
