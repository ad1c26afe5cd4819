package dev.quorate.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.junit.TestCluster;
import dev.quorate.junit.ports.Ports;
import dev.quorate.operator.json.Json;
import dev.quorate.testing.Patience;
import dev.quorate.testing.Programs;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;

/** Callers repeat their calls at two gateways, which are killed in turn. The primary is killed, too, and one replica lies. */
@Tag("long")
class TransfersTest {
    private static final int TRANSFERS = Integer.getInteger("transfers", 10_000);
    private static final int CALLERS = 64;
    private static final int LIAR = 6;

    /** Seven replicas bear both faults at once. */
    @RegisterExtension
    final TestCluster cluster =
            TestCluster.of(() -> Bank.service(null)).replicas(7).manualStart().build();

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Integer> ports = Ports.next(2);
    private final Process[] gateways = new Process[2];
    private final AtomicInteger repeats = new AtomicInteger();
    private final AtomicInteger streams = new AtomicInteger();

    /** The number of each booking, and the cents that its caller sent. Each transfer has another amount. */
    private final Map<Long, Long> answered = new ConcurrentHashMap<>();

    private String token;

    /** A gateway's process. */
    public static final class Gateway {
        private Gateway() {}

        public static void main(String[] args) {
            System.exit(new CommandLine(new GatewayCommand(Bank.class)).execute(args));
        }
    }

    @AfterEach
    void stop() {
        threads.shutdownNow();
        Stream.of(gateways).filter(Objects::nonNull).forEach(Process::destroyForcibly);
    }

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void eachTransferIsAppliedOnceAndAWatchSeesEachInOrder() throws Exception {
        AtomicInteger lies = new AtomicInteger();
        cluster.start(LIAR, Bank.service(lies));
        cluster.startAll();
        start(0);
        start(1);
        token = Files.readString(cluster.folder().path().resolve("gateway.token"))
                .strip();

        Future<List<Long>> watched = threads.submit(this::watch);
        AtomicInteger next = new AtomicInteger();
        List<Future<?>> callers = new ArrayList<>();
        for (int i = 0; i < CALLERS; i++) {
            callers.add(threads.submit(() -> {
                for (int cents = next.incrementAndGet(); cents <= TRANSFERS; cents = next.incrementAndGet()) {
                    String body = "{\"transfer\":{\"from\":\"bank\",\"to\":\"ann\",\"cents\":\"" + cents + "\"}}";
                    assertThat(answered.put(call("transfer", body, cents), (long) cents))
                            .isNull();
                }
                return null;
            }));
        }
        for (int step = 1; step <= 5; step++) {
            int enough = step * TRANSFERS / 7;
            Patience.eventually()
                    .until(() -> answered.size() >= enough || callers.stream().anyMatch(Future::isDone));
            if (step == 3) {
                cluster.kill(cluster.primary());
            }
            gateways[step % 2].destroyForcibly().waitFor();
            start(step % 2);
        }
        for (Future<?> caller : callers) {
            caller.get();
        }

        assertThat(call("balance", "{\"account\":\"ann\"}", 0)).isEqualTo(TRANSFERS * (TRANSFERS + 1L) / 2);
        assertThat(watched.get())
                .isEqualTo(
                        LongStream.range(0, TRANSFERS).mapToObj(answered::get).toList());
        assertThat(lies).hasPositiveValue();
        assertThat(repeats).hasPositiveValue();
        assertThat(streams).hasValueGreaterThan(1);
    }

    private void start(int number) throws IOException {
        gateways[number] = Programs.java(
                        Gateway.class,
                        List.of("-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"),
                        cluster.folder().path().toString(),
                        "--http",
                        "" + ports.get(number))
                .redirectErrorStream(true)
                .start();
        BufferedReader output = gateways[number].inputReader();
        assertThat(output.lines().peek(System.out::println).anyMatch(line -> line.startsWith("The gateway listens")))
                .isTrue();
        var _ = threads.submit(() -> output.transferTo(Writer.nullWriter()));
    }

    private HttpRequest.Builder request(int attempt, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(attempt % 2) + "/Bank/" + path))
                .header("Authorization", "Bearer " + token);
    }

    private long call(String method, String body, int key) throws InterruptedException {
        for (int attempt = key; ; attempt++) {
            try {
                HttpResponse<String> response = http.send(
                        request(attempt, method)
                                .header("Idempotency-Key", "t" + key)
                                .POST(HttpRequest.BodyPublishers.ofString(body))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
                if (response.statusCode() == 200) {
                    return Json.read(response.body()).asLong();
                }
                assertThat(response.statusCode()).as(response.body()).isIn(429, 504);
            } catch (IOException killed) {
                repeats.incrementAndGet();
            }
        }
    }

    /** The cents of the bookings, in the order of the events. */
    private List<Long> watch() throws InterruptedException {
        List<Long> seen = new ArrayList<>();
        String lastEvent = "0";
        for (int attempt = 0; seen.size() < TRANSFERS; attempt++) {
            HttpRequest request = request(attempt, "bookings/watch")
                    .header("Last-Event-ID", lastEvent)
                    .build();
            try (Stream<String> lines =
                    http.send(request, HttpResponse.BodyHandlers.ofLines()).body()) {
                streams.incrementAndGet();
                Map<String, String> event = new HashMap<>();
                for (Iterator<String> each = lines.iterator(); seen.size() < TRANSFERS && each.hasNext(); ) {
                    String[] field = each.next().split(": ", 2);
                    if (field.length == 2) {
                        event.put(field[0], field[1]);
                    } else if (field[0].isEmpty()) {
                        take(event, seen);
                        lastEvent = event.getOrDefault("id", lastEvent);
                        event.clear();
                    }
                }
            } catch (IOException | UncheckedIOException killed) {
                // It resumes at the other gateway.
            }
        }
        return seen;
    }

    private static void take(Map<String, String> event, List<Long> seen) {
        assertThat(event.get("event")).as("%s", event).isNotIn("gap", "problem");
        for (JsonNode change : Json.read(event.getOrDefault("data", "[]"))) {
            assertThat(change.get("key").asLong()).isEqualTo(seen.size());
            seen.add(change.at("/value/cents").asLong());
        }
    }
}
