package dev.quorate.gateway.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.Limits;
import dev.quorate.gateway.Bank;
import dev.quorate.gateway.ScriptedClient;
import dev.quorate.gateway.api.Api;
import dev.quorate.junit.ports.Ports;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final ScriptedClient client = new ScriptedClient();

    private Server start(InetSocketAddress address) {

        return new Server(
                address,
                Optional.empty(),
                client,
                Optional.empty(),
                List.of(Api.of(Bank.class).withOptionalKeys()),
                new Guard(List.of("secret"), List.of()),
                Capacity.of(Limits.defaults()));
    }

    private static Socket send(Server server, String line, String body) throws IOException {
        Socket socket = new Socket(LOOPBACK, server.address().getPort());
        String request = line + " HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer secret\r\nContent-Length: "
                + body.length() + "\r\n\r\n" + body;
        socket.getOutputStream().write(request.getBytes(UTF_8));
        return socket;
    }

    private static String rest(Socket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }

    @Test
    void closingEndsWatchesAndLetsCallsFinish() throws Exception {
        try (Server server = start(new InetSocketAddress(LOOPBACK, Ports.next()));
                Socket caller = send(server, "POST /Bank/repeat_String", "{\"text\":\"a\"}");
                Socket watcher = send(server, "GET /Bank/balances/watch", "")) {
            CompletableFuture<byte[]> call = client.calls.take();
            Patience.eventually().until(() -> !client.watches.isEmpty());
            byte[] answer = client.rightAnswer();
            Thread closing = new Thread(server::close);
            closing.start();

            assertThat(rest(watcher)).contains("event: start").endsWith("0\r\n\r\n");
            call.complete(answer);
            assertThat(rest(caller)).startsWith("HTTP/1.1 200").contains("connection: close");
            closing.join();
        }
    }

    @Test
    void drainingServesPooledAndNewConnectionsOnceMore() throws Exception {
        try (Loopback gateway = new Loopback(client, Bank.class)) {
            Socket pooled = gateway.send("GET /live", "", "");
            assertThat(Loopback.status(pooled)).isEqualTo(200);
            assertThat(Loopback.status(gateway.send("GET /Bank/balances/watch", Loopback.TOKEN, "")))
                    .isEqualTo(200);
            Thread draining = new Thread(() -> gateway.server.drain(Duration.ZERO));
            draining.start();
            Patience.eventually().until(() -> draining.getState() == Thread.State.TIMED_WAITING);

            assertThat(rest(gateway.send("GET /ready", "", ""))).contains(" 503 ", "stopping", "connection: close");
            assertThat(draining.isAlive()).isTrue();
            pooled.getOutputStream().write("GET /live HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(UTF_8));
            assertThat(rest(pooled)).containsSubsequence("keep-alive", "HTTP/1.1 200", "connection: close");
            draining.join();
        }
    }

    @Test
    void anAddressOtherThanLoopbackNeedsTls() {
        assertThatThrownBy(() -> start(new InetSocketAddress(Ports.next())).close())
                .hasMessageContaining("--tls-cert");
    }

    @Test
    void aPortInUseIsNamed() {
        try (Server server = start(new InetSocketAddress(LOOPBACK, Ports.next()))) {
            assertThatThrownBy(() -> start(server.address()).close()).hasMessageContaining("--http");
        }
    }

    @Test
    void theTokenIsMadeOnceAndStaysPrivate(@TempDir Path dir) throws IOException {
        Path file = dir.resolve("token");
        assertThat(token(file)).hasSize(64).isEqualTo(token(file)).isNotEqualTo(token(dir.resolve("other")));

        Files.writeString(file, "short\n");
        assertThatThrownBy(() -> token(file)).hasMessageContaining("delete the file");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        assertThatThrownBy(() -> token(file)).hasMessageContaining("chmod 600");
    }

    private static String token(Path file) throws IOException {
        Guard.createIfMissing(file);
        return Guard.read(file).get(0);
    }

    @Test
    void aCallerThatClosesItsHalfGetsItsAnswer() throws Exception {
        try (Server server = start(new InetSocketAddress(LOOPBACK, Ports.next()));
                Socket caller = send(server, "POST /Bank/repeat_String", "{\"text\":\"a\"}");
                Socket watcher = send(server, "GET /Bank/balances/watch", "")) {
            caller.shutdownOutput();
            CompletableFuture<byte[]> call = client.calls.take();
            watcher.shutdownOutput();
            assertThat(rest(watcher)).doesNotContain("problem");
            call.complete(client.rightAnswer());
            assertThat(rest(caller)).startsWith("HTTP/1.1 200");
        }
    }
}
