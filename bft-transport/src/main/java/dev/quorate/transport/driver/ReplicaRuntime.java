package dev.quorate.transport.driver;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.runtime.ReplicaObserver;
import dev.quorate.core.runtime.ReplicaSetup;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.crypto.Bytes;
import dev.quorate.transport.channel.Rejections;
import dev.quorate.transport.channel.Traffic;
import dev.quorate.transport.channel.TransportLimits;
import dev.quorate.transport.metrics.ReplicaMetrics;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A replica in production: starts and stops the threads around the state machine. Thread-safe. */
public final class ReplicaRuntime implements Replica {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRuntime.class);
    private static final long STOP_TIMEOUT_MILLIS = 5000;
    private static final long STATUS_TIMEOUT_MILLIS = 1000;

    private final ReplicaCore core;
    private final Rejections rejections;
    private final NoticeLog notices;
    private final WorkerPool workers;
    private final ReplicaLoop loop;
    private final ResultFlow results;
    private final ServiceThread service;
    private final ReplicaNetwork network;
    private final LastingChannels channels;
    private final ReplicaResources resources;
    private final AtomicBoolean closed = new AtomicBoolean();
    /** Whether the next epoch takes over the resources, and whether this one has released them. */
    private volatile boolean endsEpoch;

    private volatile boolean isFree;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private ReplicaRuntime(
            ReplicaSetup setup,
            ReplicaCore core,
            LastingChannels channels,
            TransportLimits limits,
            ReplicaResources resources,
            Optional<Event.Recovered> memory,
            Consumer<Event.Recovered> onEpochEnd) {
        int processors = Runtime.getRuntime().availableProcessors();
        String name = "quorate-replica-" + core.id().value();
        this.core = core;
        this.channels = channels;
        this.resources = resources;
        rejections = new Rejections(core.id().toString());
        FaultyPeers faulty = new FaultyPeers(System::nanoTime);
        notices = new NoticeLog(core.id(), rejections, faulty);
        TimerQueue timers = new TimerQueue();
        ReplicaObserver observer = new GuardedObserver(setup.observer());
        loop = new ReplicaLoop(name, core, timers, observer);
        results = new ResultFlow(work -> loop.post(work, true));
        service = new ServiceThread(
                name + "-service",
                core.service(),
                resources::keep,
                results,
                failure -> loop.fail("the service cannot go on", failure));
        workers = new WorkerPool(name + "-worker", processors);
        network = new ReplicaNetwork(
                setup.cluster(),
                setup.identity(),
                channels,
                core,
                resources.durability(),
                resources.membership().handovers(),
                limits,
                loop,
                workers,
                rejections,
                faulty);
        EffectApplier applier = new EffectApplier(
                core,
                resources,
                network,
                service,
                timers,
                notices,
                observer,
                event -> loop.post(new Work.Happened(event), true),
                next -> {
                    network.endEpoch();
                    onEpochEnd.accept(next);
                    loop.stop();
                },
                failure -> loop.fail("its store or its USIG has failed", failure));
        service.start();
        if (memory.isEmpty()) {
            resources.usig().ifPresent(opened -> opened.recovered().forEach(this::giveBack));
        }
        loop.start(applier, network, memory, this::stopped);
    }

    /** Replays one of this replica's last messages from before it stopped. Perhaps no peer has it. */
    private void giveBack(Bytes frame) {
        Validation validation = core.validator().validate(frame, new Peer.OfReplica(core.id()));
        if (validation instanceof Validation.Accepted accepted) {
            loop.post(new Work.Happened(new Event.Received(accepted.message())), true);
        } else {
            LOG.warn("{} rejects one of its own recovered messages: {}", core.id(), validation);
        }
    }

    /**
     * Starts a replica, whose state machine and service are those of {@code core}.
     *
     * @throws dev.quorate.core.ConfigException if the identity's key cannot authenticate channels
     * @throws IOException if it cannot listen at its address
     */
    public static ReplicaRuntime start(ReplicaSetup setup, ReplicaCore core, TransportLimits limits)
            throws IOException {
        ReplicaResources none = ReplicaResources.none(setup.cluster(), core.id());
        return start(setup, core, new LastingChannels(core.id()), limits, none, Optional.empty(), next -> {});
    }

    /**
     * The same with a store or a USIG, which are closed together with the replica, as the channels are.
     *
     * @param memory the first event; if it is empty, what the store has
     * @param onEpochEnd is told the first event of the next epoch when this one has ended; on the replica thread, which ends
     *     then. {@link #endEpoch} has to follow
     * @throws dev.quorate.core.storage.StoreException if what is in the store does not fit the configuration
     */
    static ReplicaRuntime start(
            ReplicaSetup setup,
            ReplicaCore core,
            LastingChannels channels,
            TransportLimits limits,
            ReplicaResources resources,
            Optional<Event.Recovered> memory,
            Consumer<Event.Recovered> onEpochEnd)
            throws IOException {
        ClusterConfig config = setup.cluster();
        Optional<Event.Recovered> first = memory.isPresent() ? memory : resources.recover(core);
        ReplicaRuntime replica = new ReplicaRuntime(setup, core, channels, limits, resources, first, onEpochEnd);
        try {
            replica.network.start(config);
        } catch (IOException | RuntimeException e) {
            replica.close();
            throw e;
        }
        LOG.info(
                "{} runs: {} with n = {} and f = {}, at {}:{}",
                core.id(),
                config.protocol().configName(),
                config.n(),
                config.f(),
                config.replica(core.id()).host(),
                config.replica(core.id()).port());
        return replica;
    }

    @Override
    public ReplicaId id() {
        return core.id();
    }

    @Override
    public ReplicaStatus status() {
        return network.describe(protocolStatus());
    }

    private ProtocolStatus protocolStatus() {
        if (!loop.isRunning()) {
            return loop.lastStatus();
        }
        CompletableFuture<ProtocolStatus> answer = new CompletableFuture<>();
        loop.post(new Work.Query(answer), true);
        try {
            return answer.get(STATUS_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException | ExecutionException e) {
            LOG.debug("{} is busy or has stopped", core.id(), e);
        }
        return loop.lastStatus();
    }

    /** What has been counted so far. */
    public ReplicaMetrics metrics() {
        return metrics(0);
    }

    /** @param leftOut how many calls of its listener were left out */
    ReplicaMetrics metrics(long leftOut) {
        Traffic traffic = network.traffic();
        return new ReplicaMetrics(
                rejections.counts(),
                traffic.framesReceived(),
                traffic.bytesReceived(),
                traffic.framesSent(),
                traffic.bytesSent(),
                traffic.framesDropped(),
                traffic.framesWithoutChannel(),
                traffic.connections(),
                notices.batchesCommitted(),
                notices.requestsExecuted(),
                notices.equivocations(),
                notices.checkpointStalls(),
                leftOut,
                core.validator().signaturesVerified());
    }

    @Override
    public boolean isRunning() {
        return loop.isRunning();
    }

    /** Called on the replica thread when it ends: no peer must mistake this replica for a live one. */
    private void stopped() {
        service.stop();
        results.end();
        network.close();
    }

    /**
     * Ends what the next epoch has no use for, and waits until nobody uses the service, the store and the USIG any
     * more. That may take long: the service may just be reading a large state.
     *
     * @param givesUp whether to stop waiting
     * @return false if it gave up
     */
    boolean endEpoch(BooleanSupplier givesUp) {
        endsEpoch = true;
        close();
        try {
            while (!isFree && !givesUp.getAsBoolean()) {
                LOG.info("{} goes on with the next epoch as soon as its service has done its work", core.id());
                isFree = loop.join(STOP_TIMEOUT_MILLIS)
                        && service.join(STOP_TIMEOUT_MILLIS)
                        && service.leaveStore(STOP_TIMEOUT_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return isFree;
    }

    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            awaitEnd();
            return;
        }
        boolean interrupted = false;
        boolean done = false;
        try {
            while (!done) {
                try {
                    end();
                    done = true;
                } catch (InterruptedException e) {
                    // Try again: anything left open now could never be closed.
                    interrupted = true;
                }
            }
        } finally {
            ended.complete(null);
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Stops everything, and waits a bounded time for it. Safe to call again. */
    private void end() throws InterruptedException {
        loop.stop();
        boolean clean = loop.join(STOP_TIMEOUT_MILLIS);
        boolean mayRelease = clean;
        clean &= service.join(STOP_TIMEOUT_MILLIS);
        mayRelease &= service.leaveStore(STOP_TIMEOUT_MILLIS);
        isFree = clean && mayRelease;
        if (mayRelease && !endsEpoch) {
            // Else a thread still uses them, and they stay locked for as long as this process runs.
            resources.close();
        }
        network.close();
        workers.close(STOP_TIMEOUT_MILLIS);
        clean &= endsEpoch || channels.close();
        if (!clean) {
            LOG.warn(
                    "{} has been closed, but one of its threads does not end: see whether its service hangs",
                    core.id());
        } else if (!endsEpoch) {
            LOG.info("{} has been closed", core.id());
        }
    }

    /** Waits for another thread that is closing the replica, which takes a bounded time. */
    private void awaitEnd() {
        try {
            ended.get(4 * STOP_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException | ExecutionException e) {
            LOG.debug("{} is still being closed", core.id(), e);
        }
    }
}
