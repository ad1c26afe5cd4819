package dev.quorate.transport.driver;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Limit;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.SupportedVersions;
import dev.quorate.core.runtime.ControlledReplica;
import dev.quorate.core.runtime.Platform;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.runtime.ReplicaLifecycle;
import dev.quorate.core.runtime.ReplicaSetup;
import dev.quorate.core.runtime.UsigMeter;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.storage.Durability;
import dev.quorate.core.storage.StoreException;
import dev.quorate.transport.channel.TransportLimits;
import dev.quorate.transport.metrics.ReplicaMetrics;
import dev.quorate.transport.metrics.UsigMetrics;
import dev.quorate.transport.report.ReplicaReports;
import dev.quorate.transport.thread.WorkerPool;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A replica in production: the threads and channels around a {@link ReplicaLifecycle}. They live as long as the replica, and so
 * do its reports. The replica thread runs one {@link EpochRuntime} after the other. Thread-safe.
 */
public final class NettyReplica implements ControlledReplica {
    private static final Logger LOG = LoggerFactory.getLogger(NettyReplica.class);
    private static final long STOP_TIMEOUT_MILLIS = 5000;
    private static final long CHECKPOINT_TIMEOUT_MILLIS = 10_000;
    private static final long LONGEST_FOR_UIS_MILLIS = 60_000;
    private static final Duration HEALTH_LOG_PERIOD = Duration.ofSeconds(1);

    private final ReplicaLifecycle lifecycle;
    private final Function<ClusterConfig, TransportLimits> limits;
    private final ReplicaReports reports;
    private final ReplicaChannels channels;
    private final WorkerPool workers;
    private final ServiceThread service;
    private final UsigThread usig;
    private final HealthWatch health;
    private final Thread thread;

    private volatile EpochRuntime epoch;
    private volatile boolean stopping;
    private volatile boolean running = true;
    private volatile boolean removed;
    private volatile boolean isDismissed;
    private volatile boolean leftReplay;

    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private final AtomicBoolean releasing = new AtomicBoolean();
    private final CountDownLatch released = new CountDownLatch(1);

    private NettyReplica(
            ReplicaSetup setup, ReplicaLifecycle lifecycle, Function<ClusterConfig, TransportLimits> limits) {
        ReplicaCore core = lifecycle.current().core();
        String name = "quorate-replica-" + core.id().value();
        this.lifecycle = lifecycle;
        this.limits = limits;
        reports = new ReplicaReports(
                setup,
                lifecycle.current().membership(),
                () -> lifecycle.current().core().protocol().status().primary());
        channels = new ReplicaChannels(name);
        workers = new WorkerPool(name + "-worker", Runtime.getRuntime().availableProcessors());
        service = new ServiceThread(
                name + "-service", core.service(), lifecycle::keep, cause -> fail("the service cannot go on", cause));
        usig = new UsigThread(name + "-usig", lifecycle, this::onUsigFailed);
        health = new HealthWatch(
                lifecycle.current().membership().config(),
                SupportedVersions.of(setup.service()),
                this::isRunning,
                service::busyNanos,
                usig::overdueNanos);
        thread = new Thread(this::run, name);
        thread.setDaemon(false); // The replica keeps the process alive, so a program only has to start it.
    }

    /** See {@link Replica.Builder#start()}. */
    public static NettyReplica start(
            ReplicaSetup setup, Platform platform, Function<ClusterConfig, TransportLimits> limits) throws IOException {
        NettyReplica replica = new NettyReplica(setup, ReplicaLifecycle.open(setup, platform), limits);
        try {
            replica.beginEpoch();
        } catch (IOException | RuntimeException e) {
            replica.release();
            throw e;
        }
        replica.channels.every(HEALTH_LOG_PERIOD, () -> replica.health.logChange(replica.id()));
        replica.reports.start();
        replica.service.start();
        replica.thread.start();
        return replica;
    }

    private void beginEpoch() throws IOException {
        ClusterConfig config = lifecycle.current().membership().config();
        health.judge().enter(config);
        epoch = new EpochRuntime(
                lifecycle,
                limits.apply(config),
                channels,
                workers,
                service,
                usig,
                reports,
                health,
                this::fail,
                this::dismiss);
        if (stopping) {
            epoch.stop(); // Whoever stopped the replica meanwhile has seen the epoch before.
        }
        epoch.connect();
    }

    // --- the replica thread

    private void run() {
        try {
            for (Optional<Effect.EndEpoch> end = epoch.run(); end.isPresent() && !stopping; end = epoch.run()) {
                if (!lifecycle.nextEpoch(end.get())) {
                    release();
                    removed = true;
                    return;
                }
                reports.enter(lifecycle.membership());
                beginEpoch();
            }
            if (isDismissed) {
                release();
                removed = true;
                return;
            }
            warnOfReplay();
        } catch (HaltException e) {
            LOG.error("{} stops, since its state is wrong: {}", id(), e.getMessage());
            failure.complete(e);
        } catch (IOException | ConfigException e) {
            LOG.error("{} cannot enter the next epoch: {}. Correct that, and restart it", id(), e.getMessage());
            failure.complete(e);
        } catch (Throwable e) {
            // A stopped replica is safe; one that goes on after a step that was cut short may not be.
            LOG.error("{} stops after an unexpected failure", id(), e);
            failure.complete(e);
        } finally {
            running = false;
            service.stop();
            disconnect(); // No peer must mistake this replica for a live one.
            reports.observer().stopped(id());
        }
    }

    /** Only now is it certain: the replica may have executed more since the checkpoint for which it waited. */
    private void warnOfReplay() {
        if (replays() && lifecycle.current().core().protocol().hasResultsToReplay()) {
            leftReplay = true;
            LOG.info(
                    "{} stops without a last checkpoint, and will replay its log: start it with the same version of"
                            + " its service",
                    id());
        }
    }

    /** A store that keeps nothing has nothing to replay. */
    private boolean replays() {
        return lifecycle.durability().orElse(Durability.MEMORY) != Durability.MEMORY;
    }

    /** The cluster went on without this replica while it was away. On any thread. */
    private void dismiss(RemovalWatch.Finding finding) {
        if (finding == RemovalWatch.Finding.REMOVED) {
            LOG.info("{} was removed from the cluster while it was away, and stops", id());
            isDismissed = true;
            epoch.stop();
        } else {
            fail(
                    "it is no member",
                    new ConfigException(
                            "the cluster has changed, and no longer knows its key. If it was removed, do not"
                                    + " start it again. If it got a new key, start it with that and the current cluster.yaml"));
        }
    }

    /** Stops the replica because of a failure. On any thread. */
    private void fail(String what, Throwable cause) {
        if (cause instanceof StoreException || cause instanceof ConfigException) {
            LOG.error("{} stops: {}", id(), cause.getMessage());
        } else {
            LOG.error("{} stops: {}", id(), what, cause);
        }
        failure.complete(cause);
        stop();
    }

    private void onUsigFailed(Throwable cause) {
        if (stopping) {
            LOG.info("{} stops without its last UI, which its next start will find: {}", id(), cause.toString());
        } else if (cause instanceof IOException) {
            LOG.error("{} stops, because its USIG has failed: {}", id(), cause.getMessage());
            failure.complete(cause);
            stop();
        } else {
            fail("its USIG has failed", cause);
        }
    }

    private void stop() {
        stopping = true;
        epoch.stop();
    }

    private void disconnect() {
        if (epoch != null) {
            epoch.disconnect();
        }
        channels.disconnect();
    }

    // --- for the application

    @Override
    public ReplicaId id() {
        return epoch.membership().self();
    }

    @Override
    public ClusterConfig cluster() {
        return lifecycle.membership().config();
    }

    @Override
    public ReplicaStatus status() {
        return epoch.status();
    }

    @Override
    public ReplicaStatus recentStatus() {
        return epoch.recentStatus();
    }

    @Override
    public boolean isRunning() {
        return running && !stopping;
    }

    @Override
    public boolean isRemoved() {
        return removed;
    }

    /** What has been counted since the replica started. */
    public ReplicaMetrics metrics() {
        UsigMeter meter = lifecycle.usigMeter();
        return reports.metrics(new UsigMetrics(meter.uis(), usig.busyTime(), meter.writes()));
    }

    @Override
    public void close() {
        awaitCheckpoint();
        kill();
    }

    // --- for tests

    @Override
    public void kill() {
        stop();
        release();
        reports.awaitListener(STOP_TIMEOUT_MILLIS);
    }

    @Override
    public void isolate() {
        channels.isolate();
        epoch.closeConnections();
    }

    @Override
    public void reconnect() throws IOException {
        channels.reconnect();
    }

    @Override
    public CompletionStage<Throwable> failure() {
        return failure.minimalCompletionStage();
    }

    @Override
    public boolean hasLeftReplay() {
        return leftReplay;
    }

    // --- the end

    /** The replica's own threads cannot wait for its work. */
    private void awaitCheckpoint() {
        Thread caller = Thread.currentThread();
        if (!replays() || !isRunning() || caller.isInterrupted() || caller == thread || service.isCurrentThread()) {
            return;
        }
        try {
            // Each position up to the checkpoint takes a UI.
            long positions = cluster().limits().get(Limit.CHECKPOINT_INTERVAL);
            long forUis = Math.min(positions * usig.lastUiTime().toMillis(), LONGEST_FOR_UIS_MILLIS);
            epoch.prepareToStop(CHECKPOINT_TIMEOUT_MILLIS + forUis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Ends the threads, and releases everything. Waits a bounded time, also if another thread is doing that. */
    private void release() {
        boolean isFirst = releasing.compareAndSet(false, true);
        boolean interrupted = false;
        while (released.getCount() > 0) {
            try {
                if (isFirst) {
                    releaseAll();
                    released.countDown();
                } else if (thread == Thread.currentThread()
                        || !released.await(4 * STOP_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)) {
                    break;
                }
            } catch (InterruptedException e) {
                interrupted = true; // Try again: anything left open now could never be closed.
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Safe to call again. */
    private void releaseAll() throws InterruptedException {
        boolean replicaEnded = joinReplicaThread();
        service.stop();
        boolean serviceEnded = service.join(STOP_TIMEOUT_MILLIS);
        boolean usigEnded = usig.close(STOP_TIMEOUT_MILLIS);
        if (service.leaveStore(STOP_TIMEOUT_MILLIS) && replicaEnded && usigEnded) {
            // Otherwise a thread still uses the store or the USIG, and they stay locked as long as this process runs.
            lifecycle.close();
        }
        disconnect();
        workers.close(STOP_TIMEOUT_MILLIS);
        ReplicaId id = lifecycle.membership().self();
        if (channels.close() && replicaEnded && serviceEnded && usigEnded) {
            LOG.info("{} has been closed", id);
        } else {
            LOG.warn(
                    "{} has been closed, but one of its threads does not end: see whether its service or its USIG hangs",
                    id);
        }
    }

    private boolean joinReplicaThread() throws InterruptedException {
        if (thread == Thread.currentThread()) {
            return true;
        }
        thread.join(STOP_TIMEOUT_MILLIS);
        return !thread.isAlive();
    }
}
