package dev.quorate.simulator.check;

import static java.util.function.Predicate.not;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterHealth;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Places;
import dev.quorate.simulator.observation.Quorums;
import dev.quorate.simulator.observation.Violation;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Checks {@code true-health}: compares what a correct replica reports with what the simulation knows. Replicas are named by their
 * machines, which stay the same across epochs. Not thread-safe.
 *
 * <p>Except in mild runs, {@code true-health} probes each replica four times a second, as {@code /ready} and {@code /may-stop}
 * do, and compares the answers with the frames it really received or handled. Answers may lag by the grace period plus one second
 * on the slowest clock. During that second, they may also rely on a quorum of an epoch that has just ended.
 *
 * <ul>
 *   <li>Health, working peers and {@code /may-stop} never count a peer that has been silent or rejoining beyond the grace period.
 *       Sending only CROSS-CHECKs counts as silence.
 *   <li>A replica is not ready while it rejoins or its service hangs, and not {@code stalled} while it keeps executing.
 *   <li>In a settled cluster, idle or busy, a replica is ready if a quorum works, and may stop if the other working replicas form
 *       a quorum.
 *   <li>It may stop only if a quorum of the others can hear each other.
 *   <li>Nobody counts a replica whose clock goes wrong in an idle cluster.
 * </ul>
 *
 * <p>Most runs are shorter than the grace period, so some end with an outage that outlasts it. Up to {@code f+1} ready replicas
 * crash. The rest must then be ready exactly if they form a quorum, and each may stop exactly if the others do. In other outages,
 * links are cut until only one replica hears all others, and that replica must report that it may not stop.
 */
public final class HealthChecker {
    private static final long SECOND = 1_000_000_000;
    private static final int INTERVALS_OF_GRACE = 5;

    /** A verdict is a little older than the report that has it, and the simulation looks only now and then. */
    private static final long SLACK_NANOS = SECOND;

    /**
     * What a replica reports.
     *
     * @param machines of the replicas of {@code config}, by id
     */
    public record Report(ClusterConfig config, List<Peer> machines, ReplicaStatus status) {
        private Peer self() {
            return machine(status.replica());
        }

        private Peer machine(ReplicaId id) {
            return machines.get(id.value());
        }

        private long othersAmong(Predicate<Peer> which) {
            return machines.stream().filter(which).filter(not(self()::equals)).count();
        }

        private int quorum() {
            return Quorums.of(config).q();
        }

        private Violation violated(String what) {
            return Invariant.TRUE_HEALTH.violated(self() + " " + what + ". It reports " + status + ".");
        }
    }

    private record Link(Peer from, Peer to) {}

    private record Entry(ClusterConfig config, long atNanos) {}

    private final double slowestClock;

    /** When a replica last had a reason to believe that a peer votes. Looked up only, never iterated over. */
    private final Map<Link, Long> heardAt = new HashMap<>();

    /** The epochs that each replica has entered, the newest first. Looked up only. */
    private final Map<Peer, Deque<Entry>> entries = new HashMap<>();

    /** The longest of all epochs so far. */
    private long graceNanos = INTERVALS_OF_GRACE * SECOND;

    /** @param slowestClock how long a second of the slowest clock takes */
    public HealthChecker(double slowestClock) {
        this.slowestClock = slowestClock;
    }

    /** From now on, {@code to} may believe for a grace period that {@code from} votes. */
    public void heard(Peer from, Peer to, long nowNanos) {
        heardAt.put(new Link(from, to), nowNanos);
    }

    /** A replica begins an epoch. */
    public void entered(Peer replica, ClusterConfig config, long nowNanos) {
        entries.computeIfAbsent(replica, first -> new ArrayDeque<>()).push(new Entry(config, nowNanos));
    }

    /** A verdict outlasts its epoch by a moment, so it may rest on a quorum of the members of an epoch that has just ended. */
    private boolean hasHeardRecentQuorum(Peer self, Predicate<Peer> isHeard, long nowNanos) {
        for (Entry entry : entries.getOrDefault(self, new ArrayDeque<>())) {
            long heard = new Places(entry.config())
                    .all().stream().filter(isHeard.or(self::equals)).count();
            if (heard >= Quorums.of(entry.config()).q()) {
                return true;
            } else if (entry.atNanos() < nowNanos - slowestClock * SLACK_NANOS) {
                break;
            }
        }
        return false;
    }

    /** How long a report may be out of date, in virtual time. */
    public long toleranceNanos() {
        return (long) (slowestClock * (graceNanos + SLACK_NANOS));
    }

    /** A violation if the report rests on a peer that has been silent or rejoining for too long. */
    public Optional<Violation> tooGood(Report report, long nowNanos) {
        long interval =
                report.config().limits().period(Limit.IDLE_STATUS_INTERVAL).toNanos();
        graceNanos = Math.max(graceNanos, INTERVALS_OF_GRACE * interval);
        Predicate<Peer> isHeard = peer ->
                heardAt.getOrDefault(new Link(peer, report.self()), Long.MIN_VALUE) >= nowNanos - toleranceNanos();
        long heard = report.othersAmong(isHeard);
        String tooFew = ", but has heard only " + heard + " voting peers within the grace period";
        if (report.status().health().isReady()
                && heard + 1 < report.quorum()
                && !hasHeardRecentQuorum(report.self(), isHeard, nowNanos)) {
            return Optional.of(report.violated("is ready" + tooFew));
        } else if (ClusterHealth.mayStop(report.config(), report.status()) && heard < report.quorum()) {
            return Optional.of(report.violated("may stop" + tooFew));
        }
        return report.status().workingPeers().stream()
                .map(report::machine)
                .filter(not(isHeard))
                .findFirst()
                .map(peer -> report.violated(
                        "says that " + peer + " works, which has been silent or rejoining beyond the grace period"));
    }

    /** A violation if a replica is ready although something on its own machine keeps it from doing its part. */
    public static Optional<Violation> tooGoodFor(Report report, String obstacle) {
        return report.status().health().isReady()
                ? Optional.of(report.violated("is ready, but " + obstacle))
                : Optional.empty();
    }

    /** A violation if a replica may stop although no quorum of its peers has heard each other for longer than the grace period. */
    public static Optional<Violation> tooGoodForHub(Report report) {
        return ClusterHealth.mayStop(report.config(), report.status())
                ? Optional.of(report.violated("may stop, but no quorum of its peers hears each other"))
                : Optional.empty();
    }

    /** A violation if the report counts on a replica whose clock has been wrong for longer than the grace period. */
    public static Optional<Violation> tooGoodForClock(Report report, Peer wrong) {
        boolean counts = report.self().equals(wrong)
                ? report.status().health().isReady()
                : report.status().workingPeers().stream().map(report::machine).anyMatch(wrong::equals);
        return counts
                ? Optional.of(report.violated("counts on " + wrong + ", whose clock is wrong"))
                : Optional.empty();
    }

    /**
     * A violation if the report of a settled cluster is worse than the truth.
     *
     * @param working the replicas that run, vote and reach each other
     */
    public static Optional<Violation> tooBad(Report report, Collection<Peer> working) {
        long others = report.othersAmong(working::contains);
        String enough = ", though " + others + " of its peers work";
        if (others + 1 >= report.quorum() && !report.status().health().isReady()) {
            return Optional.of(report.violated("does not become ready" + enough));
        } else if (others >= report.quorum() && !ClusterHealth.mayStop(report.config(), report.status())) {
            return Optional.of(report.violated("may not stop" + enough));
        }
        return Optional.empty();
    }
}
