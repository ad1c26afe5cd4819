package dev.quorate.benchmark.tpcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.benchmark.compare.SyncTracer;
import dev.quorate.benchmark.compare.Workspace;
import dev.quorate.benchmark.postgres.PostgresServers;
import dev.quorate.benchmark.tpcc.Rows.Customer;
import dev.quorate.benchmark.tpcc.Rows.District;
import dev.quorate.benchmark.tpcc.Rows.DistrictId;
import dev.quorate.benchmark.tpcc.Rows.Line;
import dev.quorate.benchmark.tpcc.Rows.Order;
import dev.quorate.benchmark.tpcc.Rows.OrderId;
import dev.quorate.benchmark.tpcc.Rows.Payment;
import dev.quorate.benchmark.tpcc.Rows.Warehouse;
import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectClient;
import dev.quorate.testing.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class PostgresTest {
    @TempDir
    private Path stores;

    @BeforeEach
    void needsPostgres() throws IOException {
        assumeTrue(PostgresServers.installed().isPresent(), "postgresql is not installed");
        // Under root, the servers run as another user.
        Files.setPosixFilePermissions(stores, PosixFilePermissions.fromString("rwx--x--x"));
    }

    @Test
    void theSameTransactionsLeaveTheSameRows() throws Exception {
        Scale scale = Scale.of(2, 2);
        LocalClient client = LocalClient.of(Wholesaler.service(0));
        OrderEntry ours = ObjectClient.of(OrderEntry.class, client);
        new Population(ours, scale).load(progress -> {});
        try (Workspace workspace = new Workspace("tpcc-")) {
            PostgresServers servers =
                    new PostgresServers(workspace, PostgresServers.installed().orElseThrow(), true);
            servers.start(32, SyncTracer.OFF);
            Postgres postgres = Postgres.load(servers, scale, progress -> {});
            for (OrderEntry database : List.of(ours, postgres.calls())) {
                Terminal terminal = new Terminal(database, scale, 1);
                for (int i = 0; i < 1000; i++) {
                    terminal.runNext();
                }
            }

            for (Class<? extends Record> type : List.of(
                    Warehouse.class,
                    District.class,
                    Customer.class,
                    Payment.class,
                    Order.class,
                    OrderId.class,
                    Line.class)) {
                assertThat(rowsOf(postgres.tables(), type)).isEqualTo(rowsOf(new Tables.Replicated(client), type));
            }
            DistrictId district = new DistrictId(2, 3);
            assertThat(postgres.calls().stockLevel(district, 50)).isPositive().isEqualTo(ours.stockLevel(district, 50));
        }
    }

    private static List<String> rowsOf(Tables tables, Class<? extends Record> type) {
        List<String> rows = new ArrayList<>();
        tables.forEach(type, row -> rows.add(row.toString().replaceAll("\\d{4}-[0-9T:.-]+Z", "TIME")));
        return rows.stream().sorted().toList();
    }

    @Test
    void eachLoadIsCompared() throws Exception {
        Process process = start("--protocol=minbft");
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.waitFor()).as(output).isZero();
        assertThat(output)
                .containsPattern("flat out +PostgreSQL( +[0-9.]+){8}")
                .containsPattern("10/s +ratio( +[0-9.]+){5}")
                .containsPattern("by turns +rate [0-9.]+ \\+- \\?, CPU [0-9.]+ \\+- ")
                .contains("conditions in PostgreSQL", TpccCommand.VERDICT);
        assertThat(stores).isEmptyDirectory();
    }

    /** PostgreSQL syncs in child processes. No machine is fast enough to beat the delay. */
    @Test
    void singleServersWaitForTheirDelayedSyncs() throws Exception {
        assumeTrue(
                Stream.of(System.getenv("PATH").split(":", -1))
                        .anyMatch(folder -> Files.isExecutable(Path.of(folder, "strace"))),
                "strace is not installed");
        Process process = start("--single", "--sync-delay=40");
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.waitFor()).as(output).isZero();
        assertThat(output).contains("40 ms more", "one replica", "one server", TpccCommand.VERDICT);
        assertThat(Pattern.compile("10/s +(Quorate|PostgreSQL) +\\d+ +([0-9.]+)")
                        .matcher(output)
                        .results()
                        .map(row -> Double.valueOf(row.group(2))))
                .as(output)
                .hasSize(2)
                .allMatch(medianMillis -> medianMillis >= 40);
        assertThat(stores).isEmptyDirectory();
    }

    @Test
    void anInterruptLeavesNeitherProcessesNorFiles() throws Exception {
        Process process = start("--protocol=minbft");
        assertThat(process.inputReader().lines().anyMatch(line -> line.contains("Quorate: loading")))
                .isTrue();
        List<ProcessHandle> servers = process.children().toList();

        process.destroy();
        process.waitFor();

        assertThat(servers).hasSize(5).noneMatch(ProcessHandle::isAlive);
        assertThat(stores).isEmptyDirectory();
    }

    private Process start(String... options) throws IOException {
        return Programs.java(
                        TpccCommand.class, List.of("-Djava.io.tmpdir=" + stores), TpccCommandTest.smallCluster(options))
                .redirectErrorStream(true)
                .start();
    }
}
