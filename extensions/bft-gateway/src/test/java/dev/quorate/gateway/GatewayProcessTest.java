package dev.quorate.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.junit.TestCluster;
import dev.quorate.junit.ports.Ports;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.ReadOnly;
import dev.quorate.operator.OperatorCommand;
import dev.quorate.testing.Patience;
import dev.quorate.testing.Programs;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A gateway in a process with a heap of 128 MiB, beside a real cluster. */
@Tag("long")
class GatewayProcessTest {
    private final int port = Ports.next();
    private Process gateway;

    @TempDir
    private Path dir;

    public interface Hall {
        record Seat(
                boolean isReservedByOneOfTheCustomers,
                boolean isNextToAnEmergencyExit,
                boolean isBlockedForMaintenanceWork) {}

        /** Less than 1 MB in the cluster, and over 20 MB as JSON. */
        @ReadOnly
        default List<Seat> seats() {
            return Collections.nCopies(200_000, new Seat(false, false, false));
        }

        /** Named as it would be without {@code -parameters}. */
        @ReadOnly
        default Seat seat(int arg0) {
            return seats().get(arg0);
        }

        default void clean() {}
    }

    static final class Empty implements Hall {}

    /** The gateway's process. */
    public static final class Program {
        private Program() {}

        public static void main(String[] args) {
            System.exit(
                    OperatorCommand.execute("hall", Program::service, List.of(new GatewayCommand(Hall.class)), args));
        }

        static ObjectService service() {
            return ObjectService.of(Hall.class, Empty::new);
        }
    }

    @AfterEach
    void stop() {
        Optional.ofNullable(gateway).ifPresent(Process::destroyForcibly);
    }

    private TestCluster open(Protocol protocol) {
        return TestCluster.of(Program::service)
                .protocol(protocol)
                .replicas(1)
                .clients(2)
                .folder(dir.resolve("data"))
                .open();
    }

    private void start(String... options) throws IOException {
        ProcessBuilder command = Programs.java(
                Program.class, List.of("-Xmx128m", "-XX:MaxDirectMemorySize=48m", "-XX:+ExitOnOutOfMemoryError"));
        command.command().addAll(List.of("gateway", "data", "--client", "1", "--http", "" + port));
        command.command().addAll(List.of(options));
        gateway = command.directory(dir.toFile())
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve("log").toFile())
                .start();
        Patience.eventually().until(() -> !gateway.isAlive() || log().contains("The gateway listens"));
    }

    private String log() throws IOException {
        return Files.readString(dir.resolve("log"));
    }

    private String token() throws IOException {
        return Files.readString(dir.resolve("data/gateway.token")).strip();
    }

    private int status(String line, String token) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream()
                    .write((line + " HTTP/1.0\r\nHost: localhost\r\nAuthorization: Bearer " + token + "\r\n\r\n")
                            .getBytes(UTF_8));
            String start = new String(socket.getInputStream().readNBytes("HTTP/1.1 200".length()), UTF_8);
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
            return Integer.parseInt(start.substring(start.indexOf(' ') + 1));
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void itFollowsTheClusterAndItsTokensAndEndsWithItsKey(Protocol protocol) throws Exception {
        try (TestCluster cluster = open(protocol)) {
            String earlier = Files.readString(cluster.folder().configFile());
            start();
            Patience.eventually().until(() -> status("GET /ready", "") == 200);
            assertThat(log()).contains("Hall was compiled without -parameters");
            cluster.stop(0);
            String first = token();
            Files.writeString(dir.resolve("data/gateway.token"), "7d1e94c0b83a5f62e09b47d1c6a3f852");
            Patience.eventually()
                    .until(() -> status("GET /ready", "") == 503 && status("GET /openapi.json", first) == 401);
            assertThat(status("GET /openapi.json", token())).isEqualTo(200);
            assertThat(status("GET /live", "")).isEqualTo(200);
            cluster.start(0);
            Patience.eventually().until(() -> status("GET /ready", "") == 200);

            cluster.change(change -> change.removeClient(new ClientId(1)));
            assertThat(gateway.waitFor()).isEqualTo(1);
            assertThat(log()).contains("can no longer serve");
            Files.writeString(cluster.folder().configFile(), earlier);
            start();
            assertThat(gateway.waitFor()).isNotZero();
            assertThat(log()).contains("admit this client's key");
        }
    }

    /** A pipe without a writer stands for a disk that hangs. */
    @Test
    void itEndsIfItCanNoLongerReadItsTokens() throws Exception {
        try (TestCluster cluster = open(Protocol.PBFT)) {
            cluster.awaitCaughtUp();
            start();
            Path pipe = dir.resolve("pipe");
            assertThat(new ProcessBuilder("mkfifo", "-m", "600", pipe.toString())
                            .start()
                            .waitFor())
                    .isZero();

            Files.move(pipe, dir.resolve("data/gateway.token"), StandardCopyOption.ATOMIC_MOVE);

            assertThat(gateway.waitFor()).isEqualTo(1);
            assertThat(log()).contains("its disk hangs");
        }
    }

    @Test
    void itGoesOnServingAfterSigterm() throws Exception {
        try (TestCluster cluster = open(Protocol.PBFT)) {
            cluster.awaitCaughtUp();
            start("--drain", "3600");
            Patience.eventually().until(() -> status("GET /ready", "") == 200);
            gateway.destroy();
            Patience.eventually().until(() -> status("GET /ready", "") == 503);
            assertThat(status("GET /openapi.json", token())).isEqualTo(200);
        }
    }

    @Test
    void itLogsTheRateOfKeyedWritesAndDoesNotStartIfNoneCanSucceed() throws Exception {
        try (TestCluster cluster = open(Protocol.PBFT)) {
            cluster.change(change -> change.limit(Limit.KEYED_CALL_MIB, 0));
            String stale = Files.readString(cluster.folder().configFile());
            start();
            assertThat(log()).contains("keyedCallMib is 0", "--no-require-idempotency-key");
            assertThat(gateway.waitFor()).isEqualTo(2);
            requireThatItStarts("--no-require-idempotency-key");
            String writer = token();
            Files.writeString(dir.resolve("data/gateway.token"), writer + " read-only");
            requireThatItStarts();
            Files.writeString(dir.resolve("data/gateway.token"), writer);

            cluster.change(change -> change.limit(Limit.KEYED_CALL_MIB, 2048));
            cluster.awaitCaughtUp();
            Files.writeString(cluster.folder().configFile(), stale);
            requireThatItStarts();
            assertThat(log()).contains("sustains about 136 keyed writes a second");
        }
    }

    private void requireThatItStarts(String... options) throws Exception {
        start(options);
        assertThat(log()).contains("The gateway listens");
        gateway.destroyForcibly().waitFor();
    }

    @Test
    void ctrlCDoesNotDrain() throws Exception {
        assumeFalse(shell("kill -INT $$"), "a build in the background ignores SIGINT");
        open(Protocol.PBFT).close();
        start("--drain", "3600");
        shell("kill -INT " + gateway.pid());
        assertThat(gateway.waitFor()).isEqualTo(130);
    }

    @Test
    void itChecksTheKeyOfEachCertificate() throws Exception {
        for (String name : List.of("a", "b")) {
            assumeTrue(shell("command -v openssl"), "openssl is not installed");
            assertThat(shell("openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=N_ -keyout N_.key -out N_.pem"
                            .replace("N_", name)))
                    .isTrue();
        }
        open(Protocol.PBFT).close();
        start("--tls-cert", "a.pem", "--tls-key", "b.key");
        assertThat(log()).contains("b.key does not belong");
        assertThat(gateway.waitFor()).isEqualTo(2);

        String shows = "openssl s_client -connect 127.0.0.1:" + port + " </dev/null | grep -E 'subject=/?CN ?= ?'";
        start("--tls-cert", "a.pem", "--tls-key", "a.key");
        shell("mv b.pem a.pem");
        Patience.eventually().until(() -> log().contains("keeps its earlier certificate"));
        assertThat(shell(shows + "a")).isTrue();
        shell("mv b.key a.key");
        Patience.eventually().until(() -> shell(shows + "b"));
    }

    private boolean shell(String script) throws IOException, InterruptedException {
        return new ProcessBuilder("sh", "-c", script)
                        .directory(dir.toFile())
                        .start()
                        .waitFor()
                == 0;
    }

    @Test
    void fifteenHundredReadersOfLargeResultsGetAnswersOrRefusals() throws Exception {
        ExecutorService callers = Executors.newCachedThreadPool();
        try (TestCluster cluster = open(Protocol.PBFT)) {
            cluster.awaitCaughtUp();
            start();
            String token = token();
            Callable<Integer> read = () -> status("POST /Hall/seats", token);
            Set<Integer> seen = new TreeSet<>();
            for (var answer : callers.invokeAll(Collections.nCopies(1500, read))) {
                seen.add(answer.get());
            }
            // The replicas keep few large results, and a read whose result they have forgotten twice gets 504.
            assertThat(seen).contains(200, 429).isSubsetOf(200, 429, 504);
            assertThat(read.call()).isEqualTo(200);
        } finally {
            callers.shutdownNow();
        }
    }
}
