package dev.quorate.gateway.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.InvocationException;
import dev.quorate.core.MapChanges;
import dev.quorate.core.SequenceNumber;
import dev.quorate.gateway.Bank;
import dev.quorate.gateway.ScriptedClient;
import dev.quorate.gateway.api.Api;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules of HTTP and the limits, on channels without sockets and with a clock that the test moves. */
class ConnectionTest {
    private static final String HEADERS = "Host: localhost:8400\r\nAuthorization: Bearer secret\r\n";
    private static final String BALANCE = post("balance", "{\"account\":\"ann\"}");
    private static final String WRITE = post("repeat_String", "{\"text\":\"a\"}");
    private static final String WATCH = "GET /Bank/balances/watch HTTP/1.1\r\n" + HEADERS + "\r\n";
    private static final int LARGE = 2 * Memory.SMALL_BYTES;
    private static final List<Api> APIS = List.of(Api.of(Bank.class).withOptionalKeys());

    private final ScriptedClient client = new ScriptedClient();
    private final Guard guard = new Guard(List.of("secret", "reader read-only"), List.of("gateway.example"));
    private final Memory memory = new Memory(4 * LARGE, Duration.ZERO);
    private Shared shared = withPlaces(3);

    private Shared withPlaces(int connections) {
        return Shared.of(
                client,
                Optional.empty(),
                APIS,
                guard,
                new Capacity(connections, 1, 2 * LARGE, 128, memory),
                (bytes, task) -> {
                    task.run();
                    return () -> {};
                });
    }

    private void tick(int times) {
        IntStream.range(0, times).forEach(i -> shared.capacity().tick());
    }

    private static String letters(int count) {
        return post("repeat_String_int", "{\"text\":\"a\",\"times\":" + count + "}");
    }

    private static String with(String header, String request) {
        return request.replace("Host", header + "\r\nHost");
    }

    private static String post(String method, String body) {
        return head(method, "Content-Length: " + body.length()) + body;
    }

    private static String head(String method, String header) {
        return "POST /Bank/" + method + " HTTP/1.1\r\n" + HEADERS + header + "\r\n\r\n";
    }

    private EmbeddedChannel connect() {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.freezeTime();
        Connection.serve(channel, shared);
        return channel;
    }

    /** A caller that reads nothing. */
    private EmbeddedChannel connectDeaf() {
        EmbeddedChannel channel = connect();
        channel.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void flush(ChannelHandlerContext context) {}
        });
        return channel;
    }

    private static String send(EmbeddedChannel channel, String text) {
        channel.writeInbound(Unpooled.copiedBuffer(text, UTF_8));
        return read(channel);
    }

    private static String read(EmbeddedChannel channel) {
        channel.runPendingTasks();
        StringBuilder text = new StringBuilder();
        for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
            text.append(part.toString(UTF_8));
            part.release();
        }
        return text.toString();
    }

    private static String pass(EmbeddedChannel channel, Duration time) {
        channel.advanceTimeBy(time.toMillis(), TimeUnit.MILLISECONDS);
        return read(channel);
    }

    private void answerCall() {
        client.calls.remove().complete(client.rightAnswer());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        Bearer secret  | bearer secret                                   | 200
        Bearer secret  | Bearer secre                                    | 401
        Bearer secret  | Beaver secret                                   | 401
        Authorization  | Other                                           | 401
        localhost:8400 | [::1]:8400                                      | 200
        localhost:8400 | 127.0.0.1                                       | 200
        localhost:8400 | Gateway.example                                 | 200
        localhost:8400 | localhost.evil.example:8400                     | 403
        Host           | Other                                           | 400
        Host           | Host: localhost~Host                            | 400
        Host           | Origin: http://localhost:8400~Host              | 200
        Host           | Origin: http://localhost:3000~Host              | 403
        Host           | Origin: null~Host                               | 403
        POST           | GET                                             | 405
        /Bank          | http://localhost/Bank                           | 200
        /Bank          | http://evil.example/Bank                        | 403
        Bearer secret  | Bearer reader                                   | 200
        /balance       | /balanc                                         | 404
        /balance       | /balance?key=%zz                                | 400
        Host           | Content-Length: 3~Host                          | 400
        """)
    void onlyAValidRequestWithTheTokenIsServed(String usual, String changed, int status) {
        assertThat(send(connect(), BALANCE.replace(usual, changed.replace("~", "\r\n"))))
                .startsWith("HTTP/1.1 " + status);
    }

    @Test
    void aKeyInTheQueryIsNotGuessedAt() {
        assertThat(send(connect(), WATCH.replace("watch", "watch?key=é"))).contains("Percent-encode");
        assertThat(send(connect(), WATCH.replace("watch", "watch?key=%E9"))).contains("Percent-encode");
        assertThat(send(connect(), WATCH.replace("watch", "watch?key=%C3%A9;a%EF%BF%BD")))
                .contains("event: start");
    }

    @Test
    void aConnectionCarriesOneRequestAfterTheOther() {
        EmbeddedChannel channel = connect();
        assertThat(send(channel, BALANCE)).contains("application/json").endsWith("\"0\"\n");
        assertThat(send(channel, post("balance", "{")))
                .startsWith("HTTP/1.1 400")
                .contains("application/problem+json");
        assertThat(send(channel, head("balance", "Expect: 100-continue\r\nTransfer-Encoding: chunked")))
                .startsWith("HTTP/1.1 100");
        assertThat(send(channel, "F\r\n{\"account\":\"a\"}\r\n0\r\n\r\n")).endsWith("\"0\"\n");
        assertThat(send(channel, BALANCE.replace("Host", "Connection: close\r\nHost")))
                .endsWith("\"0\"\n");
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void theHeadersOfEachRequestAreCountedApart() {
        EmbeddedChannel channel = connect();
        for (int i = 0; i < RequestDecoder.MAX_HEADERS; i++) {
            assertThat(send(channel, BALANCE)).startsWith("HTTP/1.1 200");
        }
    }

    @Test
    void aPipelinedRequestIsNotRun() {
        EmbeddedChannel channel = connect();
        send(channel, WRITE + WRITE);
        answerCall();
        assertThat(read(channel)).containsOnlyOnce("HTTP/1.1 200").contains("connection: close");
        assertThat(client.calls).isEmpty();
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void aBrokenBodyIsNotRun() {
        assertThat(send(
                        connect(),
                        head("repeat_String", "Transfer-Encoding: chunked") + "C\r\n{\"text\":\"a\"}\r\nzz\r\n"))
                .startsWith("HTTP/1.1 400");
        assertThat(client.calls).isEmpty();
    }

    @Test
    void aLargeBodyIsRefusedAtOnceAndThenDropped() {
        EmbeddedChannel channel = connect();
        assertThat(send(channel, head("balance", "Content-Length: " + (2 * LARGE + 1))))
                .startsWith("HTTP/1.1 413");
        assertThat(channel.isOpen()).isTrue();
        assertThat(send(channel, " ".repeat(2 * LARGE + 1))).isEmpty();
        assertThat(channel.isOpen()).isFalse();
        assertThat(send(
                        connect(),
                        head("balance", "Transfer-Encoding: chunked") + "FFFFF\r\n" + " ".repeat(2 * LARGE + 1)))
                .startsWith("HTTP/1.1 413");
    }

    @Test
    void aSlowWriterLosesItsConnection() {
        Duration half = Capacity.PATIENCE.dividedBy(2);
        EmbeddedChannel inHead = connect();
        pass(inHead, half);
        send(inHead, "POST /");
        pass(inHead, half);
        assertThat(inHead.isOpen()).isFalse();

        EmbeddedChannel inBody = connect();
        send(inBody, head("balance", "Content-Length: 9"));
        assertThat(pass(inBody, half) + send(inBody, "{")).isEmpty();
        assertThat(pass(inBody, half)).startsWith("HTTP/1.1 408");
        assertThat(inBody.isOpen()).isFalse();
    }

    @Test
    void aSlowClusterDoesNotCostTheConnection() {
        EmbeddedChannel channel = connect();
        send(channel, WRITE);
        pass(channel, Capacity.PATIENCE.multipliedBy(2));
        answerCall();
        assertThat(read(channel)).startsWith("HTTP/1.1 200");
    }

    @Test
    void aSlowReaderHoldsOneEventAndLosesItsConnection() {
        EmbeddedChannel channel = connectDeaf();
        send(channel, WATCH);
        assertThat(client.watches).isEmpty();
        pass(channel, Capacity.PATIENCE);
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void largeMessagesShareALimitThatSparesSmallOnes() {
        String largeResult = letters(3 * LARGE);
        String largeBody = post("balance", "{\"account\":\"a\"}" + " ".repeat(LARGE));
        EmbeddedChannel hog = connectDeaf();
        send(hog, largeResult);
        answerCall();
        read(hog);

        assertThat(send(connect(), largeBody)).startsWith("HTTP/1.1 429").contains("retry-after");
        EmbeddedChannel other = connect();
        assertThat(send(other, BALANCE)).startsWith("HTTP/1.1 200");
        send(other, largeResult);
        answerCall();
        assertThat(read(other)).contains("\"outcome\":\"executed\"");

        send(other, with("Idempotency-Key: k", largeResult));
        answerCall();
        assertThat(read(other)).startsWith("HTTP/1.1 503").contains("retry-after");

        tick(Capacity.TICKS_PER_SECOND);
        assertThat(hog.isOpen()).as("while nobody needs its memory").isTrue();
        assertThat(send(other, largeBody)).startsWith("HTTP/1.1 200");
        assertThat(hog.isOpen()).isFalse();
        assertThat(memory.usedBytes()).isZero();
    }

    @Test
    void strangersCannotTakeThePlacesOfCallers() {
        List<EmbeddedChannel> callers = List.of(connect(), connect(), connect());
        callers.forEach(caller -> send(caller, BALANCE));
        List<EmbeddedChannel> strangers = List.of(connect(), connect(), connect(), connect());
        assertThat(strangers).extracting(EmbeddedChannel::isOpen).containsExactly(false, true, true, true);
        assertThat(callers).allMatch(EmbeddedChannel::isOpen);

        assertThat(send(strangers.get(1), BALANCE)).startsWith("HTTP/1.1 429");
        callers.get(0).finishAndReleaseAll();
        assertThat(send(strangers.get(2), BALANCE)).startsWith("HTTP/1.1 200");
    }

    @Test
    void aCallerThatLeavesFreesItsWatchAndWithdrawsItsCall() {
        EmbeddedChannel watcher = connect();
        assertThat(send(watcher, WATCH)).contains("text/event-stream", "event: start");
        assertThat(send(connect(), WATCH)).startsWith("HTTP/1.1 429");
        watcher.finishAndReleaseAll();
        assertThat(client.watches.remove()).isCancelled();
        assertThat(send(connect(), WATCH)).contains("event: start");

        EmbeddedChannel caller = connect();
        send(caller, WRITE);
        caller.finishAndReleaseAll();
        assertThat(client.calls.remove()).isCancelled();
    }

    @Test
    void aWatchThatFailsEndsWithTheProblem() {
        EmbeddedChannel watcher = connect();
        send(watcher, WATCH);
        client.watches.remove().completeExceptionally(InvocationException.refused("revoked".getBytes(UTF_8)));
        assertThat(read(watcher)).contains("event: problem\ndata: {").endsWith("\"revoked\"}\n\n\r\n0\r\n\r\n");
        assertThat(watcher.isOpen()).isFalse();
    }

    @Test
    void anAnswerThatCanNeverFitSaysSo() {
        requireOversizedAnswerIsRefused();
    }

    private void requireOversizedAnswerIsRefused() {
        EmbeddedChannel channel = connect();
        send(channel, letters(5 * LARGE));
        answerCall();
        assertThat(read(channel)).startsWith("HTTP/1.1 502").contains("larger heap");
        assertThat(memory.usedBytes()).isZero();
    }

    @Test
    void afterLargeAnswersAnExcessIsRefusedBeforeItIsSent() {
        shared = withPlaces(99);
        requireOversizedAnswerIsRefused();
        List<EmbeddedChannel> callers =
                Stream.generate(this::connect).limit(RouteQueue.MIN_RUNNING + 2).toList();
        callers.forEach(caller -> send(caller, letters(1)));
        assertThat(send(connect(), BALANCE)).startsWith("HTTP/1.1 200");
        answerCall();
        assertThat(read(callers.get(0))).startsWith("HTTP/1.1 200");
        callers.forEach(EmbeddedChannel::runPendingTasks);
        tick(RouteQueue.SHORT_WAIT_TICKS + 1);
        assertThat(read(callers.get(callers.size() - 1))).startsWith("HTTP/1.1 429");
        assertThat(client.calls).hasSize(RouteQueue.MIN_RUNNING);
    }

    @Test
    void answersHaveWhatTheStandardAsksFor() {
        EmbeddedChannel channel = connect();
        assertThat(send(channel, "HEAD /openapi.json HTTP/1.1\r\n" + HEADERS + "\r\n"))
                .startsWith("HTTP/1.1 200")
                .containsPattern("date: .* GMT")
                .containsPattern("content-length: \\d{4}")
                .endsWith("\r\n\r\n");
        assertThat(send(channel, WATCH.replace("GET", "PUT"))).contains(" 405 ", "allow: GET, HEAD");
        assertThat(send(connect(), WATCH.replace("watch", "a".repeat(5000)))).startsWith("HTTP/1.1 414");
        assertThat(send(connect(), WATCH.replace("GET", "HEAD"))).endsWith("close\r\n\r\n");
        assertThat(client.watches).isEmpty();
    }

    @Test
    void aStreamPassesBuffersAndAnEventSourceIsNeverSentAway() {
        EmbeddedChannel watcher = connect();
        assertThat(send(watcher, WATCH)).contains("charset=utf-8", "x-accel-buffering: no", "chunked");
        assertThat(send(connect(), with("Accept: text/event-stream", WATCH)))
                .startsWith("HTTP/1.1 200")
                .contains("event: problem", "overloaded");
        watcher.finishAndReleaseAll();
        assertThat(send(connect(), WATCH.replace("1.1", "1.0")))
                .contains("\r\n\r\nid: 0")
                .doesNotContain("chunked");
    }

    @Test
    void aTokenMayBeReadOnlyAndItsWatchesEndWithIt() {
        assertThat(send(connect(), WRITE.replace("secret", "reader"))).contains(" 403 ", "read-only");
        String outcome = "GET /outcome HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer reader\r\n";
        assertThat(send(connect(), outcome + "Idempotency-Key: order-1\r\n\r\n"))
                .contains(" 403 ", "read-only");
        EmbeddedChannel watcher = connect();
        send(watcher, WATCH.replace("secret", "reader"));
        guard.accept(List.of("secret"));
        client.watches.remove().complete(new MapChanges(List.of(), new SequenceNumber(9), true));
        assertThat(read(watcher)).contains("unauthorized").doesNotContain("id: 9");
    }

    @Test
    void probesAndMetricsNeedNeitherATokenNorAPlace() {
        Stream.generate(this::connect).limit(3).forEach(caller -> send(caller, BALANCE));
        send(connect(), BALANCE.replace("balance", "invented"));
        assertThat(send(connect(), "GET /live HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 200");
        assertThat(send(connect(), "GET /ready HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 503");
        assertThat(send(connect(), "GET /metrics HTTP/1.1\r\nHost: evil.example\r\n\r\n"))
                .startsWith("HTTP/1.1 403");
        assertThat(send(connect(), "GET /metrics HTTP/1.1\r\nHost: localhost\r\n\r\n"))
                .contains("quorate_gateway_requests_total{path=\"/Bank/balance\",status=\"200\"} 3")
                .doesNotContain("invented");
        connect().pipeline().fireExceptionCaught(new OutOfMemoryError("direct"));
        assertThat(send(connect(), "GET /live HTTP/1.0\r\n\r\n")).contains(" 503 ", "OutOfMemoryError");
    }

    @Test
    void pipelinedProbesAreNotRunEither() {
        assertThat(send(connect(), "GET /metrics HTTP/1.1\r\nHost: localhost\r\n\r\n".repeat(3)))
                .containsOnlyOnce("HTTP/1.1 200");
    }

    @Test
    void aFileWithAMistakeStillWithdrawsTokens(@TempDir Path dir) throws IOException {
        Path file = dir.resolve("tokens");
        Guard.createIfMissing(file);
        Files.writeString(file, "# secret\nreader read-only\n");
        for (String status : List.of(" 200 ", " 401 ")) {
            assertThatThrownBy(() -> guard.reload(file)).hasMessageContaining("in each line");
            assertThat(send(connect(), BALANCE)).contains(status);
        }
        assertThat(send(connect(), BALANCE.replace("secret", "reader"))).contains(" 200 ");
        Files.delete(file);
        assertThatThrownBy(() -> guard.reload(file)).isInstanceOf(IOException.class);
        assertThat(send(connect(), BALANCE.replace("secret", "reader"))).contains(" 401 ");
    }

    /** Operators keep these files, so every release has to read them. */
    @Test
    void tokenFilesKeepTheirFormat(@TempDir Path dir) throws IOException {
        Path file = dir.resolve("tokens");
        Guard.createIfMissing(file);
        String writer = "5f1c9e07b4a2d8633e70c1fa92b85d4e6a0937c2f1b8e45d07a6c39e2b7f8d14";
        String reader = "a07e3b91c5d2f6480b9d17e4c3a85f62d90b4e7a1c38f5d26e94b07a3c1f58e2";
        guard.reload(Files.writeString(file, writer + "\n"));
        assertThat(send(connect(), BALANCE.replace("secret", writer))).contains(" 200 ");

        guard.reload(Files.writeString(file, writer + "\n" + reader + " read-only\n"));
        assertThat(send(connect(), BALANCE.replace("secret", reader))).contains(" 200 ");
        assertThat(send(connect(), WRITE.replace("secret", reader))).contains(" 403 ");
    }
}
