package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.crypto.Bytes;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import dev.quorate.testing.Patience;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A client sends the backups small requests that can never be ordered. Backups forward requests on the connection that carries their
 * votes, so they must not pass the flood on. {@code -Dkv.test.flood.rate=N} sets the requests in a second for each backup.
 */
@Isolated
@Tag("long")
class FloodedBackupsTest {
    private static final int RATE = Experiment.size("kv.test.flood.rate", 1000);
    private static final Duration PHASE = Duration.ofSeconds(4);
    private static final int REQUESTS = RATE * (int) PHASE.toSeconds();
    private static final ReplicaId PRIMARY = new ReplicaId(0);
    /** What else a backup may send in a status interval, such as STATUS and CROSS-CHECK. */
    private static final int OTHER_FRAMES = 4;

    /** A backup forwards one session's worth in a status interval. With small sessions, even a busy machine can flood it with more. */
    private static final Limits LIMITS = Patience.limitsWithoutViewChanges()
            .with(Limit.REQUESTS_PER_SESSION, Experiment.isLarge() ? Limit.REQUESTS_PER_SESSION.defaultValue() : 4);

    @ParameterizedTest
    @EnumSource
    void backupsForwardWithinTheirBudgetAndNoCallFails(Protocol protocol) throws Exception {
        LocalCluster.Plan plan =
                Experiment.plan(protocol, ReplicaProcess.QUICK_START, 2).with(LIMITS);
        try (LocalCluster cluster = Experiment.start(plan);
                Load load = Load.connect(cluster, 1, 4);
                FloodingClient flooder = new FloodingClient(cluster, 1)) {
            List<ReplicaId> backups = cluster.config().replicas().stream()
                    .map(ReplicaInfo::id)
                    .skip(1)
                    .toList();
            List<Bytes> frames = flooder.sign(REQUESTS);
            long start = System.nanoTime();
            long before = received(cluster, List.of(PRIMARY));
            long sent = flood(cluster, flooder, frames, backups);
            long forwarded = received(cluster, List.of(PRIMARY)) - before;
            long bound = backups.size() * budget(cluster.config().limits(), System.nanoTime() - start);
            Experiment.say(
                    "%s, no calls: the backups got %d frames, the primary %d, of %d allowed",
                    protocol, sent, forwarded, bound);

            load.put(RATE, 16, 100); // Warms the replicas up.
            double flooded = rateDuringFlood(cluster, load, flooder, backups);
            double healthy = load.rateFor(PHASE);
            double control = rateDuringFlood(
                    cluster,
                    load,
                    flooder,
                    backups.stream().map(backup -> PRIMARY).toList());
            Experiment.say(
                    "%s: of %.0f calls/s, %.0f %% remain with a flood of the backups, and %.0f %% with as many frames to the primary",
                    protocol, healthy, 100 * flooded / healthy, 100 * control / healthy);

            assertThat(Experiment.highestView(cluster, load.client(0).bft())).isZero();
            assertThat(Patience.inspect(load.client(0).bft(), 1).rejectedMessages())
                    .as("invalid frames, which no backup would forward")
                    .isZero();
            assertThat(forwarded).isLessThanOrEqualTo(bound);
        }
    }

    /** The frames that one backup may send in this time, which may begin and end within a status interval. */
    private static long budget(Limits limits, long nanos) {
        long intervals = 2 + nanos / limits.period(Limit.STATUS_INTERVAL).toNanos();
        return intervals * (limits.get(Limit.REQUESTS_PER_SESSION) + OTHER_FRAMES);
    }

    /** Throws if a call fails. */
    private static double rateDuringFlood(
            LocalCluster cluster, Load load, FloodingClient flooder, List<ReplicaId> targets) throws Exception {
        List<Bytes> frames = flooder.sign(REQUESTS);
        FutureTask<Long> flood = new FutureTask<>(() -> flood(cluster, flooder, frames, targets));
        new Thread(flood, "flood").start();
        double rate = load.rateWhile(() -> !flood.isDone());
        assertThat(flood.get()).isPositive();
        Experiment.say(
                "  flood of %s: no answer for %.0f ms at most", targets, Experiment.millis(load.longestGapNanos()));
        return rate;
    }

    /** Returns the number of frames sent, once the targets have read that many. */
    private static long flood(LocalCluster cluster, FloodingClient flooder, List<Bytes> frames, List<ReplicaId> targets)
            throws InterruptedException {
        long before = received(cluster, targets);
        long sent = flooder.send(frames, targets, RATE);
        Patience.eventually().until(() -> received(cluster, targets) - before >= sent);
        return sent;
    }

    private static long received(LocalCluster cluster, List<ReplicaId> replicas) {
        return replicas.stream()
                .distinct()
                .mapToLong(id -> Patience.eventually()
                        .until(cluster.replica(id)::traffic, Optional::isPresent)
                        .orElseThrow()
                        .received())
                .sum();
    }
}
