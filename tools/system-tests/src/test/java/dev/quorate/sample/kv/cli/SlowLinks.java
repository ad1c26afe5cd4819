package dev.quorate.sample.kv.cli;

import dev.quorate.junit.ports.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Relays connections on this machine, and delays what the dialling side sends. A connection lasts until one of its ends closes it. */
final class SlowLinks implements AutoCloseable {
    private final List<ServerSocket> servers = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Duration delay;

    SlowLinks(Duration delay) {
        this.delay = delay;
    }

    /** Returns a port that leads to {@code target}. */
    int to(int target) throws IOException {
        ServerSocket server = Ports.listen();
        servers.add(server);
        untilClosed(() -> {
            while (true) {
                Socket near = server.accept();
                untilClosed(() -> relay(near, target));
            }
        });
        return server.getLocalPort();
    }

    private Void relay(Socket near, int target) throws IOException {
        ScheduledExecutorService later = Executors.newSingleThreadScheduledExecutor();
        try (near;
                Socket far = new Socket(InetAddress.getLoopbackAddress(), target)) {
            near.setTcpNoDelay(true);
            far.setTcpNoDelay(true);
            untilClosed(() -> {
                try (near) {
                    return far.getInputStream().transferTo(near.getOutputStream());
                }
            });
            byte[] buffer = new byte[1 << 16];
            for (int length; (length = near.getInputStream().read(buffer)) >= 0; ) {
                byte[] bytes = Arrays.copyOf(buffer, length);
                Future<?> _ = later.schedule(
                        () -> {
                            far.getOutputStream().write(bytes);
                            return null;
                        },
                        delay.toNanos(),
                        TimeUnit.NANOSECONDS);
            }
            return null;
        } finally {
            later.shutdownNow();
        }
    }

    /** The task ends with an exception when its socket is closed. */
    private void untilClosed(Callable<?> task) {
        var _ = threads.submit(task);
    }

    @Override
    public void close() throws IOException {
        for (ServerSocket server : servers) {
            server.close();
        }
        threads.shutdown();
    }
}
