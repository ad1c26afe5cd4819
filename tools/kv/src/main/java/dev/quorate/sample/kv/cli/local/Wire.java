package dev.quorate.sample.kv.cli.local;

import dev.quorate.crypto.threads.Schedulers;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Passes connections on to a port of this machine, for as long as it may. Thread-safe. */
public final class Wire implements Closeable {
    private static final int BACKLOG = 16;

    private final int target;
    private final Duration delay;
    private final BooleanSupplier isWhole;
    private final ServerSocket server = new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

    /**
     * Listens on a free port.
     *
     * @param delay holds back what is sent to the target
     * @param isWhole whether connections may exist now; {@link #check} tells that this has changed
     */
    public Wire(int target, Duration delay, BooleanSupplier isWhole) throws IOException {
        this.target = target;
        this.delay = delay;
        this.isWhole = isWhole;
        Schedulers.runAside("wire", this::accept);
    }

    public int port() {
        return server.getLocalPort();
    }

    /** Closes all connections if there may be none. */
    void check() {
        if (!isWhole.getAsBoolean()) {
            sockets.forEach(Wire::closeQuietly);
        }
    }

    private void accept() {
        try {
            while (true) {
                Socket near = server.accept();
                Schedulers.runAside("wire", () -> connect(near));
            }
        } catch (IOException e) {
            // Closed.
        }
    }

    private void connect(Socket near) {
        try (near;
                Socket far = new Socket(InetAddress.getLoopbackAddress(), target)) {
            near.setTcpNoDelay(true);
            far.setTcpNoDelay(true);
            sockets.add(near);
            sockets.add(far);
            check(); // Perhaps it was cut before they were known.
            Schedulers.runAside("wire", () -> copy(far, near));
            if (delay.isZero()) {
                copy(near, far);
            } else {
                copyLater(near.getInputStream(), far.getOutputStream());
            }
        } catch (IOException e) {
            // The replica does not run, or the connection was closed: both ends notice.
        } finally {
            sockets.removeIf(Socket::isClosed);
        }
    }

    /** Until one of them is closed; then both are. */
    private static void copy(Socket from, Socket to) {
        try (from;
                to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException e) {
            // One of the ends has closed.
        }
    }

    private void copyLater(InputStream from, OutputStream to) throws IOException {
        try (ScheduledExecutorService later = Executors.newSingleThreadScheduledExecutor(Schedulers.daemons("wire"))) {
            byte[] buffer = new byte[1 << 16];
            for (int length; (length = from.read(buffer)) >= 0; ) {
                ByteArrayInputStream bytes = new ByteArrayInputStream(Arrays.copyOf(buffer, length));
                var _ = later.schedule(() -> bytes.transferTo(to), delay.toNanos(), TimeUnit.NANOSECONDS);
            }
        }
    }

    private static void closeQuietly(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // It is of no use any more either way.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        sockets.forEach(Wire::closeQuietly);
    }
}
