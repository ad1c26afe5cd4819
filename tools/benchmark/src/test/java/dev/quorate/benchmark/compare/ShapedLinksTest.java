package dev.quorate.benchmark.compare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.junit.ports.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks only lower bounds of times, which hold on any machine. */
class ShapedLinksTest {
    /** Takes just over 100 ms at 2 Mbit/s, and fits into a socket's buffer. */
    private static final int BYTES = 25_000;

    @ParameterizedTest
    @CsvSource({"0, 1, 0, 2", "1, 0, 2, 0"})
    void connectionsShareAnUplinkOrADownlinkAndAreDelayed(int from, int to, int otherFrom, int otherTo)
            throws IOException {
        byte[] bytes = new byte[BYTES];
        ThreadLocalRandom.current().nextBytes(bytes);
        try (ShapedLinks links = new ShapedLinks(2, Duration.ofMillis(100));
                ServerSocket server = Ports.listen()) {
            List<Integer> ports = List.of(
                    links.route(from, to, server.getLocalPort()),
                    links.route(otherFrom, otherTo, server.getLocalPort()));
            long begin = System.nanoTime();
            for (int port : ports) {
                try (Socket sender = new Socket(InetAddress.getLoopbackAddress(), port)) {
                    sender.getOutputStream().write(bytes);
                }
            }
            try (Socket one = server.accept();
                    Socket other = server.accept()) {
                List<byte[]> received = List.of(
                        one.getInputStream().readAllBytes(),
                        other.getInputStream().readAllBytes());

                assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThan(Duration.ofMillis(300));
                assertThat(received).containsExactly(bytes, bytes);
                assertThat(links.bytesSentByMembers()).isEqualTo(2L * BYTES);
            }
        }
    }

    /** A backup relays over both kinds of connection. */
    @Test
    void dialedAndAcceptedConnectionsShareAnUplink() throws IOException {
        InetAddress host = InetAddress.getLoopbackAddress();
        try (ShapedLinks links = new ShapedLinks(2, Duration.ZERO);
                ServerSocket server = Ports.listen();
                Socket atOne = new Socket(host, links.route(1, 2, server.getLocalPort()));
                Socket acceptedByTwo = server.accept();
                Socket dialedByTwo = new Socket(host, links.route(2, 3, server.getLocalPort()));
                Socket atThree = server.accept()) {
            long begin = System.nanoTime();
            acceptedByTwo.getOutputStream().write(new byte[BYTES]);
            dialedByTwo.getOutputStream().write(new byte[BYTES]);
            atOne.getInputStream().skipNBytes(BYTES);
            atThree.getInputStream().skipNBytes(BYTES);

            assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThan(Duration.ofMillis(200));
        }
    }
}
