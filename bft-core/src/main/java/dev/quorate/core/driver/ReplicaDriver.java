package dev.quorate.core.driver;

import dev.quorate.core.ConfigException;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.runtime.ReplicaLifecycle;
import dev.quorate.core.runtime.ReplicaObserver;
import dev.quorate.core.smr.Effect;
import dev.quorate.crypto.custody.ExternalSigner;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * Runs a replica on a {@link Host}, across all its epochs. The host calls {@link #connect} and {@link #begin}, and then
 * {@link #runRound} whenever there is {@linkplain #hasWork work} or a round is {@linkplain #nextDueNanos due}. It also
 * calls {@link #tick}.
 *
 * <p>The methods that connect, begin, schedule and run rounds must be called by one thread at a time, the <i>round
 * thread</i>, which need not always be the same thread. If any of the methods above throws, the host must {@link #end}
 * the driver.
 */
public final class ReplicaDriver {
    /** How often a host calls {@link #tick}. */
    public static final Duration TICK_PERIOD = Duration.ofSeconds(1);

    private static final int TICKS_PER_INSPECTION = 3;

    private final ReplicaLifecycle lifecycle;
    private final Host host;
    private final ReplicaObserver observer;
    private final ServiceSteps service;
    private final UsigSteps usig;
    private final HealthMonitor health;
    private final DiskMonitor disk;

    /** Null until the driver has connected. */
    private volatile Rounds rounds;

    private volatile boolean isStopping;
    private volatile boolean hasEnded;
    private long ticks;

    /**
     * When the current tick began; empty between ticks. Tracked because a blocked logger would prevent all later ticks.
     */
    private volatile OptionalLong tickBeganNanos = OptionalLong.empty();

    /** Creates a driver. The host must close the lifecycle once the driver has ended and its lanes are idle. */
    public ReplicaDriver(ReplicaLifecycle lifecycle, Host host, ReplicaObserver observer) {
        this(
                lifecycle,
                host,
                observer,
                new ServiceSteps(lifecycle.current().core().service(), lifecycle::keep, host));
    }

    /** Creates a driver with the given service steps, which a simulation can observe or a test can stub. */
    public ReplicaDriver(ReplicaLifecycle lifecycle, Host host, ReplicaObserver observer, ServiceSteps service) {
        this.lifecycle = lifecycle;
        this.host = host;
        this.observer = observer;
        this.service = service;
        lifecycle.current().core().service().useClock(host::nanoTime);
        this.usig = new UsigSteps(lifecycle, host);
        this.disk = new DiskMonitor(lifecycle, host, usig);
        this.health = new HealthMonitor(
                lifecycle.membership().config(), host, this::isRunning, service, usig, disk, this::overdueNanos);
    }

    // --- on the round thread

    /**
     * Asks the host to {@linkplain Host#enter enter} the replica's current epoch. Incoming messages are queued until
     * {@link #begin}.
     */
    public void connect() throws IOException {
        Optional<ExternalSigner> signer = lifecycle.current().core().sealer().externalSigner();
        signer.ifPresent(external -> external.retryWhile(this::isRunning));
        health.enter(lifecycle.membership().config(), signer);
        service.dropWaiting();
        Rounds next = new Rounds(this);
        next.connect();
        rounds = next;
        if (hasEnded) {
            next.drop(); // Another thread called end() meanwhile, and may have dropped only the previous epoch.
        }
    }

    /** Starts the protocol from the replica's recovered state. */
    public void begin() {
        rounds.begin();
    }

    /** Runs one round. Does nothing while the previous round is waiting for the store. */
    public void runRound() {
        handleWork();
        applyEffects();
    }

    /** Runs the first half of a round, which handles queued work and due timers. Blocks only to sign with an external key. */
    public void handleWork() {
        if (isRunning()) {
            rounds.handleWork();
        }
    }

    /** Returns whether {@link #applyEffects} may block. */
    public boolean effectsMayBlock() {
        return rounds.effectsMayBlock();
    }

    /** Returns whether {@link #applyEffects} may block for longer than a write and a sync of the log take. */
    public boolean effectsMayTakeLong() {
        return rounds.effectsMayTakeLong();
    }

    /**
     * Runs the second half of a round, which applies the effects. If they end the epoch, the driver connects and begins
     * again.
     */
    public void applyEffects() {
        rounds.applyEffects();
    }

    /** Returns the {@link Host#nanoTime} at which the next round is due if no work arrives. */
    public long nextDueNanos() {
        return rounds.nextDueNanos();
    }

    void nextEpoch(Effect.EndEpoch end) {
        if (!isRunning()) {
            return;
        }
        host.run(Job.ENTER_EPOCH, () -> {
            if (!lifecycle.nextEpoch(end)) {
                end();
                return host::removed;
            }
            connect();
            return this::begin;
        });
    }

    // --- for a timer

    /**
     * Does all periodic work that is not the protocol's. The host calls this after {@link #connect}, and then once in each {@link
     * #TICK_PERIOD}, on one thread at a time. It does not wait for the rounds, so it can report that they are blocked.
     *
     * <p>A tick tests an idle external signer, logs changes of health, and runs {@link #crossCheck} to find divergence before the next checkpoint. Every third tick inspects the
     * disk, so that even an idle replica notices a missing store or USIG directory. Once more than f peers have been missing for 70 status intervals,
     * a tick calls the network's optional {@code askPeers}, so that a replica that was removed while offline finds out and stops.
     */
    public void tick() {
        if (!isRunning()) {
            return;
        }
        tickBeganNanos = OptionalLong.of(host.nanoTime());
        health.probeSigner();
        health.logChange(lifecycle.name());
        crossCheck();
        if (ticks++ % TICKS_PER_INSPECTION == 0) {
            disk.inspect();
        }
        rounds.removal().tick(host.nanoTime()).ifPresent(this::dismiss);
        tickBeganNanos = OptionalLong.empty();
    }

    /** Returns how long the USIG has been overdue or the current tick has been running, whichever is longer. */
    private long overdueNanos() {
        OptionalLong began = tickBeganNanos;
        return Math.max(usig.overdueNanos(), began.isPresent() ? host.nanoTime() - began.getAsLong() : 0);
    }

    /**
     * Notifies the host before ending the driver, because the host's round thread may exit as soon as the driver ends.
     */
    private void dismiss(RemovalWatch.Finding finding) {
        if (finding == RemovalWatch.Finding.REMOVED) {
            host.log(RemovalWatch.class)
                    .info("{} was removed from the cluster while it was away, and stops", lifecycle.name());
            host.removed();
        } else {
            host.keyRefused(new ConfigException(
                    "the cluster has changed, and no longer knows its key. If it was removed, do not"
                            + " start it again. If it got a new key, start it with that and the current cluster.yaml"));
        }
        end();
    }

    // --- on any thread

    /** Returns whether a round would have work to do, apart from timers. */
    public boolean hasWork() {
        Rounds current = rounds;
        return current != null && current.hasWork();
    }

    /** Returns the replica's status. The future completes in the next round, or when the driver ends. */
    public CompletableFuture<ReplicaStatus> status() {
        return rounds.status();
    }

    /** Returns the last known status, which is recent unless the round thread is blocked. */
    public ReplicaStatus recentStatus() {
        return rounds.recentStatus();
    }

    /** Compares the service with those of the peers. Each {@link #tick} does this. */
    public void crossCheck() {
        rounds.crossCheck();
    }

    public HealthMonitor health() {
        return health;
    }

    public DiskMonitor disk() {
        return disk;
    }

    public ServiceSteps service() {
        return service;
    }

    public UsigSteps usig() {
        return usig;
    }

    public boolean isRunning() {
        return !isStopping && !hasEnded;
    }

    /** Prevents further rounds and epochs from starting. A round in progress may still apply its effects. */
    public void stop() {
        isStopping = true;
        host.wake();
    }

    /** Ends the driver. As after a crash, no further effects are applied. */
    public void end() {
        hasEnded = true;
        Optional.ofNullable(rounds).ifPresent(Rounds::drop);
        stop();
    }

    // --- for the driver's components

    boolean hasEnded() {
        return hasEnded;
    }

    ReplicaLifecycle lifecycle() {
        return lifecycle;
    }

    Host host() {
        return host;
    }

    ReplicaObserver observer() {
        return observer;
    }
}
