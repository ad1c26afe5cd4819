package dev.quorate.benchmark.compare;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/** A Java agent that reports what its JVM has allocated, so that the measured build needs no hook. */
public final class AllocationAgent {
    static final String THREAD = "cost-agent";

    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** Includes threads that have ended. */
    private final Map<Long, Long> bytesByThread = new HashMap<>();

    AllocationAgent() {}

    /** Connects to a port on loopback, and answers each byte with {@link #totalBytes}. */
    public static void premain(String port) {
        Thread.ofPlatform().name(THREAD).daemon().start(() -> new AllocationAgent().serve(Integer.parseInt(port)));
    }

    private void serve(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            while (socket.getInputStream().read() >= 0) {
                socket.getOutputStream()
                        .write(ByteBuffer.allocate(Long.BYTES)
                                .putLong(totalBytes())
                                .array());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The heap bytes that all threads but the caller have allocated so far. */
    long totalBytes() {
        long own = threads.getCurrentThreadAllocatedBytes();
        for (long id : threads.getAllThreadIds()) {
            bytesByThread.merge(id, threads.getThreadAllocatedBytes(id), Math::max);
        }
        return bytesByThread.values().stream().mapToLong(Long::longValue).sum() - own;
    }
}
