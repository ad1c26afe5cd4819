package dev.quorate.transport.client;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.Limits;
import dev.quorate.core.message.Handover;
import dev.quorate.core.runtime.Blocking;
import dev.quorate.crypto.ExternalKey;
import dev.quorate.transport.channel.DialLimit;
import dev.quorate.transport.thread.EventLoops;
import dev.quorate.transport.thread.IoThreads;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads that all clients of a process share: they live from the first client to the last. If they fail or are blocked,
 * later clients get new ones. Thread-safe.
 *
 * <p>Each client belongs to one event loop, which drives its state machine and its channels: so a client needs no lock,
 * and hundreds of clients do not need hundreds of threads. An external key blocks its loop while it signs, so its clients
 * have their own threads.
 */
final class ClientThreads {
    private static final int MAX_EVENT_LOOPS = 2;
    private static final int FIRST_HANDSHAKES = 4;
    private static final long STOP_TIMEOUT_MILLIS = 2000;

    // Guarded by the class.
    private static final Map<Optional<ExternalKey>, ClientThreads> SHARED = new HashMap<>();
    private int users;

    private final EventLoops loops;
    private final Watchdog watchdog;
    private final ThreadPoolExecutor helper;
    /** As many as the configurations of the clients have replicas; gone with the last client. */
    private final Map<Address, DialLimit> dialLimits = new ConcurrentHashMap<>();

    private record Address(String host, int port) {}

    /** The latest epoch that any of the clients has entered. */
    private NextEpoch nextEpoch;

    private ClientThreads() {
        loops = IoThreads.eventLoops("quorate-client-io", MAX_EVENT_LOOPS);
        helper = IoThreads.forHandshakes("quorate-client-helper", 1, Integer.MAX_VALUE);
        watchdog = new Watchdog(loops);
    }

    /** For one more client, which has to {@link #release} them. */
    static synchronized ClientThreads acquire(Optional<ExternalKey> key) {
        ClientThreads shared = SHARED.get(key);
        if (shared == null || !shared.watchdog.areLoopsSound()) {
            ClientThreads made = new ClientThreads();
            try {
                made.watchdog.start();
            } catch (Error e) {
                made.release(); // The process has no thread to spare.
                throw e;
            }
            shared = made;
            SHARED.put(key, made);
        }
        shared.users++;
        return shared;
    }

    /** The client is done. The last one ends the threads and, unless it runs on one of them, waits for them. */
    void release() {
        synchronized (ClientThreads.class) {
            if (--users > 0) {
                return;
            }
            SHARED.values().remove(this);
        }
        watchdog.stop();
        helper.shutdown();
        var end = loops.shutdownGracefully(0, STOP_TIMEOUT_MILLIS / 2, TimeUnit.MILLISECONDS);
        if (!inEventLoop()) {
            // Netty's own wait throws on its global executor, where a program's shutdown listener may close a client.
            CompletableFuture<Void> ended = new CompletableFuture<>();
            var _ = end.addListener(any -> ended.complete(null));
            Blocking.awaitUninterruptibly(ended, Duration.ofMillis(STOP_TIMEOUT_MILLIS));
        }
    }

    Watchdog watchdog() {
        return watchdog;
    }

    /** The loop for a new client. */
    EventLoop next() {
        EventLoop loop = loops.next();
        loop.execute(() -> Blocking.setInCallback(true));
        return loop;
    }

    /** For what would keep an event loop busy: steps of handshakes. */
    Executor helper() {
        return helper;
    }

    /** The limit shared by all clients of this process that dial the replica. */
    DialLimit dialLimit(ReplicaInfo replica) {
        return dialLimits.computeIfAbsent(
                new Address(replica.host(), replica.port()), address -> new DialLimit(FIRST_HANDSHAKES));
    }

    /** See {@link NextEpoch#of}. */
    synchronized NextEpoch nextEpoch(ClusterConfig ended, Handover handover, Limits patience) {
        if (nextEpoch == null || !nextEpoch.is(ended, handover, patience)) {
            nextEpoch = NextEpoch.of(ended, handover, patience);
        }
        return nextEpoch;
    }

    /** Whether the calling thread drives any client. */
    boolean inEventLoop() {
        for (var loop : loops) {
            if (loop.inEventLoop()) {
                return true;
            }
        }
        return false;
    }
}
