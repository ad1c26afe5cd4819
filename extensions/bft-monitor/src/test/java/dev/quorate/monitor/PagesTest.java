package dev.quorate.monitor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.monitor.Pages.Answer;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PagesTest {
    private static final InetSocketAddress ANY = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private static final Answer FINE = Answer.text(200, "fine\n");

    @AutoClose
    private final Pages pages = new Pages(ANY, Map.of("GET /page", () -> FINE, "POST /page", () -> FINE));

    PagesTest() throws IOException {}

    private static Socket send(InetSocketAddress server, String text) throws IOException {
        Socket socket = new Socket(server.getAddress(), server.getPort());
        socket.getOutputStream().write(text.getBytes(UTF_8));
        return socket;
    }

    private static String ask(InetSocketAddress server, String... lines) throws IOException {
        try (Socket socket = send(server, String.join("\r\n", lines) + "\r\n\r\n")) {
            socket.shutdownOutput();
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    @Test
    void silentConnectionsMakeRoomForARequest() throws IOException {
        List<Socket> silent = new ArrayList<>();
        try (HttpListener listener = new HttpListener(ANY, Patience.LIMIT.multipliedBy(10), (request, from) -> FINE)) {
            for (int i = 0; i < HttpListener.MAX_CONNECTIONS; i++) {
                silent.add(send(listener.address(), i == 0 ? "" : "GET /page HTTP/1.1\r\n"));
            }
            assertThat(ask(listener.address(), "GET /page HTTP/1.1")).endsWith("fine\n");
            assertThat(silent.get(0).getInputStream().read())
                    .as("the oldest is closed")
                    .isEqualTo(-1);
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }

    @Test
    void aSilentConnectionIsClosedAtItsDeadline() throws IOException {
        try (HttpListener listener = new HttpListener(ANY, Duration.ofMillis(50), (request, from) -> FINE);
                Socket socket = send(listener.address(), "")) {
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "localhost:8080,200",
        "127.0.0.1,200",
        "[::1]:80,200",
        "example.com,403",
        "127.0.0.1.example.com:80,403",
        "localhost.example.com,403",
        "192.0.2.1,403"
    })
    void aServerForThisMachineChecksTheHostHeader(String host, int status) throws IOException {
        assertThat(ask(pages.address(), "GET /page?x=1 HTTP/1.1", "Host: " + host))
                .startsWith("HTTP/1.1 " + status);
        assertThat(ask(pages.address(), "POST /page HTTP/1.1", "Host: " + host, "X-Quorate: 1"))
                .startsWith("HTTP/1.1 " + status);
    }

    @Test
    void aServerForOtherMachinesShowsPagesUnderAnyNameButTakesNoActions() throws IOException {
        try (Pages open = new Pages(new InetSocketAddress(0), Map.of("GET /", () -> FINE, "POST /", () -> FINE))) {
            InetSocketAddress at = new InetSocketAddress(
                    InetAddress.getLoopbackAddress(), open.address().getPort());
            assertThat(ask(at, "GET / HTTP/1.1", "Host: example.com")).startsWith("HTTP/1.1 200");
            assertThat(ask(at, "POST / HTTP/1.1", "Host: example.com", "X-Quorate: 1"))
                    .startsWith("HTTP/1.1 403");
        }
    }

    @Test
    void headGetsTheHeadersOfGet() throws IOException {
        String head = ask(pages.address(), "HEAD /page HTTP/1.0");
        assertThat(head + "fine\n").isEqualTo(ask(pages.address(), "GET /page HTTP/1.0"));
        assertThat(head).startsWith("HTTP/1.1 200").contains("frame-ancestors 'none'", "x-frame-options: DENY");
    }

    @Test
    void whatIsNoRequestIsRefused() throws IOException {
        assertThat(ask(pages.address(), "nonsense")).startsWith("HTTP/1.1 400");
    }

    @Test
    void aPortInUseIsNamed() {
        assertThatThrownBy(() -> new Pages(pages.address(), Map.of()))
                .isInstanceOf(BindException.class)
                .hasMessageContaining(":" + pages.address().getPort() + " for HTTP (")
                .hasMessageContaining("choose a free port");
    }
}
