package dev.quorate.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.quorate.junit.TestCluster;
import dev.quorate.junit.ports.Ports;
import dev.quorate.objects.LocalEffectsOnly;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.ReadOnly;
import dev.quorate.operator.OperatorCommand;
import dev.quorate.testing.Patience;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** A gateway for the web tier, as a program starts it, beside a replica. */
@Isolated // It listens to the log, and to the flight recorder.
class PartOfAnInterfaceTest {
    private static final String TRACE = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

    public interface Trading {
        @ReadOnly
        int report(int millis);
    }

    public interface Register extends Trading {
        void load(String row);
    }

    static final class Book implements Register {
        @Override
        @LocalEffectsOnly // The pause stands for work.
        public int report(int millis) {
            for (long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis); System.nanoTime() - end < 0; ) {
                LockSupport.parkNanos(1_000_000);
            }
            return millis;
        }

        @Override
        public void load(String row) {}
    }

    private final int port = Ports.next();
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private TestCluster cluster;
    private Thread gateway;

    private static ObjectService service() {
        return ObjectService.of(Register.class, Book::new);
    }

    @BeforeEach
    void start() {
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        rootLogger().addAppender(log);
        cluster = TestCluster.of(PartOfAnInterfaceTest::service).replicas(1).open();
        String[] args = {"gateway", cluster.folder().path().toString(), "--http", "" + port, "--drain", "0"};
        gateway = Thread.ofPlatform()
                .start(() -> OperatorCommand.execute(
                        "desk", PartOfAnInterfaceTest::service, List.of(new GatewayCommand(Trading.class)), args));
        Patience.eventually()
                .ignoreExceptions()
                .until(() -> post("/Trading/report", "{\"millis\":0}").statusCode() == 200);
    }

    private static Logger rootLogger() {
        return (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    }

    @AfterEach
    void stop() throws InterruptedException {
        rootLogger().detachAppender(log);
        gateway.interrupt();
        gateway.join();
        cluster.close();
    }

    private HttpResponse<String> post(String path, String body) throws Exception {
        String token = Files.readString(cluster.folder().path().resolve("gateway.token"))
                .strip();
        try (HttpClient http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .proxy(HttpClient.Builder.NO_PROXY)
                .build()) {
            return http.send(
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                            .headers("Authorization", "Bearer " + token, "Idempotency-Key", "k", "traceparent", TRACE)
                            .POST(HttpRequest.BodyPublishers.ofString(body))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
        }
    }

    @Test
    void itServesNoOtherMethod() throws Exception {
        assertThat(post("/Trading/load", "{\"row\":\"\"}").statusCode()).isEqualTo(404);
        assertThat(post("/Register/load", "{\"row\":\"\"}").statusCode()).isEqualTo(404);
    }

    @Test
    @Tag("long")
    void aSlowCallCanBeFollowedFromItsTraceToTheReplica() throws Exception {
        CompletableFuture<RecordedEvent> recorded = new CompletableFuture<>();
        try (RecordingStream recorder = new RecordingStream()) {
            recorder.onEvent("dev.quorate.SlowCall", recorded::complete);
            recorder.setReuse(false);
            recorder.startAsync();
            post("/Trading/report", "{\"millis\":1100}");

            assertThat(recorded.get().getString("method")).isEqualTo("Register.report");
        }
        long position = recorded.get().getLong("position");
        Patience.eventually()
                .untilAsserted(() -> assertThat(log.list)
                        .extracting(ILoggingEvent::getFormattedMessage)
                        .anyMatch(line -> line.matches(
                                "Slow call: .* traceparent=" + TRACE + " 200 .* at position " + position + " or .*"))
                        .anyMatch(line -> line.matches(
                                "Slow call: .* of Register.report by client 0 .* position " + position + " took .*")));
    }
}
