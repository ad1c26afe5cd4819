package dev.quorate.sample.kv.cli.bench;

import static dev.quorate.sample.kv.cli.bench.BenchFixture.clients;
import static dev.quorate.sample.kv.cli.bench.BenchFixture.rate;
import static dev.quorate.sample.kv.cli.bench.BenchFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Protocol;
import dev.quorate.core.storage.Durability;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BenchReportTest {
    private static final BenchResult THREE_RUNS =
            clients(64, run(3041, 20.4, 38.6), run(2911, 21, 41), run(3105, 20, 38));

    @TempDir
    private Path folder;

    private List<String> print(int runs, Consumer<BenchReportTest.Printing> what) throws IOException {
        Bench bench = new Bench(
                0,
                0,
                Duration.ofSeconds(60),
                Duration.ofSeconds(10),
                runs,
                Duration.ofSeconds(10),
                Optional.empty(),
                false);
        KvFolder cluster = KvFolder.create(folder, Protocol.PBFT, List.of(1, 2, 3, 4), 1);
        StringWriter out = new StringWriter();
        what.accept(new Printing(
                new BenchReport(cluster.config(), Optional.of(Durability.MEMORY), bench), new PrintWriter(out, true)));
        return out.toString().lines().toList();
    }

    private record Printing(BenchReport report, PrintWriter out) {}

    @Test
    void oneLoadHasALineForEachQuestion() throws IOException {
        assertThat(print(3, to -> to.report.print(THREE_RUNS, to.out)))
                .containsExactly(
                        "pbft, memory, 4 replicas, fast reads; requests of 0 bytes, replies of 0",
                        "64 clients, closed loop; medians (and ranges) of 3 runs of 10.0 s after 60.0 s of warm-up",
                        "throughput  3,041 requests/s (2,911 to 3,105), 90570 in all",
                        "offered     9,123 requests/s (8,733 to 9,315), refused 6,082 requests/s (5,822 to 6,210)",
                        "latency     p50 20.4 ms (20.0 to 21.0), p90 38.6 ms (38.0 to 41.0), p99 38.6 ms (38.0 to 41.0),"
                                + " max 38.6 ms (38.0 to 41.0)",
                        "batches     6.00 requests on average",
                        "CPU         each request 98.0 µs at the clients, 171 + 141 + 140 + 139 µs at the replicas",
                        "messages    each request 18.0 to the replicas (4,200 bytes), 21.0 from them (5,100 bytes)",
                        "failed      0",
                        "new views   1, and 2 in the warm-up");
    }

    @Test
    void severalLoadsMakeATable() throws IOException {
        assertThat(print(1, to -> to.report.print(List.of(clients(1, run(630, 1.43, 5.1)), THREE_RUNS), to.out)))
                .contains(
                        "                        requests/s  p50 ms  p90 ms  p99 ms  max ms  batch  client µs  replicas µs",
                        "  1 client                     630    1.43    5.10    5.10    5.10   6.00       98.0          591",
                        "64 clients  3,041 (2,911 to 3,105)    20.4    38.6    38.6    38.6   6.00       98.0          591");
    }

    @Test
    void aTableOfRatesShowsWhatWasRefused() throws IOException {
        List<String> lines = print(1, to -> to.report.print(List.of(rate(900, run(300, 2, 7))), to.out));
        assertThat(lines.get(2)).endsWith("offered/s  refused/s  failed             new views");
        assertThat(lines.get(3)).endsWith("900        600       0  1 (2 in the warm-up)");
    }

    @Test
    void theFirstSecondsAreComparedWithWhatWasMeasured() throws IOException {
        assertThat(print(3, to -> BenchReport.printSeconds(THREE_RUNS, to.out)))
                .containsExactly(
                        "requests/s in each second from the start of the load:",
                        "   1 s       10   1,200      30",
                        "first 3 s   413 requests/s, 14 % of what was measured after the warm-up");
    }

    @Test
    void aRateThatWasNotReachedIsNamed() {
        assertThat(rate(1000, run(960, 2, 7)).warning()).isEmpty();
        assertThat(THREE_RUNS.warning()).isEmpty();
        assertThat(rate(4000, run(2900, 900, 1800)).warning())
                .hasValueSatisfying(
                        warning -> assertThat(warning).contains("4000 requests/s was not reached", "2,900", "--rate"));
    }
}
