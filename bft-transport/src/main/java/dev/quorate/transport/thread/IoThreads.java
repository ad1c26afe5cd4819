package dev.quorate.transport.thread;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelFuture;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.internal.PlatformDependent;
import java.net.InetSocketAddress;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Makes the threads that serve channels. All are daemons. */
@SuppressWarnings("ReferenceEquality") // Class loaders have only their identity.
public final class IoThreads {
    private static final String RECORDER_EVENTS = "io.netty.jfr.enabled";

    static {
        // From 4.2.20 on, Netty registers with the flight recorder, which then keeps its class loader for ever.
        if (PlatformDependent.class.getClassLoader() != ClassLoader.getSystemClassLoader()
                && System.getProperties().putIfAbsent(RECORDER_EVENTS, "false") == null) {
            try {
                var _ = PlatformDependent.isWindows(); // Netty reads its properties at the first use.
            } finally {
                System.clearProperty(RECORDER_EVENTS);
            }
        }
    }

    private IoThreads() {}

    /** One event loop for every two processors, but at most {@code most}. */
    public static EventLoops eventLoops(String name, int most) {
        int processors = Runtime.getRuntime().availableProcessors();
        return new EventLoops(name, Math.min(most, Math.max(1, processors / 2)));
    }

    /** Threads for the expensive steps of handshakes. They end when idle. */
    public static ThreadPoolExecutor forHandshakes(String name, int threads, int mostWaiting) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads,
                threads,
                1,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(mostWaiting),
                new DefaultThreadFactory(name, true));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Binds, and waits for the outcome. On the application's thread, Netty would leave a thread-local value that keeps the class loader. */
    @SuppressWarnings("FutureReturnValueIgnored") // Both futures are awaited.
    public static ChannelFuture bind(ServerBootstrap server, InetSocketAddress address) {
        return server.config()
                .group()
                .submit(() -> server.bind(address))
                .syncUninterruptibly()
                .getNow()
                .awaitUninterruptibly();
    }
}
