package dev.quorate.gateway.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.core.BftClient;
import dev.quorate.core.Limits;
import dev.quorate.gateway.api.Api;
import dev.quorate.junit.ports.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A gateway on this machine, and its callers' sockets. */
final class Loopback implements AutoCloseable {
    static final String TOKEN = "Authorization: Bearer secret\r\n";

    final Server server;
    private final List<Socket> sockets = new ArrayList<>();

    Loopback(BftClient client, Class<?> type) {
        this(client, type, Capacity.of(Limits.defaults()));
    }

    Loopback(BftClient client, Class<?> type, Capacity capacity) {
        this.server = new Server(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.next()),
                Optional.empty(),
                client,
                Optional.empty(),
                List.of(Api.of(type).withOptionalKeys()),
                new Guard(List.of("secret", "reader read-only"), List.of()),
                capacity);
    }

    /** Sends a request on a new connection. It has the header {@code Host}, and those that are given. */
    Socket send(String line, String headers, String body) throws IOException {
        Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), server.address().getPort());
        sockets.add(socket);
        String request = line + " HTTP/1.1\r\nHost: localhost\r\n" + headers + "\r\n" + body;
        socket.getOutputStream().write(request.getBytes(UTF_8));
        return socket;
    }

    /** The whole answer to a call. Apostrophes stand for quotes, in both directions. */
    String post(String path, String body) throws IOException {
        return post(path, TOKEN, body);
    }

    String post(String path, String given, String body) throws IOException {
        return exchange(path, given, body).replace('"', '\'');
    }

    /** Like {@link #post}, but the answer keeps its quotes. */
    String exchange(String path, String given, String body) throws IOException {
        String headers = given + "Connection: close\r\nContent-Length: " + body.length() + "\r\n";
        Socket socket = send("POST " + path, headers, body.replace('\'', '"'));
        return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }

    /** Waits for the beginning of an answer. */
    static int status(Socket socket) throws IOException {
        String start = new String(socket.getInputStream().readNBytes("HTTP/1.1 200".length()), UTF_8);
        return Integer.parseInt(start.substring(start.indexOf(' ') + 1));
    }

    @Override
    public void close() throws IOException {
        try (server) {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }
}
