package dev.quorate.transport.thread;

import io.netty.channel.EventLoop;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Event loops that remember an {@link Error}, such as a lack of memory. Netty would only log that a task was cut short, or end the
 * thread with its sockets open. These loops go on, so that their owner can notice the {@link #failure} and close in order. Thread-safe.
 */
public final class EventLoops extends MultiThreadIoEventLoopGroup {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Null if there was none. Setting it needs no memory. */
    private volatile Throwable failure;

    EventLoops(String name, int count) {
        super(count, new DefaultThreadFactory(name, true), NioIoHandler.newFactory());
        FailureClasses.initialise();
    }

    /** What has cut a step short. A timer or a reconnection may be lost with that step. */
    public Optional<Throwable> failure() {
        return Optional.ofNullable(failure);
    }

    /** Wraps a step that is no task of the loop, such as the listener of a future, so that its errors count, too. */
    public static Runnable watched(EventLoop loop, Runnable step) {
        return loop.parent() instanceof EventLoops loops ? loops.watched(step) : step;
    }

    private Runnable watched(Runnable step) {
        return () -> {
            try {
                step.run();
            } catch (Error e) {
                failure = e;
            }
        };
    }

    @Override
    protected IoEventLoop newChild(Executor executor, IoHandlerFactory handlers, Object... unused) {
        return new SingleThreadIoEventLoop(this, executor, handlers) {
            @Override
            public void execute(Runnable task) {
                super.execute(watched(task));
            }

            @Override
            public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
                return super.schedule(watched(task), delay, unit);
            }

            @Override
            protected void run() {
                do {
                    try {
                        super.run();
                        return;
                    } catch (RuntimeException | Error e) {
                        failure = e;
                        LockSupport.parkNanos(PAUSE_NANOS);
                    }
                } while (!isShuttingDown());
            }
        };
    }
}
