package dev.quorate.transport.driver;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.runtime.Membership;
import dev.quorate.core.runtime.ReplicaLifecycle;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.storage.Durability;
import dev.quorate.transport.channel.TransportLimits;
import dev.quorate.transport.report.ReplicaReports;
import dev.quorate.transport.thread.TimerQueue;
import dev.quorate.transport.thread.Waiter;
import dev.quorate.transport.thread.WorkerPool;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the protocol of one epoch to the replica's threads and channels. It has queues and timers of its own, so nothing that
 * was meant for one epoch reaches the protocol of the next. Thread-safe.
 */
final class EpochRuntime {
    private static final Logger LOG = LoggerFactory.getLogger(EpochRuntime.class);
    private static final long STATUS_TIMEOUT_MILLIS = 1000;

    /** How long a replica that stops waits for a checkpoint without a quorum: the last votes may be in its queues. */
    private static final long WITHOUT_QUORUM_MILLIS = 200;

    private final ReplicaLifecycle lifecycle;
    private final ReplicaLifecycle.Current current;
    private final ReplicaLoop loop;
    private final ResultFlow results;
    private final ReplicaNetwork network;
    private final EffectApplier applier;

    /** Opens when the protocol is ready to stop, or has ended. */
    private final CountDownLatch mayStop = new CountDownLatch(1);

    /** For the replica thread. */
    private Optional<Effect.EndEpoch> end = Optional.empty();

    /**
     * @param failed stops the replica
     * @param dismissed stops a replica that its peers no longer accept
     */
    EpochRuntime(
            ReplicaLifecycle lifecycle,
            TransportLimits limits,
            ReplicaChannels channels,
            WorkerPool workers,
            ServiceThread service,
            UsigThread usig,
            ReplicaReports reports,
            HealthWatch health,
            BiConsumer<String, Throwable> failed,
            Consumer<RemovalWatch.Finding> dismissed) {
        this.lifecycle = lifecycle;
        current = lifecycle.current();
        TimerQueue timers = new TimerQueue();
        loop = new ReplicaLoop(new Rounds(current.core(), timers, reports.observer(), health), new Waiter());
        results = new ResultFlow(work -> loop.post(work, true));
        network = new ReplicaNetwork(
                current, lifecycle.durability(), limits, channels, loop, workers, reports, health, dismissed);
        reports.countSignatures(current.core().validator());
        service.dropWaiting();
        boolean storeMayBlock = lifecycle.durability().orElse(Durability.MEMORY) != Durability.MEMORY;
        applier = new EffectApplier(
                current.core().id(),
                lifecycle,
                storeMayBlock,
                network,
                timers,
                reports.observer(),
                new EffectApplier.Handler() {
                    @Override
                    public void forService(Effect.ForService work) {
                        service.carryOut(work, results);
                    }

                    @Override
                    public void certify(Effect.Certify wanted) {
                        usig.certify(wanted, this::happened);
                    }

                    @Override
                    public void report(Notice notice) {
                        reports.notices().accept(notice);
                        if (notice instanceof Notice.ReadyToStop) {
                            mayStop.countDown();
                        }
                    }

                    @Override
                    public void happened(Event event) {
                        loop.post(new Work.Happened(event), true);
                    }

                    @Override
                    public Event.UsigRenewed renew(Effect.RenewUsig renewal) throws IOException {
                        return lifecycle.renew(renewal);
                    }

                    @Override
                    public void ended(Effect.EndEpoch how) {
                        end = Optional.of(how);
                        network.endEpoch();
                        loop.stop();
                    }

                    @Override
                    public void failed(IOException cause) {
                        failed.accept("its store or its USIG has failed", cause);
                    }
                });
    }

    Membership membership() {
        return current.membership();
    }

    /**
     * Listens, and dials the other replicas. What arrives waits for {@link #run}.
     *
     * @throws IOException if the replica cannot listen at its address
     */
    void connect() throws IOException {
        ClusterConfig config = membership().config();
        ClusterConfig.ReplicaInfo self = config.replica(membership().self());
        network.start(config);
        LOG.info(
                "{} runs: {} with n = {} and f = {}, at {}:{}",
                self.id(),
                config.protocol().configName(),
                config.n(),
                config.f(),
                self.host(),
                self.port());
    }

    /**
     * Runs the protocol on the calling thread.
     *
     * @return how the epoch ended; empty if the replica was stopped before
     * @throws HaltException if the protocol finds its own state wrong
     */
    Optional<Effect.EndEpoch> run() {
        try {
            loop.run(lifecycle::takeFirstEvent, applier, network);
            return end;
        } finally {
            results.end();
            mayStop.countDown();
        }
    }

    /** Waits for a checkpoint, so that a restart has nothing to replay. Gives up if too few replicas are connected for one. */
    void prepareToStop(long timeoutMillis) throws InterruptedException {
        ClusterConfig config = membership().config();
        loop.post(new Work.Happened(new Event.Stopping()), true);
        for (long left = timeoutMillis; left > 0; left -= WITHOUT_QUORUM_MILLIS) {
            boolean hasQuorum =
                    network.connected().size() + 1 >= config.protocol().quorum(config.n());
            if (mayStop.await(WITHOUT_QUORUM_MILLIS, TimeUnit.MILLISECONDS) || !hasQuorum) {
                return;
            }
        }
    }

    /** Has {@link #run} return soon. */
    void stop() {
        loop.stop();
    }

    /** Closes the connections, unless they are kept for the next epoch. */
    void disconnect() {
        network.close();
    }

    /** Closes the connections that stand now. */
    void closeConnections() {
        network.closeConnections();
    }

    ReplicaStatus recentStatus() {
        return network.describe(loop.recentStatus());
    }

    ReplicaStatus status() {
        return network.describe(loop.status(STATUS_TIMEOUT_MILLIS));
    }
}
