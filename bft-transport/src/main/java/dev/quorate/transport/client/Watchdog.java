package dev.quorate.transport.client;

import dev.quorate.core.InvocationException;
import dev.quorate.core.client.Failures;
import dev.quorate.transport.thread.EventLoops;
import dev.quorate.transport.thread.LogThrottle;
import dev.quorate.transport.thread.Ticker;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the calls of clients whose event loop cannot, because the timeouts run on that loop, too. After an {@link Error} the clients are
 * closed. While a callback or an external signer blocks the loop, their calls time out. Thread-safe.
 *
 * <p>Time is counted in ticks, so a pause of the whole process does not look like a blocked loop.
 */
final class Watchdog {
    private static final Logger LOG = LoggerFactory.getLogger(Watchdog.class);
    private static final Duration PERIOD = Duration.ofMillis(500);

    /** On a busy machine, a loop may wait a few seconds for a core. */
    private static final int FEWEST_TICKS = 10;

    private static final int MOST_RESCUERS = 256;

    record Client(EventLoop loop, NettySession session, OpenCalls calls, Duration timeout) {}

    private final EventLoops loops;
    private final Map<EventExecutor, Heartbeat> heartbeats = new HashMap<>();
    private final Set<Client> clients = ConcurrentHashMap.newKeySet();
    private final Ticker ticker = new Ticker("quorate-client-watchdog", PERIOD, this::tick);
    private final LogThrottle warnings = new LogThrottle();

    /** Failing a call runs its callbacks, which may block as well. So may the log. What finds no thread waits for the next tick. */
    private final ThreadPoolExecutor rescuers = new ThreadPoolExecutor(
            0,
            MOST_RESCUERS,
            1,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            new DefaultThreadFactory("quorate-client-rescue", true),
            new ThreadPoolExecutor.DiscardPolicy());

    Watchdog(EventLoops loops) {
        this.loops = loops;
        loops.forEach(loop -> heartbeats.put(loop, new Heartbeat(loop)));
    }

    void start() {
        heartbeats.values().forEach(Heartbeat::ask);
        ticker.start();
    }

    void add(Client client) {
        clients.add(client);
    }

    void remove(Client client) {
        clients.remove(client);
    }

    /** Whether a new client can rely on these loops. */
    boolean areLoopsSound() {
        return loops.failure().isEmpty()
                && heartbeats.values().stream().allMatch(heartbeat -> heartbeat.missed.get() <= FEWEST_TICKS);
    }

    void tick() {
        heartbeats.values().forEach(Heartbeat::ask);
        clients.stream().filter(this::needsRescue).forEach(this::rescue);
    }

    private Optional<Throwable> failureOf(Client client) {
        return client.session().failure().or(loops::failure);
    }

    private boolean needsRescue(Client client) {
        if (failureOf(client).isPresent()) {
            return !client.calls().hasEnded() || !client.calls().isEmpty();
        }
        long allowed = Math.max(FEWEST_TICKS, client.timeout().toMillis() / PERIOD.toMillis());
        return heartbeats.get(client.loop()).missed.get() > allowed
                && !client.calls().isEmpty();
    }

    private void rescue(Client client) {
        Optional<InvocationException> broken = failureOf(client).map(Failures::broken);
        broken.ifPresent(why -> {
            client.calls().execute(() -> client.session().close(why));
            client.calls().end(why);
        });
        InvocationException why = broken.or(
                        () -> client.session().signerFailure().map(Failures::unsigned))
                .orElseGet(heartbeats.get(client.loop())::blockage);
        warnings.log(
                note -> rescuers.execute(() -> LOG.error("Calls fail{}: {}", note, why.getMessage(), why.getCause())));
        client.calls().failAll(why, rescuers);
    }

    void stop() {
        ticker.stop();
        rescuers.shutdown();
    }

    /** Whether one loop still takes tasks. */
    private static final class Heartbeat implements Runnable {
        private final EventExecutor loop;
        private final AtomicLong missed = new AtomicLong();

        /** Null until the loop has answered once. */
        private volatile Thread thread;

        Heartbeat(EventExecutor loop) {
            this.loop = loop;
        }

        void ask() {
            if (missed.getAndIncrement() == 0) {
                try {
                    loop.execute(this);
                } catch (RejectedExecutionException | OutOfMemoryError e) {
                    missed.set(0); // The loop was not asked.
                }
            }
        }

        @Override
        public void run() {
            thread = Thread.currentThread();
            missed.set(0);
        }

        InvocationException blockage() {
            Throwable where = new IllegalStateException("the clients' thread is blocked here");
            where.setStackTrace(thread == null ? new StackTraceElement[0] : thread.getStackTrace());
            return Failures.blocked(where);
        }
    }
}
