package dev.quorate.transport.driver;

import dev.quorate.core.Address;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.Identity;
import dev.quorate.core.ReplicaId;
import dev.quorate.crypto.ExternalKey;
import dev.quorate.crypto.custody.ExternalSigner;
import dev.quorate.transport.channel.ChannelSecurity;
import dev.quorate.transport.channel.ChannelSetup;
import dev.quorate.transport.channel.Connection;
import dev.quorate.transport.channel.DialLimit;
import dev.quorate.transport.channel.Dialer;
import dev.quorate.transport.channel.Dialers;
import dev.quorate.transport.channel.KeyCertificate;
import dev.quorate.transport.channel.Listener;
import dev.quorate.transport.channel.Members;
import dev.quorate.transport.thread.EventLoops;
import dev.quorate.transport.thread.IoThreads;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The parts of a replica's channels that last from one epoch to the next: the listener, all connections, and the
 * threads that serve them. Otherwise all members would have to reconnect at the same moment. Thread-safe.
 */
final class ReplicaChannels {
    private static final int MAX_EVENT_LOOPS = 4;
    private static final long STOP_TIMEOUT_MILLIS = 5000;
    private static final int MOST_TLS_TASKS = 4096;
    private static final int BIND_ATTEMPTS = 50;
    private static final int BIND_PAUSE_MILLIS = 20;

    private final EventLoops loops;
    /** For the expensive steps of handshakes. */
    private final ThreadPoolExecutor tlsTasks;

    // Guarded by this. Null before the first epoch.
    private Identity identity;
    private ChannelSecurity security;
    private ReplicaInfo self;
    private Members members;
    private volatile Listener listener;
    private Dialers dialers = Dialers.NONE;
    /** Incoming connections, held between two epochs. */
    private final List<Connection> accepted = new ArrayList<>();

    /** The current epoch's setup, and the replicas that this one dials in it. Null unless an epoch is in progress. */
    private ChannelSetup setup;

    private List<ReplicaInfo> higher;
    private volatile boolean isolated;

    /** @param name begins the names of the threads */
    ReplicaChannels(String name) {
        loops = IoThreads.eventLoops(name + "-io", MAX_EVENT_LOOPS);
        // If too many tasks wait, the next handshake fails.
        tlsTasks = IoThreads.forHandshakes(name + "-tls", Runtime.getRuntime().availableProcessors(), MOST_TLS_TASKS);
    }

    /** The channel security with which a replica proves that it has this key. */
    synchronized ChannelSecurity security(Identity own, ClusterConfig config) {
        if (!own.equals(identity)) {
            security = new ChannelSecurity(KeyCertificate.of(own, config.signatureScheme()));
            identity = own;
            if (ExternalKey.in(own.key()).isPresent()) {
                // Members that resume their sessions need no signature, and must not queue behind strangers.
                int threads = Runtime.getRuntime().availableProcessors() + ExternalSigner.MAX_HANDSHAKES;
                tlsTasks.setMaximumPoolSize(Math.max(threads, tlsTasks.getMaximumPoolSize()));
                tlsTasks.setCorePoolSize(threads);
            }
        }
        return security;
    }

    /** Who may connect in the epoch that begins with {@code config}. */
    synchronized Members members(ClusterConfig config) {
        Members now = Members.of(config);
        members = members == null ? now : now.after(members);
        return members;
    }

    /** Why the channels can no longer be relied on; empty if they can. Never waits. */
    Optional<Throwable> failure() {
        return loops.failure().or(() -> Optional.ofNullable(listener).flatMap(Listener::failure));
    }

    Executor tlsTasks() {
        return tlsTasks;
    }

    /**
     * An epoch begins: listens, dials the replicas with higher ids, and keeps the existing connections.
     *
     * @throws IOException if the replica cannot listen at its address
     */
    synchronized void begin(ChannelSetup next, ClusterConfig config, ReplicaId id) throws IOException {
        ReplicaInfo before = self;
        setup = next;
        higher = config.replicas().stream()
                .filter(replica -> replica.id().compareTo(id) > 0)
                .toList();
        self = config.replica(id);
        boolean staysWhereItIs = before != null && self.host().equals(before.host()) && self.port() == before.port();
        if (!staysWhereItIs || !self.key().equals(before.key())) {
            closeConnections(); // Peers now expect another address or key.
        }
        accepted.forEach(connection -> connection.goOn(next));
        accepted.clear();
        if (isolated) {
            return;
        }
        if (listener == null) {
            listener = new Listener(loops, setup, self);
        } else if (staysWhereItIs) {
            listener.goOn(setup);
        } else {
            listener.close();
            listener = listenWhenFree();
        }
        dial();
    }

    private void dial() {
        dialers = dialers.goOn(setup, higher, replica -> dialer(setup, replica));
    }

    /** A new dialer, which the caller starts and closes. */
    Dialer dialer(ChannelSetup with, ReplicaInfo target) {
        return new Dialer(loops.next(), with, target, new DialLimit(1));
    }

    /** Neither listens nor dials until {@link #reconnect}. The caller closes the connections that were accepted. */
    synchronized void isolate() {
        isolated = true;
        closeAll();
        listener = null;
    }

    boolean isIsolated() {
        return isolated;
    }

    /** Ends an isolation. Between two epochs, the next one listens and dials. */
    synchronized void reconnect() throws IOException {
        boolean wasIsolated = isolated;
        isolated = false;
        if (wasIsolated && setup != null) {
            listener = listenWhenFree();
            dial();
        }
    }

    /** Whether an epoch has begun before. */
    synchronized boolean hasBegun() {
        return self != null;
    }

    /** Runs a task on an event loop, unless the channels are closed before. */
    void after(Duration delay, Runnable task) {
        var _ = loops.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** The new address may overlap with the old one, which is free a moment after its listener has closed. */
    private Listener listenWhenFree() throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return new Listener(loops, setup, self);
            } catch (IOException e) {
                if (attempt == BIND_ATTEMPTS) {
                    throw e;
                }
            }
            try {
                Thread.sleep(BIND_PAUSE_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while waiting for " + Address.of(self));
            }
        }
    }

    /**
     * The epoch has ended: whoever connects now waits for the next one.
     *
     * @param connections that others have dialled
     */
    synchronized void pause(List<Connection> connections) {
        setup = null;
        if (listener != null) { // Not if the epoch had ended before this replica started.
            listener.pause();
        }
        dialers.pause();
        accepted.addAll(connections);
    }

    /** Disconnects, so that no peer mistakes this replica for a live one. Returns at once. */
    synchronized void disconnect() {
        setup = null;
        closeAll();
    }

    private void closeAll() {
        if (listener != null) {
            listener.close();
        }
        closeConnections();
    }

    private void closeConnections() {
        dialers.close();
        dialers = Dialers.NONE;
        accepted.forEach(Connection::close);
        accepted.clear();
    }

    /** Ends everything, and waits a bounded time for that; returns whether it has ended. Idempotent. */
    boolean close() {
        disconnect();
        var _ = tlsTasks.shutdownNow(); // Ends the handshakes that wait for an external signer.
        return loops.shutdownGracefully(0, STOP_TIMEOUT_MILLIS / 2, TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(STOP_TIMEOUT_MILLIS);
    }
}
