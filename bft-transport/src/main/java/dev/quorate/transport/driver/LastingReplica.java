package dev.quorate.transport.driver;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaListener;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.runtime.Identities;
import dev.quorate.core.runtime.Membership;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.runtime.ReplicaObserver;
import dev.quorate.core.runtime.ReplicaSetup;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.transport.channel.TransportLimits;
import dev.quorate.transport.metrics.ReplicaMetrics;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A replica from its start to its end: one {@link ReplicaRuntime} after the other, each for an epoch. They share the
 * service, the store, lasting channels, and the observers. Thread-safe.
 */
public final class LastingReplica implements Replica {
    private static final Logger LOG = LoggerFactory.getLogger(LastingReplica.class);

    private static final long LISTENER_TIMEOUT_MILLIS = 5000;

    private final ReplicaSetup setup;
    private final ReplicaResources resources;
    private final LastingChannels channels;
    private final Optional<ListenerThread> listener;
    private final Watch watch;

    /** The parts of this epoch; null before the first one. */
    private ReplicaCore core;

    private volatile ReplicaRuntime current;
    /** How many epochs are to begin as soon as the threads of the last one have ended. */
    private final AtomicInteger changing = new AtomicInteger();

    private volatile boolean removed;
    private volatile boolean closed;

    private LastingReplica(ReplicaSetup setup, ReplicaResources resources) {
        this.setup = setup;
        this.resources = resources;
        this.channels = new LastingChannels(resources.membership().self());
        this.listener =
                setup.listener().map(to -> new ListenerThread("quorate-replica-listener", to, ReplicaListener.QUEUE));
        ReplicaObserver guarded = new GuardedObserver(setup.observer());
        this.watch = new Watch(listener.<ReplicaObserver>map(
                        to -> new Observers(guarded, new ListenerFeed(to, System::nanoTime)))
                .orElse(guarded));
    }

    /** See {@link Replica.Builder#start()}. */
    public static LastingReplica start(ReplicaSetup setup) throws IOException {
        ReplicaResources resources = ReplicaResources.open(setup);
        LastingReplica replica = new LastingReplica(setup, resources);
        try {
            synchronized (replica) {
                // The store's contents may end the epoch at once. The next one must wait until this one has begun.
                replica.begin(Optional.empty());
            }
            replica.listener.ifPresent(ListenerThread::start);
            return replica;
        } catch (IOException | RuntimeException e) {
            replica.channels.close();
            resources.close();
            throw e;
        }
    }

    /** @param memory the first event, unless that is to be read from the store */
    private void begin(Optional<Event.Recovered> memory) throws IOException {
        Membership membership = resources.membership();
        ClusterConfig cluster = membership.config();
        keep(cluster);
        ReplicaSetup now = setup.in(cluster, Identities.in(membership, setup), watch);
        core = core == null
                ? ReplicaCore.create(cluster, now.identity(), now.service(), resources.usigForReplica())
                : core.next(cluster, now.identity(), resources.usigForReplica());
        watch.goesOn = false;
        current =
                ReplicaRuntime.start(now, core, channels, TransportLimits.of(cluster), resources, memory, this::ended);
    }

    /** A failed write is not fatal: the store has the configuration, too. */
    private void keep(ClusterConfig cluster) {
        try {
            setup.files().keep(cluster);
        } catch (RuntimeException e) {
            LOG.warn(
                    "The configuration of {} cannot be written to its file: {}. The replica goes on, since its store has it,"
                            + " too",
                    cluster.epoch(),
                    e.getMessage());
        }
    }

    /** The epoch has ended. On the replica thread, which ends, too: another thread has to wait for it. */
    private void ended(Event.Recovered memory) {
        changing.incrementAndGet();
        watch.goesOn = true;
        Thread next = new Thread(() -> goOn(memory), "quorate-replica-next-epoch");
        next.setDaemon(false);
        next.start();
    }

    private synchronized void goOn(Event.Recovered memory) {
        if (closed) {
            return;
        }
        try {
            if (!current.endEpoch(() -> closed)) {
                LOG.warn(
                        "{} has been closed while its service was busy, and did not go on in {}",
                        id(),
                        cluster().epoch());
                channels.close();
                watch.end(id());
            } else if (resources.membership().removed()) {
                LOG.info("{} is no longer a member of the cluster, and stops", id());
                release();
                removed = true;
            } else {
                resources.enter();
                ClusterConfig next = cluster();
                ReplicaId self = resources.membership().self();
                LOG.info(
                        "The replica with the number {} goes on in {} as {}",
                        next.replica(self).number(),
                        next.epoch(),
                        self);
                listener.ifPresent(thread -> thread.post(to -> to.configurationChanged(next)));
                begin(Optional.of(memory));
            }
        } catch (IOException | RuntimeException e) {
            LOG.error("{} cannot go on in {}. Restart it", id(), cluster().epoch(), e);
            release();
        } finally {
            changing.decrementAndGet();
        }
    }

    private void release() {
        channels.close();
        resources.close();
        watch.end(id());
    }

    @Override
    public ReplicaId id() {
        return current.id();
    }

    @Override
    public ClusterConfig cluster() {
        return resources.membership().config();
    }

    @Override
    public ReplicaStatus status() {
        return current.status();
    }

    @Override
    public boolean isRunning() {
        return !closed && !removed && (changing.get() > 0 || current.isRunning());
    }

    @Override
    public boolean isRemoved() {
        return removed;
    }

    /** What has been counted in this epoch. */
    public ReplicaMetrics metrics() {
        return current.metrics(listener.map(ListenerThread::leftOut).orElse(0L));
    }

    @Override
    public void close() {
        closed = true;
        // Not while the next epoch begins: there would be something left that nobody closes.
        synchronized (this) {
            current.close();
            watch.end(id()); // Unless already reported, as after the replica's last epoch.
            listener.ifPresent(LastingReplica::join);
        }
    }

    private static void join(ListenerThread listener) {
        try {
            if (!listener.join(LISTENER_TIMEOUT_MILLIS)) {
                LOG.warn(
                        "A replica has been closed, but a method of its listener does not return: see what it waits for");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Tells the observer of a stop only when the replica stops, not when an epoch ends. */
    private static final class Watch implements ReplicaObserver {
        private final ReplicaObserver observer;
        private final AtomicBoolean ended = new AtomicBoolean();
        private volatile boolean goesOn;

        private Watch(ReplicaObserver observer) {
            this.observer = observer;
        }

        @Override
        public void handled(ReplicaId self, Event event) {
            observer.handled(self, event);
        }

        @Override
        public void applied(ReplicaId self, Effect effect) {
            observer.applied(self, effect);
        }

        @Override
        public void stopped(ReplicaId self) {
            if (!goesOn) {
                end(self);
            }
        }

        /** Idempotent. */
        private void end(ReplicaId self) {
            if (ended.compareAndSet(false, true)) {
                observer.stopped(self);
            }
        }
    }
}
