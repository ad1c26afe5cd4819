package dev.quorate.junit.ports;

import dev.quorate.junit.TestCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.Stream;

/**
 * Loopback ports that stay free until a test binds them, even if several builds run on one machine. Thread-safe.
 *
 * <p>A JVM reserves a block of ports by listening on the block's first port until it exits. It hands out the block's
 * other ports. A port is handed out again only long after the {@link TestCluster} that had it was closed.
 */
public final class Ports {
    public static final String HOST = "127.0.0.1";

    /** Below the ports that {@code kv} picks, and below those that systems give to outgoing connections. */
    private static final int FIRST = 10_000;

    private static final int END = 20_000;
    private static final int BLOCK = 50;

    /** Referenced, because the garbage collector closes unreachable sockets. */
    private static final List<ServerSocket> RESERVATIONS = new ArrayList<>();

    /** So many released ports wait for their turn, because a client that a test has left open may still dial one. */
    private static final int RESTING = 500;

    private static final Queue<Integer> RELEASED = new ArrayDeque<>();

    private static int next = FIRST;

    private Ports() {}

    /** Returns a free port that no other test will get. */
    public static synchronized int next() {
        while (RELEASED.size() > RESTING) {
            int port = RELEASED.remove();
            if (isFree(port)) {
                return port;
            }
        }
        while (next < END) {
            int port = next++;
            if (port % BLOCK == 0) {
                reserveOrSkip(port);
            } else if (isFree(port)) {
                return port;
            }
        }
        throw new IllegalStateException(
                "all ports from " + FIRST + " to " + END + " are taken; run fewer builds at once");
    }

    /** Returns {@code count} distinct ports. */
    public static List<Integer> next(int count) {
        return Stream.generate(Ports::next).limit(count).toList();
    }

    /** Returns the next port as {@code 127.0.0.1:PORT}. */
    public static String address() {
        return HOST + ":" + next();
    }

    /** Returns {@code count} distinct addresses. */
    public static List<String> addresses(int count) {
        return Stream.generate(Ports::address).limit(count).toList();
    }

    /** Opens a listening loopback socket, which the caller must close. */
    public static ServerSocket listen() throws IOException {
        return bind(next());
    }

    public static synchronized void release(List<Integer> ports) {
        RELEASED.addAll(ports);
    }

    private static void reserveOrSkip(int block) {
        try {
            RESERVATIONS.add(bind(block));
        } catch (IOException e) {
            next = block + BLOCK;
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = bind(port)) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    private static ServerSocket bind(int port) throws IOException {
        return new ServerSocket(port, 0, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}));
    }
}
