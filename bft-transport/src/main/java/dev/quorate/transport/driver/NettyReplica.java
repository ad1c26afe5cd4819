package dev.quorate.transport.driver;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Limit;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicaFiles;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.driver.Host;
import dev.quorate.core.driver.Job;
import dev.quorate.core.driver.Network;
import dev.quorate.core.driver.ReplicaDriver;
import dev.quorate.core.driver.Rounds;
import dev.quorate.core.runtime.ControlledReplica;
import dev.quorate.core.runtime.Membership;
import dev.quorate.core.runtime.Platform;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.runtime.ReplicaLifecycle;
import dev.quorate.core.runtime.ReplicaSetup;
import dev.quorate.core.runtime.UsigMeter;
import dev.quorate.core.service.LogText;
import dev.quorate.core.service.ServiceRunner;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.ViewPatience;
import dev.quorate.core.storage.Durability;
import dev.quorate.core.storage.StoreException;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.SignerException;
import dev.quorate.transport.channel.TransportLimits;
import dev.quorate.transport.metrics.DiskMetrics;
import dev.quorate.transport.metrics.LoadMetrics;
import dev.quorate.transport.metrics.ReplicaMetrics;
import dev.quorate.transport.metrics.UsigMetrics;
import dev.quorate.transport.metrics.ViewMetrics;
import dev.quorate.transport.report.ReplicaReports;
import dev.quorate.transport.thread.Ticker;
import dev.quorate.transport.thread.Waiter;
import dev.quorate.transport.thread.WorkerPool;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A replica in production: the threads and channels that host a {@link ReplicaDriver}. They live as long as the replica, and so do its
 * reports. Thread-safe.
 */
public final class NettyReplica implements ControlledReplica {
    private static final Logger LOG = LoggerFactory.getLogger(NettyReplica.class);
    private static final long STOP_TIMEOUT_MILLIS = 5000;
    /** With the two waits for the listener, this stays below the 30 seconds that {@link Replica#close} promises. */
    private static final long RELEASE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(19);

    private static final long CHECKPOINT_TIMEOUT_MILLIS = 10_000;
    private static final long LONGEST_FOR_UIS_MILLIS = 60_000;
    private static final long STATUS_TIMEOUT_MILLIS = 1000;
    private static final int MOST_SECONDS_FOR_MEMORY = 60;
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How long a replica that stops waits for a checkpoint without a quorum: the last votes may be in its queues. */
    private static final long WITHOUT_QUORUM_MILLIS = 200;

    /** @param mayStop opens when the protocol is ready to stop, or has ended */
    private record InEpoch(Rounds rounds, ReplicaNetwork network, CountDownLatch mayStop) {}

    /** What the application sees. Several threads may end a replica at once, so the state only moves down this list. */
    private enum State {
        /** Lasts longer than the driver runs: until the application can see why the replica has ended, or closes it. */
        RUNNING,
        STOPPED,
        STOPPED_WITH_REPLAY,
        REMOVED
    }

    /** Why the rounds end, unless by a close or an ordinary failure. The replica thread acts on it: a round may be on an event loop. */
    private sealed interface Cause {
        record Halted(HaltException halt) implements Cause {}

        record Removed() implements Cause {}

        /** The next epoch may need another version of the service, so the log must not advise a restart with the same one. */
        record CannotEnterEpoch() implements Cause {}
    }

    private final ReplicaLifecycle lifecycle;
    private final ReplicaFiles files;
    private final Function<ClusterConfig, TransportLimits> limits;
    private final ReplicaReports reports;
    private final ReplicaChannels channels;
    private final WorkerPool workers;
    private final Lanes lanes;
    private final Ticker ticker;
    private final ResultFlow results = new ResultFlow();
    private final ReplicaDriver driver;
    private final MethodTimes methodTimes = new MethodTimes();

    private final ReplicaLoop loop;
    private final Thread thread;

    private volatile InEpoch epoch;
    private volatile long clockAheadMillis;

    private final AtomicReference<State> state = new AtomicReference<>(State.RUNNING);
    /** Null if there is none. A halt overrides a removal, and both override a failure to enter an epoch. */
    private final AtomicReference<Cause> endCause = new AtomicReference<>();

    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    /** The thread that first asked for the release, and waits for it. */
    private final AtomicReference<Thread> releasedBy = new AtomicReference<>();
    /** Releases everything. That may hang in a disk or a USIG, so no caller does it itself. */
    private final Thread closer;

    private NettyReplica(
            ReplicaSetup setup, ReplicaLifecycle lifecycle, Function<ClusterConfig, TransportLimits> limits) {
        ReplicaCore core = lifecycle.current().core();
        String name = "quorate-replica-" + core.id().value();
        this.lifecycle = lifecycle;
        this.files = setup.files();
        this.limits = limits;
        reports = new ReplicaReports(
                setup,
                lifecycle.current().membership(),
                () -> lifecycle.current().core().protocol().status().primary());
        channels = new ReplicaChannels(name);
        workers = new WorkerPool(name + "-worker", Runtime.getRuntime().availableProcessors(), this::onThreadFailed);
        lanes = new Lanes(name, this::onFailed);
        driver = new ReplicaDriver(lifecycle, new Machine(), reports.observer());
        lifecycle.current().core().service().timeCallsWith(methodTimes);
        loop = new ReplicaLoop(driver, new Waiter());
        ticker = new Ticker(name + "-ticker", ReplicaDriver.TICK_PERIOD, this::tick);
        // The replica keeps the process alive, so a program only has to start it.
        thread = Thread.ofPlatform().name(name).daemon(false).unstarted(this::run);
        closer = Thread.ofPlatform().name(name + "-closer").daemon().unstarted(this::releaseAll);
    }

    /** See {@link Replica.Builder#start()}. */
    public static NettyReplica start(
            ReplicaSetup setup, Platform platform, Function<ClusterConfig, TransportLimits> limits) throws IOException {
        ReplicaLifecycle lifecycle = ReplicaLifecycle.open(setup, platform);
        Runnable undo = lifecycle::close;
        try {
            NettyReplica replica = new NettyReplica(setup, lifecycle, limits);
            undo = replica::release;
            replica.startThreads();
            return replica;
        } catch (IOException | RuntimeException | Error e) {
            undo.run(); // Otherwise the store would stay locked against the application's next attempt.
            throw e;
        }
    }

    private void startThreads() throws IOException {
        workers.start();
        driver.connect();
        lanes.start();
        reports.start();
        tick();
        try {
            ticker.start();
            thread.start();
        } catch (Error e) {
            windUp(); // Otherwise the thread of the listener would stay.
            throw e;
        }
    }

    /** Not on an event loop, which may be what waits for a disk that hangs. */
    private void tick() {
        try {
            channels.failure().ifPresent(this::onThreadFailed);
            driver.tick();
        } catch (RuntimeException | Error e) {
            fail("an unexpected failure", e);
        }
    }

    /** What the driver runs on. */
    private final class Machine implements Host {
        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public long wallClockMillis() {
            return System.currentTimeMillis() + clockAheadMillis;
        }

        @Override
        public Bytes secret() {
            byte[] secret = new byte[32];
            new SecureRandom().nextBytes(secret);
            return Bytes.wrap(secret);
        }

        @Override
        public void wake() {
            loop.wake();
        }

        @Override
        public void run(Job job, Step step) {
            if (job == Job.CERTIFY && !epoch.network().usigMayBlock()) {
                lanes.runHere(job, step); // Waking a thread would cost more than the UI.
            } else {
                lanes.run(job, step);
            }
        }

        @Override
        public int readers() {
            return Lanes.READERS;
        }

        @Override
        public Runnable admit(Event result) {
            return results.admit(result);
        }

        @Override
        public Network enter(Rounds rounds) throws IOException {
            Membership membership = rounds.epoch().membership();
            ClusterConfig config = membership.config();
            if (epoch != null) {
                epoch.mayStop().countDown();
                reports.enter(membership);
            }
            reports.countSignatures(rounds.epoch().core().validator());
            ReplicaNetwork network = new ReplicaNetwork(rounds, limits.apply(config), channels, loop, workers, reports);
            epoch = new InEpoch(rounds, network, new CountDownLatch(1));
            network.start(config);
            ClusterConfig.ReplicaInfo self = config.replica(membership.self());
            LOG.info(
                    "{} runs: {} with n = {} and f = {}, at {}:{}",
                    lifecycle.name(),
                    config.protocol().configName(),
                    config.n(),
                    config.f(),
                    self.host(),
                    self.port());
            if (config.versions().awaitsRaise()) {
                LOG.warn("{}: {}", lifecycle.name(), config.versions().raiseAdvice());
            }
            return network;
        }

        @Override
        public void report(Notice notice) {
            reports.notices().accept(notice);
            if (notice instanceof Notice.ReadyToStop) {
                epoch.mayStop().countDown();
            }
        }

        @Override
        public void halted(String reason) {
            LOG.error("{} stops, since its state is wrong: {}", lifecycle.name(), LogText.of(reason));
            files.halted(reason);
            endCause.set(new Cause.Halted(new HaltException(reason)));
        }

        @Override
        public void removed() {
            endCause.updateAndGet(known -> known instanceof Cause.Halted ? known : new Cause.Removed());
        }

        @Override
        public void keyRefused(ConfigException advice) {
            fail("it is no member", advice);
        }

        @Override
        public void needsUpgrade(ConfigException advice) {
            fail("its release is too old", advice);
        }
    }

    // --- the replica thread

    private void run() {
        try {
            try {
                loop.run();
            } finally {
                results.end();
                epoch.mayStop().countDown();
            }
            Cause cause = endCause.get();
            if (cause instanceof Cause.Halted halted) {
                failure.complete(halted.halt());
            } else if (cause instanceof Cause.Removed) {
                release();
                advanceTo(State.REMOVED);
            } else if (cause == null) {
                warnOfReplay();
            }
        } catch (SignerException e) {
            warnOfReplay(); // It was stopped while it waited for its signer, and has sent nothing of that round.
        } catch (Throwable e) {
            // A stopped replica is safe; one that goes on after a step that was cut short may not be.
            try {
                LOG.error("{} stops after an unexpected failure", lifecycle.name(), LogText.of(e));
            } finally {
                failure.complete(e);
            }
        } finally {
            advanceTo(State.STOPPED);
            windUp();
        }
    }

    /** If the heap is full, this waits for the application to let go: peers and listeners have to learn of the end. */
    private void windUp() {
        for (int attempt = 0; attempt < MOST_SECONDS_FOR_MEMORY; attempt++) {
            try {
                if (attempt > 0) {
                    LOG.error(
                            "{} has stopped while the heap was full",
                            lifecycle.name(),
                            LogText.of(failure.getNow(null)));
                }
                lanes.stop(driver.service()::closeSnapshot);
                disconnect(); // No peer must mistake this replica for a live one.
                reports.observer().stopped(id());
                return;
            } catch (OutOfMemoryError e) {
                Waiter.pause(SECOND_NANOS);
            }
        }
    }

    /** Only now is it certain: the replica may have executed more since the checkpoint for which it waited. */
    private void warnOfReplay() {
        if (replays() && lifecycle.current().core().protocol().hasResultsToReplay()) {
            LOG.info(
                    "{} stops without a last checkpoint, and will replay its log: start it with the same version of its service",
                    lifecycle.name());
            advanceTo(State.STOPPED_WITH_REPLAY);
        }
    }

    /** A store that keeps nothing has nothing to replay. */
    private boolean replays() {
        return lifecycle.durability().orElse(Durability.MEMORY) != Durability.MEMORY;
    }

    private void onThreadFailed(Throwable cause) {
        if (driver.isRunning()) {
            fail("one of its threads has failed", cause);
        }
    }

    /** On any thread. */
    private void onFailed(Job job, Throwable cause) {
        try {
            explainAndEnd(job, cause);
        } catch (Error e) {
            end(cause); // There may be no memory for an explanation.
        }
    }

    private void explainAndEnd(Job job, Throwable cause) {
        boolean isExplained = cause instanceof IOException || cause instanceof ConfigException;
        if (job == Job.ENTER_EPOCH) {
            endCause.compareAndSet(null, new Cause.CannotEnterEpoch());
        }
        if (cause instanceof SignerException && !driver.isRunning()) {
            driver.end();
        } else if (job == Job.CERTIFY && !driver.isRunning()) {
            LOG.info(
                    "{} stops without its last UI, which its next start will find: {}",
                    lifecycle.name(),
                    cause.toString());
        } else if (job == Job.CERTIFY && cause instanceof IOException) {
            LOG.error("{} stops, because its USIG has failed: {}", lifecycle.name(), cause.getMessage());
            end(cause);
        } else if (job == Job.ENTER_EPOCH && isExplained) {
            LOG.error(
                    "{} cannot enter the next epoch: {}. Fix that, and restart it",
                    lifecycle.name(),
                    LogText.of(cause.getMessage()));
            end(cause);
        } else {
            if ((job == Job.CALL || job == Job.READ) && cause instanceof Error) {
                boolean ignored = Thread.interrupted(); // If the service has left this flag, no file could be written.
                files.halted("its service threw " + cause.getClass().getName()
                        + driver.service()
                                .runningCall()
                                .filter(_ -> job == Job.CALL)
                                .map(call -> " in " + call)
                                .orElse(""));
            }
            fail(job.failure(cause), cause);
        }
    }

    /** Stops the replica because of a failure. On any thread. */
    private void fail(String what, Throwable cause) {
        try {
            if (cause instanceof StoreException || cause instanceof ConfigException) {
                LOG.error("{} stops: {}", lifecycle.name(), LogText.of(cause.getMessage()));
            } else {
                LOG.error("{} stops: {}", lifecycle.name(), what, LogText.of(cause));
            }
        } finally {
            end(cause);
        }
    }

    /** Takes effect even if no memory is left. */
    private void end(Throwable cause) {
        failure.complete(cause);
        advanceTo(State.STOPPED);
        driver.end();
    }

    private void advanceTo(State next) {
        for (State now = state.get(); now.compareTo(next) < 0; now = state.get()) {
            state.compareAndSet(now, next);
        }
    }

    private void disconnect() {
        if (epoch != null) {
            epoch.network().close();
        }
        channels.disconnect();
    }

    // --- for the application

    @Override
    public ReplicaId id() {
        return epoch.rounds().epoch().membership().self();
    }

    @Override
    public ClusterConfig cluster() {
        return lifecycle.membership().config();
    }

    @Override
    public ReplicaStatus status() {
        try {
            if (isRunning()) {
                return driver.status().get(STATUS_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException | ExecutionException e) {
            LOG.debug("The replica is busy", e);
        }
        return recentStatus();
    }

    @Override
    public ReplicaStatus recentStatus() {
        return driver.recentStatus();
    }

    @Override
    public boolean isRunning() {
        return state.get() == State.RUNNING;
    }

    @Override
    public boolean isRemoved() {
        return state.get() == State.REMOVED;
    }

    /** What has been counted since the replica started. */
    public ReplicaMetrics metrics() {
        UsigMeter meter = lifecycle.usigMeter();
        return reports.metrics(
                new UsigMetrics(meter.uis(), driver.usig().busyTime(), meter.writes(), meter.budget()),
                new DiskMetrics(
                        driver.disk().use(),
                        lifecycle.current().core().service().maps().releasedTrees()));
    }

    public LoadMetrics load() {
        return new LoadMetrics(
                epoch.network().linkBusyRatios(),
                epoch.rounds().recentProtocolStatus().waitingReservations());
    }

    public ViewMetrics view() {
        ViewPatience patience = epoch.rounds().recentProtocolStatus().patience();
        return new ViewMetrics(patience.viewTimeout(), patience.isRotating());
    }

    @Override
    public void close() {
        awaitCheckpoint();
        stop();
    }

    // --- for tests

    @Override
    public void kill() {
        lifecycle.pretendCrash();
        stop();
    }

    private void stop() {
        advanceTo(State.STOPPED);
        driver.stop();
        release();
        reports.awaitListener(STOP_TIMEOUT_MILLIS);
    }

    /** The current epoch's connections. */
    ReplicaNetwork network() {
        return epoch.network();
    }

    @Override
    public void isolate() {
        channels.isolate();
        epoch.network().closeConnections();
    }

    @Override
    public void reconnect() throws IOException {
        channels.reconnect();
    }

    @Override
    public void setClockAhead(Duration ahead) {
        clockAheadMillis = ahead.toMillis();
    }

    @Override
    public CompletionStage<Throwable> failure() {
        return failure.minimalCompletionStage();
    }

    /** See {@link dev.quorate.transport.NettyRuntime#timeCalls}. */
    public void timeCalls(ObjLongConsumer<String> listener) {
        methodTimes.add(listener);
    }

    @Override
    public ServiceRunner runner() {
        return lifecycle.current().core().service();
    }

    @Override
    public boolean hasLeftReplay() {
        return state.get() == State.STOPPED_WITH_REPLAY;
    }

    // --- the end

    /** The replica's own threads cannot wait for its work. */
    private void awaitCheckpoint() {
        Thread caller = Thread.currentThread();
        if (!replays() || !isRunning() || caller.isInterrupted() || caller == thread || lanes.isServiceThread(caller)) {
            return;
        }
        try {
            // Each position up to the checkpoint takes a UI.
            long positions = cluster().limits().get(Limit.CHECKPOINT_INTERVAL);
            long forUis = Math.min(positions * driver.usig().lastUiTime().toMillis(), LONGEST_FOR_UIS_MILLIS);
            prepareToStop(CHECKPOINT_TIMEOUT_MILLIS + forUis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits for a checkpoint, so that a restart has nothing to replay. Gives up without a quorum or a signer for one. */
    void prepareToStop(long timeoutMillis) throws InterruptedException {
        InEpoch current = epoch;
        ClusterConfig config = current.rounds().epoch().membership().config();
        current.rounds().post(new Event.Stopping());
        for (long left = timeoutMillis; left > 0; left -= WITHOUT_QUORUM_MILLIS) {
            boolean hasQuorum = current.network().connected().size() + 1
                    >= config.protocol().quorum(config.n());
            boolean canSign = recentStatus().health() != ReplicaHealth.NO_SIGNER;
            if (current.mayStop().await(WITHOUT_QUORUM_MILLIS, TimeUnit.MILLISECONDS) || !hasQuorum || !canSign) {
                return;
            }
        }
    }

    /** Ends the threads, and releases everything. Waits a bounded time, even if it is interrupted. */
    private void release() {
        Thread caller = Thread.currentThread();
        synchronized (releasedBy) { // A second caller must find the closer started.
            if (releasedBy.compareAndSet(null, caller)) {
                startCloser();
            }
        }
        if (caller == thread && caller != releasedBy.get()) {
            return; // The closer waits for this thread.
        }
        boolean interrupted = false;
        long deadline = System.nanoTime() + RELEASE_TIMEOUT_NANOS;
        while (closer.isAlive() && deadline - System.nanoTime() > 0) {
            try {
                TimeUnit.NANOSECONDS.timedJoin(closer, deadline - System.nanoTime());
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (closer.isAlive()) {
            warnOfHang();
        }
        if (interrupted) {
            caller.interrupt();
        }
    }

    private void startCloser() {
        try {
            closer.start();
        } catch (OutOfMemoryError e) {
            releaseAll(); // The process has no thread to spare.
        }
    }

    /** Closes the store and the USIG last, once no thread uses them, however long that takes: the application may start another replica. */
    private void releaseAll() {
        try {
            joinReplicaThread();
            lanes.stop(driver.service()::closeSnapshot);
            boolean serviceEnded = lanes.isServiceThread(releasedBy.get()) || lanes.joinService(STOP_TIMEOUT_MILLIS);
            disconnect();
            ticker.stop(STOP_TIMEOUT_MILLIS);
            workers.close(STOP_TIMEOUT_MILLIS);
            boolean channelsEnded = channels.close();
            while (!(lanes.leaveUsig(STOP_TIMEOUT_MILLIS)
                    && lanes.leaveStore(STOP_TIMEOUT_MILLIS)
                    && joinReplicaThread())) {
                LOG.debug("A thread still uses the store or the USIG");
            }
            lifecycle.close();
            if (serviceEnded && channelsEnded) {
                LOG.info("{} has been closed", lifecycle.name());
            } else {
                warnOfHang();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void warnOfHang() {
        LOG.warn(
                "{} has been closed, but one of its threads does not end: see whether its service, its USIG or its disk hangs",
                lifecycle.name());
    }

    private boolean joinReplicaThread() throws InterruptedException {
        if (thread == releasedBy.get()) {
            return true;
        }
        thread.join(STOP_TIMEOUT_MILLIS);
        return !thread.isAlive();
    }
}
