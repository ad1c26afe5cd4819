package dev.quorate.transport;

import dev.quorate.junit.ports.Ports;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** A way to a port of this machine whose connections can die without either end hearing of it. Thread-safe. */
final class SilentLink implements Closeable {
    private final ServerSocket server = Ports.listen();
    private final int target;
    private final List<Socket> sockets = new ArrayList<>();
    /** Connections of earlier generations are dead. */
    private final AtomicInteger generation = new AtomicInteger();

    SilentLink(int target) throws IOException {
        this.target = target;
        run(() -> {
            while (true) {
                join(server.accept());
            }
        });
    }

    int port() {
        return server.getLocalPort();
    }

    /** All connections that stand now swallow what they are given, and stay open. New ones work. */
    void cut() {
        generation.incrementAndGet();
    }

    private void join(Socket near) throws IOException {
        Socket far = new Socket(InetAddress.getLoopbackAddress(), target);
        synchronized (sockets) {
            sockets.add(near);
            sockets.add(far);
        }
        int born = generation.get();
        run(() -> copy(near, far, born));
        run(() -> copy(far, near, born));
    }

    private void copy(Socket from, Socket to, int born) throws IOException {
        InputStream in = from.getInputStream();
        OutputStream out = to.getOutputStream();
        byte[] buffer = new byte[8192];
        for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
            if (generation.get() == born) {
                out.write(buffer, 0, read);
            }
        }
        if (generation.get() == born) {
            to.close();
        }
    }

    private interface Io {
        void run() throws IOException;
    }

    private static void run(Io work) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (IOException e) {
                // One of the ends has closed.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        server.close();
        synchronized (sockets) {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }
}
