package dev.quorate.gateway.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.InvocationException;
import dev.quorate.gateway.Bank;
import dev.quorate.gateway.ScriptedClient;
import dev.quorate.gateway.api.Api;
import dev.quorate.gateway.api.Routes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules of HTTP and the limits, on channels without sockets and with a clock that the test moves. */
class ConnectionTest {
    private static final String HEADERS = "Host: localhost:8400\r\nAuthorization: Bearer secret\r\n";
    private static final String BALANCE = post("balance", "{\"account\":\"ann\"}");
    private static final String WRITE = post("repeat_String", "{\"text\":\"a\"}");
    private static final String WATCH = "GET /Bank/balances/watch HTTP/1.1\r\n" + HEADERS + "\r\n";
    private static final int LARGE = 2 * Capacity.SMALL_BYTES;
    private static final List<Api> APIS = List.of(Api.of(Bank.class));

    private final ScriptedClient client = new ScriptedClient();
    private final Routes routes = new Routes(client, APIS);
    private final Capacity capacity = new Capacity(3, 1, 2 * LARGE, LARGE);

    private static String post(String method, String body) {
        return head(method, "Content-Length: " + body.length()) + body;
    }

    private static String head(String method, String header) {
        return "POST /Bank/" + method + " HTTP/1.1\r\n" + HEADERS + header + "\r\n\r\n";
    }

    private EmbeddedChannel connect() {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.freezeTime();
        Connection.serve(channel, routes, new Guard("secret", List.of("gateway.example")), capacity);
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
        Host           | Other                                           | 403
        Host           | Host: localhost~Host                            | 403
        Host           | Origin: http://localhost:8400~Host              | 200
        Host           | Origin: http://localhost:3000~Host              | 403
        Host           | Origin: null~Host                               | 403
        POST           | GET                                             | 404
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
        assertThat(send(connect(), WATCH.replace("watch", "watch?key=%C3%A9;a")))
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
        String largeResult = post("repeat_String_int", "{\"text\":\"a\",\"times\":" + LARGE + "}");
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

        pass(hog, Capacity.PATIENCE);
        assertThat(send(other, largeBody)).startsWith("HTTP/1.1 200");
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
        assertThat(read(watcher)).startsWith("event: problem\ndata: {").endsWith("\"revoked\"}\n\n");
        assertThat(watcher.isOpen()).isFalse();
    }
}
