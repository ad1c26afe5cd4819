package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.junit.ports.Ports;
import dev.quorate.testing.Patience;
import dev.quorate.testing.Programs;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Builds the example of docs/build/spring-boot.md into a jar, and runs a cluster of it. */
@Tag("long")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class SpringBootGuideTest {
    private static Path jar;

    @TempDir
    private Path dir;

    private final HttpClient http =
            HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build();
    private final List<Integer> ports = Ports.next(3);
    private final Map<Integer, Process> running = new ConcurrentHashMap<>();

    @BeforeAll
    static void build(@TempDir Path project, @TempDir Path repository) throws Exception {
        Programs.assumeInstalled("mvn");
        Sources.copyExample("spring-boot", project);
        Programs.run(new ProcessBuilder(
                        "mvn", "-B", "-q", "-Dmaven.repo.local=" + MavenRepository.create(repository), "package")
                .directory(project.toFile()));
        jar = project.resolve("target/visits.jar");
    }

    @AfterEach
    void kill() {
        running.values().forEach(process -> process.destroyForcibly().onExit().join());
    }

    @ParameterizedTest
    @CsvSource({"pbft, 3", "minbft --usig ed25519, 2"})
    void itAnswersShowsItsHealthAndRestarts(String protocol, int quorum) throws Exception {
        String init =
                "quorate init data --protocol " + protocol + " --base-port " + GuideReader.firstOfConsecutivePorts(4);
        Programs.run(visits(init.split(" ", -1)));
        GuideReader.makeClientsPatient(dir.resolve("data/cluster.yaml"));
        start(0);
        await("/readiness", "503 .*unavailable.*(no-quorum|stopped).*");
        assertThat(request("GET", "actuator/health/liveness")).as(log(0)).matches("200 .*clientLive.*replicaLive.*");

        for (int number = 1; number < quorum; number++) {
            start(number);
        }
        await("/readiness", "200 .*degraded.*");
        assertThat(request("POST", "visits/home")).startsWith("400");
        assertThat(request("POST", "visits/home", "visit-1")).isEqualTo("200 1");
        assertThat(request("POST", "visits/home", "visit-1")).isEqualTo("200 1");
        assertThat(request("GET", "actuator/prometheus")).contains("quorate_request_ordering");

        running.get(0).destroy();
        assertThat(running.get(0).waitFor()).isEqualTo(143);
        assertThat(log(0))
                .containsSubsequence("The map is kept in RocksDB", "Graceful shutdown complete", "has been closed")
                .doesNotContain("without a last checkpoint", "ERROR", "mixes the versions");

        start(0);
        await("/readiness", "200 .*");
        assertThat(request("POST", "visits/home", "visit-2")).isEqualTo("200 2");

        Programs.run(visits("quorate", "clients", "revoke", "data", "0", "--client", "1", "--timeout", "120"));
        await("", "503 .*closed.*");
        await("/liveness", "503 .*closed.*");
    }

    private ProcessBuilder visits(String... arguments) {
        List<String> command = new ArrayList<>(
                List.of(Programs.JAVA, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-jar", jar.toString()));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command).directory(dir.toFile()).redirectErrorStream(true);
    }

    private void start(int number) throws IOException {
        ProcessBuilder command = visits(
                "--quorate.replica=" + number, "--server.port=" + ports.get(number), "--server.address=127.0.0.1");
        running.put(
                number,
                command.redirectOutput(dir.resolve(number + ".log").toFile()).start());
    }

    private String log(int number) {
        return Sources.read(dir.resolve(number + ".log"));
    }

    private void await(String probe, String answer) {
        Patience.eventually()
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(
                        () -> {
                            running.forEach((number, process) -> assertThat(process.isAlive())
                                    .as(log(number))
                                    .isTrue());
                            return request("GET", "actuator/health" + probe);
                        },
                        got -> got.matches(answer));
    }

    /** Returns the status and the body of the first instance's answer. */
    private String request(String method, String path, String... keys) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + ports.get(0) + "/" + path))
                .method(method, HttpRequest.BodyPublishers.noBody());
        List.of(keys).forEach(key -> request.header("Idempotency-Key", key));
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }
}
