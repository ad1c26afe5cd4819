package dev.quorate.core.driver;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.NamedCall;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.Trouble;
import dev.quorate.core.health.HealthJudge;
import dev.quorate.core.health.HealthJudge.Verdict;
import dev.quorate.core.smr.ProtocolStatus;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * A replica's health, for as long as the replica lives. The rounds feed the judge. Any other thread reads the last verdict
 * without waiting, and so also notices when no new one comes.
 */
public final class HealthMonitor {
    private final Logger log;
    private final HealthJudge judge;
    private final LongSupplier clock;
    private final BooleanSupplier isRunning;
    private final ServiceSteps service;
    private final DiskMonitor disk;
    private final LongSupplier overdueNanos;

    /** Null while the replica recovers, which may take any time. */
    private volatile Verdict verdict;

    // Guarded by this.
    private ReplicaHealth logged = ReplicaHealth.STARTING;
    private boolean hasBeenReady;

    /** @param overdueNanos how long the USIG has been late with a UI, or the tick that logs has lasted */
    HealthMonitor(
            ClusterConfig first,
            LongSupplier clock,
            BooleanSupplier isRunning,
            ServiceSteps service,
            DiskMonitor disk,
            LongSupplier overdueNanos,
            Logger log) {
        this.log = log;
        this.judge = new HealthJudge(first, clock.getAsLong());
        this.clock = clock;
        this.isRunning = isRunning;
        this.service = service;
        this.disk = disk;
        this.overdueNanos = overdueNanos;
    }

    /** For the rounds. */
    HealthJudge judge() {
        return judge;
    }

    /** Makes a new verdict. For the rounds. */
    void update(ProtocolStatus status, boolean needsRepair, long now) {
        verdict = judge.judge(status, needsRepair, now);
    }

    ReplicaHealth health() {
        Verdict last = verdict;
        if (!isRunning.getAsBoolean()) {
            return ReplicaHealth.STOPPED;
        }
        if (last == null) {
            return ReplicaHealth.STARTING;
        }
        // Without its USIG a replica cannot vote, so that counts like a thread that is blocked.
        long blockedNanos = Math.max(clock.getAsLong() - last.at(), overdueNanos.getAsLong());
        return last.healthAt(last.at() + blockedNanos, Math.max(service.busyNanos(), disk.waitingNanos()));
    }

    /** The call in which the service has been for longer than the grace period, if there is one. */
    Optional<Trouble> hang() {
        Verdict last = verdict;
        return last != null && service.busyNanos() > last.grace()
                ? service.runningCall().map(call -> Trouble.in(Trouble.Kind.HANG, call))
                : Optional.empty();
    }

    /** By their ids in {@code config}. None if the rounds no longer hear them. */
    List<ReplicaId> workingPeers(ClusterConfig config) {
        Verdict last = verdict;
        return last == null || last.isStale(clock.getAsLong()) || !isRunning.getAsBoolean()
                ? List.of()
                : last.workingPeersIn(config);
    }

    /** See {@link dev.quorate.core.ReplicaStatus.Details#linkedPeers}. */
    int linkedPeers(ClusterConfig config, Network.Figures figures) {
        List<ReplicaId> peers = workingPeers(config).stream()
                .filter(peer -> figures.connectedReplicas().contains(peer)
                        && !figures.faulty().contains(peer))
                .toList();
        return peers.isEmpty() ? 0 : verdict.linksIn(config).largestGroup(peers);
    }

    /** Logs a change of health. Not from the rounds, which may be what is blocked. */
    public synchronized void logChange(ReplicaId self) {
        ReplicaHealth health = health();
        if (health == logged || health == ReplicaHealth.STOPPED) {
            return;
        }
        logged = health;
        if (health.isReady()) {
            hasBeenReady = true;
            log.info("{} is ready", self);
        } else if (health == ReplicaHealth.BLOCKED || health == ReplicaHealth.HUNG) {
            log.warn("{} is not ready ({}): {}", self, health.label(), blockage());
        } else if (hasBeenReady) {
            log.warn("{} is not ready ({}): {}", self, health.label(), health.description());
        } else {
            log.info("{} is not ready yet ({}): {}", self, health.label(), health.description());
        }
    }

    private String blockage() {
        long now = clock.getAsLong();
        Verdict last = verdict;
        long overdue = overdueNanos.getAsLong();
        if (last.isStale(last.at() + overdue)) {
            return "its USIG has not answered for " + TimeUnit.NANOSECONDS.toSeconds(overdue)
                    + " s. Check its device or its process, and restart the replica";
        }
        if (last.isStale(now)) {
            return "its thread has not responded for " + TimeUnit.NANOSECONDS.toSeconds(now - last.at())
                    + " s. Check this machine's disk";
        }
        if (service.busyNanos() <= last.grace()) {
            return "the thread that reads its map for peers and proofs has not responded for "
                    + TimeUnit.NANOSECONDS.toSeconds(disk.waitingNanos())
                    + " s. Check this machine's disk, and take a thread dump to see whether the service's mayProve waits";
        }
        Optional<NamedCall> call = service.runningCall();
        return "its service has been in one step for " + TimeUnit.NANOSECONDS.toSeconds(service.busyNanos()) + " s"
                + call.map(name -> ", and is now in " + name).orElse("")
                + ". Check this machine's disk, and take a thread dump to see what the service waits for"
                + (call.isPresent() ? ". " + Trouble.ADVICE : "");
    }
}
