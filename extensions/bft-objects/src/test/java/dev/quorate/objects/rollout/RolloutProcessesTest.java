package dev.quorate.objects.rollout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Protocol;
import dev.quorate.core.Replica;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.ObjectClient;
import dev.quorate.testing.Patience;
import dev.quorate.testing.Programs;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Rolls {@link Next} out to four processes with 100,000 deals, while an old and a new client call. Prints the longest waits. */
@Tag("long")
class RolloutProcessesTest {
    private static final int DEALS = 100_000;
    private static final int DEALS_PER_CALL = 500;

    private final Process[] replicas = new Process[4];
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicLong longestNanos = new AtomicLong();
    private volatile Next.Terms newTerms = RolloutTest.SAME;
    private volatile boolean isCalling;
    private boolean hasFees;

    @TempDir
    private Path dir;

    /** Runs a replica until its input ends. The arguments are the folder, the replica's number, and the code's version. */
    public static final class Program {
        private Program() {}

        public static void main(String[] args) throws IOException {
            Replica replica = new ClusterFolder(Path.of(args[0]))
                    .start(Integer.parseInt(args[1]), args[2].equals("0") ? Deployed.service() : Next.service());
            System.in.transferTo(OutputStream.nullOutputStream());
            replica.close();
        }
    }

    @AfterEach
    void stop() {
        isCalling = false;
        threads.shutdownNow();
        Stream.of(replicas)
                .flatMap(Stream::ofNullable)
                .forEach(each -> each.destroyForcibly().onExit().join());
    }

    @Test
    @Timeout(900)
    void noCallFailsUnlessItCouldEraseAFee() throws Throwable {
        try (TestCluster cluster = TestCluster.of(Deployed::service)
                .protocol(Protocol.PBFT)
                .clients(3)
                .folder(dir.resolve("data"))
                .manualStart()
                .open()) {
            for (int number = 0; number < replicas.length; number++) {
                start(number, 0);
            }
            BftClient operator = cluster.client(0);
            awaitReady(operator);
            Next.Escrows escrows = ObjectClient.of(Next.Escrows.class, operator);
            for (int i = 0; i < DEALS; i += DEALS_PER_CALL) {
                escrows.open(Collections.nCopies(DEALS_PER_CALL, RolloutTest.SAME));
            }

            long opened = DEALS + whileCalling(cluster, "a rolling restart", () -> restartInTurn(operator, 0));
            opened += whileCalling(cluster, "replacing the code", () -> restartInTurn(operator, 1));
            hasFees = true;
            opened += whileCalling(cluster, "the raise and the indexing", () -> {
                cluster.change(ClusterChange::raiseServiceVersion);
                newTerms = RolloutTest.WITH_FEE;
                Patience.eventually()
                        .forever()
                        .until(() -> escrows.ofPayee("nobody", 0).isPresent());
            });

            for (long from = 1; from <= opened + 1; from += 1000) {
                assertThat(escrows.ofPayee("ann", from).orElseThrow())
                        .isEqualTo(LongStream.rangeClosed(from, opened)
                                .limit(1000)
                                .boxed()
                                .toList());
            }
            assertThat(escrows.deal(1).terms()).isEqualTo(RolloutTest.SAME);

            // The old client can read a deal with a fee, but may send no terms afterwards.
            Deployed.Escrows old = ObjectClient.of(Deployed.Escrows.class, cluster.client(1));
            assertThat(old.deal(escrows.open(List.of(RolloutTest.WITH_FEE))).terms())
                    .isEqualTo(RolloutTest.OLD);
            assertThatThrownBy(() -> old.open(List.of(RolloutTest.OLD))).hasMessageContaining("Upgrade the client");
            awaitReady(operator);
        }
    }

    /** Returns how many deals the two clients have opened meanwhile. */
    private long whileCalling(TestCluster cluster, String name, Executable phase) throws Throwable {
        Deployed.Escrows old = ObjectClient.of(Deployed.Escrows.class, cluster.client(1));
        Next.Escrows next = ObjectClient.of(Next.Escrows.class, cluster.client(2));
        long start = System.nanoTime();
        isCalling = true;
        Future<Long> byOld = repeat(() -> {
            long id = timed(() -> old.open(List.of(RolloutTest.OLD)));
            assertThat(timed(() -> old.deal(hasFees ? id : id - 1)).terms()).isEqualTo(RolloutTest.OLD);
        });
        Future<Long> byNew = repeat(() -> {
            Next.Terms terms = newTerms;
            long id = timed(() -> next.open(List.of(terms)));
            assertThat(timed(() -> next.deal(id)).terms()).isEqualTo(terms);
        });
        phase.execute();
        isCalling = false;
        long opened = byOld.get() + byNew.get();
        System.out.printf(
                "Longest wait during %s: %d ms, of %d calls in %d s%n",
                name,
                Duration.ofNanos(longestNanos.getAndSet(0)).toMillis(),
                2 * opened,
                Duration.ofNanos(System.nanoTime() - start).toSeconds());
        return opened;
    }

    private Future<Long> repeat(Runnable calls) {
        return threads.submit(() -> {
            long rounds = 0;
            do {
                calls.run();
                rounds++;
            } while (isCalling);
            return rounds;
        });
    }

    private <T> T timed(Supplier<T> call) {
        long start = System.nanoTime();
        T result = call.get();
        longestNanos.accumulateAndGet(System.nanoTime() - start, Math::max);
        return result;
    }

    private void restartInTurn(BftClient operator, int version) throws IOException, InterruptedException {
        for (int number = 0; number < replicas.length; number++) {
            replicas[number].getOutputStream().close();
            assertThat(replicas[number].waitFor()).isZero();
            start(number, version);
            awaitReady(operator);
        }
    }

    private void start(int number, int version) throws IOException {
        replicas[number] = Programs.java(
                        Program.class,
                        List.of("-Xmx384m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"),
                        dir.resolve("data").toString(),
                        "" + number,
                        "" + version)
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve("log-" + number).toFile())
                .start();
    }

    private void awaitReady(BftClient operator) {
        Patience.eventually()
                .until(() -> IntStream.range(0, replicas.length)
                        .allMatch(number ->
                                Patience.inspect(operator, number).health().isReady()));
    }
}
