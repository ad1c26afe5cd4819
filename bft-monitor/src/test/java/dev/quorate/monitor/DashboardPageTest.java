package dev.quorate.monitor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ClusterFolder.Choices;
import dev.quorate.core.InvocationException;
import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.MapStatistics;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SignedChange;
import dev.quorate.core.View;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a browser makes of the page, for a cluster in which something happens each time it looks. */
@Tag("long")
class DashboardPageTest {
    private static final Path BROWSER = Path.of("/usr/bin/chromium");

    @TempDir
    private Path dir;

    /**
     * From one look to the next, replicas 0 and 1 execute 100 batches, and replica 3, which is far behind, 400. Replica 2 is
     * down. With the third look replica 4 joins, which is never started.
     */
    private static final class Story implements BftClient {
        private final ClusterConfig first;
        private final ClusterConfig second;
        private int looks;

        Story(ClusterFolder folder) throws IOException {
            first = folder.config();
            second = ClusterChange.of(first)
                    .addReplica("127.0.0.1", 7004, ClusterFolder.newKey(folder.replicaKey(4)))
                    .next();
        }

        @Override
        public synchronized ClusterConfig cluster() {
            return looks < 3 ? first : second;
        }

        @Override
        public synchronized Map<ReplicaId, CompletableFuture<ReplicaStatus>> inspect() {
            looks++;
            return cluster().replicas().stream()
                    .map(ReplicaInfo::id)
                    .collect(Collectors.toMap(Function.identity(), id -> switch (id.value()) {
                        case 0, 1 ->
                            CompletableFuture.completedFuture(
                                    status(id, 100_000 + 100L * looks, List.of(new ReplicaId(3))));
                        case 3 -> CompletableFuture.completedFuture(status(id, 400L * looks, List.of()));
                        default -> CompletableFuture.failedFuture(new InvocationException(Reason.TIMEOUT, "down"));
                    }));
        }

        private static ReplicaStatus status(ReplicaId id, long executed, List<ReplicaId> faulty) {
            SequenceNumber at = new SequenceNumber(executed);
            SequenceNumber stable = new SequenceNumber(executed - executed % 64);
            return new ReplicaStatus(
                    id,
                    new View(0),
                    new ReplicaId(0),
                    at,
                    at,
                    stable,
                    0,
                    List.of(),
                    1,
                    0,
                    0,
                    Optional.empty(),
                    Optional.empty(),
                    faulty,
                    false,
                    Optional.of(
                            new MapStatistics(500, 3 << 29, 0, 0, 2048, 1 << 20, 2, id.value() == 1 ? 1 : 0, false)));
        }

        @Override
        public CompletableFuture<ClusterConfig> change(SignedChange change) {
            return CompletableFuture.failedFuture(InvocationException.refused(new byte[0]));
        }

        @Override
        public CompletableFuture<byte[]> invoke(byte[] operation) {
            throw new AssertionError("the dashboard does not know the service");
        }

        @Override
        public CompletableFuture<byte[]> read(byte[] operation) {
            throw new AssertionError("the dashboard does not know the service");
        }

        @Override
        public void close() {}
    }

    @Test
    void aBrowserDrawsWhatHappens() throws Exception {
        assumeTrue(Files.isExecutable(BROWSER), "there is no Chromium");
        List<String> addresses = List.of("127.0.0.1:7000", "127.0.0.1:7001", "127.0.0.1:7002", "127.0.0.1:7003");
        ClusterFolder folder = ClusterFolder.create(dir.resolve("cluster"), Choices.of(Protocol.PBFT), addresses, 1);
        InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (Dashboard dashboard = Dashboard.start(any, new Story(folder))) {
            String page = draw("http://127.0.0.1:" + dashboard.address().getPort() + "/");

            assertThat(page)
                    .contains("PBFT, 5 replicas, tolerates 1 faulty. 3 vote; 4 are needed: THE CLUSTER STANDS STILL.")
                    .contains("replica 0</td><td>primary</td>", "replica 1</td><td>backup</td>")
                    .contains("replica 2</td><td>no answer</td>", "replica 4</td><td>no answer</td>")
                    .contains("<td>replica 3</td>") // Whom replicas 0 and 1 suspect.
                    .containsPattern(
                            "catching up<progress value=\"0\\.\\d+\"></progress><span class=\"behind\">9\\d.\\d00 batches"
                                    + " behind, \\d% done, about \\d min left</span>")
                    .contains(">500</td>", ">1.5 GiB</td>", "1.0 MiB, the whole map 2 times")
                    .containsOnlyOnce("found once, repaired; 2.0 KiB salvaged")
                    .contains("replica 3: backup → catching up</li>")
                    .contains("Changed since epoch 0: replica 4 at 127.0.0.1:7004 joins;")
                    .contains("epoch 1 has begun: replica 4 at 127.0.0.1:7004 joins;")
                    .containsPattern("A request took \\d+\\.\\d ms; in the last minute the median was \\d");
        }
    }

    /** What is on the page after a few seconds. */
    private String draw(String address) throws IOException {
        Process browser = new ProcessBuilder(
                        BROWSER.toString(),
                        "--headless",
                        "--no-sandbox",
                        "--disable-gpu",
                        "--user-data-dir=" + dir.resolve("browser"),
                        "--virtual-time-budget=6000",
                        "--dump-dom",
                        address)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        return new String(browser.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
