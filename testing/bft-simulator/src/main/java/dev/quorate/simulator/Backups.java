package dev.quorate.simulator;

import dev.quorate.core.BackupListener;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.InvocationException;
import dev.quorate.core.SequenceNumber;
import dev.quorate.simulator.check.BackupsChecker;
import dev.quorate.simulator.fault.PlannedChange;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.node.client.SimClient;
import dev.quorate.simulator.observation.Exemption;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Situation;
import dev.quorate.simulator.observation.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The backups of a run. While the faults last they may fail. Afterwards several in a row have to succeed, and none may stall. */
final class Backups {
    private static final long MILLI = 1_000_000;

    private final World world;
    private final SimCluster cluster;
    private final BackupClient client;
    private final Stepper stepper;
    private final Randomness random;
    private final BackupsChecker checker = new BackupsChecker();

    Backups(World world, SimCluster cluster, BackupClient client, Stepper stepper) {
        this.world = world;
        this.cluster = cluster;
        this.client = client;
        this.stepper = stepper;
        this.random = world.seed().stream("swarm: times of backups");
        world.observe(checker::observe);
        world.check(observation -> BackupsChecker.judgeRight(observation, client.id()));
        cluster.activeClients().forEach(SimClient::askForBackups);
    }

    /** Takes one backup after the other. They share a session, because one that is cut off may rightly block all other sessions. */
    void runUnderFaults(long endNanos) {
        while (canGoOn() && world.now() < endNanos) {
            stepper.runUntil(Math.min(endNanos, world.now() + random.skewed(MILLI, 1_000 * MILLI)), () -> false);
            try {
                take(endNanos, BackupListener.NONE);
            } catch (InvocationException e) {
                world.note("backup fails under faults", client.peer(), "gives up a backup: " + e.getMessage());
            }
        }
    }

    /** Returns what went wrong, if anything. The first backup is of the old session, and so ends what that has left behind. */
    Optional<Violation> runInARow(long timeoutNanos) {
        Optional<String> failure = Optional.empty();
        for (int i = 0, count = random.between(2, 5); i < count && failure.isEmpty() && canGoOn(); i++) {
            if (random.chance(0.3)) {
                changeConfiguration(timeoutNanos);
            }
            if ((i > 0 && random.chance(0.7)) || !client.cluster().equals(cluster.config())) {
                client.restart(cluster.config());
            }
            if (random.chance(0.3)) {
                client.loseNextEnds();
            }
            failure = takeWithoutStall(world.now() + timeoutNanos);
        }
        client.close();
        return failure.map(why -> Invariant.LIVENESS.violated("after the faults have healed, a backup stalls: " + why));
    }

    /** Returns as soon as the operator hears of the new epoch. Some replicas have not begun it then. */
    private void changeConfiguration(long timeoutNanos) {
        Epoch before = cluster.config().epoch();
        cluster.change(new PlannedChange(world.now(), List.of(PlannedChange.Kind.LIMITS), random.below(1_000)));
        stepper.runUntil(
                world.now() + timeoutNanos,
                () -> cluster.isSettled() || !cluster.config().epoch().equals(before));
    }

    /** Returns why the backup has failed, or has started over although its epoch went on. */
    private Optional<String> takeWithoutStall(long deadlineNanos) {
        List<String> stalls = new ArrayList<>();
        BackupListener listener = new BackupListener() {
            private Epoch epoch = client.cluster().epoch();

            @Override
            public void onRetry(String reason) {
                if (epoch.equals(client.cluster().epoch())) {
                    stalls.add(reason);
                }
                epoch = client.cluster().epoch();
            }
        };
        try {
            take(deadlineNanos, listener);
        } catch (InvocationException e) {
            if (e.reason() == InvocationException.Reason.TIMEOUT && stalls.isEmpty()) {
                world.exempt(Exemption.BACKUP_TIMES_OUT);
                return takeWithoutStall(deadlineNanos);
            }
            stalls.add(e.getMessage());
        }
        return stalls.stream().filter(stall -> canGoOn()).findFirst();
    }

    private void take(long deadlineNanos, BackupListener listener) {
        SequenceNumber acknowledged = checker.acknowledged();
        byte[] file = client.take(stepper, deadlineNanos, listener);
        world.note(Situation.BACKUP_COMPLETED, client.peer(), "has taken a backup of " + file.length + " bytes");
        if (!client.attempted().epoch().equals(client.cluster().epoch())) {
            world.situations().reached(Situation.BACKUP_OUTLASTS_EPOCH);
            if (checker.judge(file, client.cluster(), acknowledged).isPresent()) {
                world.situations().reached(Situation.BACKUP_UNPROVABLE);
            }
        }
        world.judged(Invariant.TRUE_BACKUPS);
        checker.judge(file, client.attempted(), acknowledged).ifPresent(world::violated);
    }

    private boolean canGoOn() {
        return world.violation().isEmpty()
                && !client.isClosed()
                && cluster.config().clients().stream().anyMatch(ClusterConfig.ClientInfo::mayBackUp);
    }
}
