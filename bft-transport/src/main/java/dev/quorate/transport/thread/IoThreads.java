package dev.quorate.transport.thread;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Makes the threads that serve channels. All are daemons. */
public final class IoThreads {
    private IoThreads() {}

    /** One event loop for every two processors, but at most {@code most}. */
    public static EventLoopGroup eventLoops(String name, int most) {
        int processors = Runtime.getRuntime().availableProcessors();
        return new MultiThreadIoEventLoopGroup(
                Math.min(most, Math.max(1, processors / 2)),
                new DefaultThreadFactory(name, true),
                NioIoHandler.newFactory());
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
}
