package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.operator.cli.ProtocolName;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Clients write while replicas are killed (SIGKILL) at random instants, more of them than a running cluster tolerates, and
 * started anew with what is in their stores. {@code -Dkv.test.killall=50} for figures.
 */
@Timeout(3600)
@Tag("long")
class KillAllTest {
    private static final String PROPERTY = "kv.test.killall";
    private static final int ROUNDS = Experiment.size(PROPERTY, 1);
    private static final int CLIENTS = Experiment.isLarge() ? 8 : 2;
    /** What is acknowledged between two kills at least. */
    private static final int WRITES_BETWEEN = Experiment.size("kv.test.killall.writes", 100);

    private static final int MAX_PAUSE_MILLIS = 300;

    private final Random random = new Random();
    private final List<Long> outages = new ArrayList<>();

    /** Other clients overwrite large values, so that the kills meet checkpoints that write and delete many nodes. */
    @ParameterizedTest
    @MethodSource("dev.quorate.sample.kv.cli.Experiment#pbftOrBoth")
    void allAreKilledWhileTheirMapsChange(Protocol protocol) throws Exception {
        FilledEntries entries = new FilledEntries(Experiment.size("kv.test.killall.mib", 4));
        AtomicBoolean goesOn = new AtomicBoolean(true);
        try (LocalCluster cluster = Experiment.start(plan(protocol));
                Writers writers = Writers.start(cluster, CLIENTS);
                Load load = Load.connect(cluster, 2, 4)) {
            entries.put(load.client(0));
            FutureTask<Boolean> overwrites = new FutureTask<>(() -> {
                load.putWhile(goesOn::get, 4 << 10, 1000);
                return true;
            });
            new Thread(overwrites).start();
            try {
                rounds(protocol, "all killed while their maps change", cluster, writers, this::killAll);
            } finally {
                goesOn.set(false);
            }
            overwrites.get();
            entries.check(load.client(0));
            for (ReplicaId id : ids(cluster)) {
                Experiment.awaitCaughtUp(cluster, load.client(0).bft(), id);
                assertThat(Experiment.wrongStates(cluster, id)).isEmpty();
            }
        }
    }

    private void killAll(LocalCluster cluster, Writers writers) throws IOException, InterruptedException {
        kill(cluster, ids(cluster));
        startAndAwaitService(cluster, writers, ids(cluster));
    }

    @ParameterizedTest
    @MethodSource("dev.quorate.sample.kv.cli.Experiment#minbftOrBoth")
    void c6AllAreKilledAtOnceAndOneLosesItsDisk(Protocol protocol) throws Exception {
        run(protocol, "all killed, one disk lost", (cluster, writers) -> {
            List<ReplicaId> all = ids(cluster);
            ReplicaId victim = all.get(random.nextInt(all.size()));
            kill(cluster, all);
            LocalCluster.delete(cluster.folder().files().storeDirectory(victim.value()));
            startAndAwaitService(cluster, writers, all);
            Experiment.awaitCaughtUp(cluster, writers.client(0).bft(), victim);
        });
    }

    /** The second one is killed while the others leave the view of the first, or have just left it: a matter of chance. */
    @ParameterizedTest
    @MethodSource("dev.quorate.sample.kv.cli.Experiment#pbftOrBoth")
    void c5ReplicasAreKilledInTheMiddleOfAViewChange(Protocol protocol) throws Exception {
        run(protocol, "two killed, the second one during a view change", (cluster, writers) -> {
            List<ReplicaId> left = new ArrayList<>(ids(cluster));
            ReplicaId primary =
                    Experiment.awaitPrimary(cluster, writers.client(0).bft());
            left.remove(primary);
            ReplicaId second = left.get(random.nextInt(left.size()));
            cluster.replica(primary).kill();
            Thread.sleep(random.nextInt(MAX_PAUSE_MILLIS));
            cluster.replica(second).kill();
            kill(cluster, List.of(primary, second));
            startAndAwaitService(cluster, writers, List.of(primary, second));
        });
    }

    private interface Round {
        void run(LocalCluster cluster, Writers writers) throws Exception;
    }

    private static LocalCluster.Plan plan(Protocol protocol) {
        // None of them lives long enough for the optimising compiler.
        return LocalCluster.Plan.of(
                protocol, ProtocolName.smallestCluster(protocol), CLIENTS, ReplicaProcess.QUICK_START);
    }

    private void run(Protocol protocol, String what, Round round) throws Exception {
        try (LocalCluster cluster = Experiment.start(plan(protocol));
                Writers writers = Writers.start(cluster, CLIENTS)) {
            rounds(protocol, what, cluster, writers, round);
        }
    }

    private void rounds(Protocol protocol, String what, LocalCluster cluster, Writers writers, Round round)
            throws Exception {
        for (int i = 0; i < ROUNDS; i++) {
            writers.awaitMore(WRITES_BETWEEN);
            Thread.sleep(random.nextInt(MAX_PAUSE_MILLIS));
            round.run(cluster, writers);
        }
        writers.awaitMore(WRITES_BETWEEN);
        writers.stopAndCheck();
        outages.sort(null);
        Experiment.say(
                "%s, %s: %d rounds, %d clients, %d writes acknowledged, none lost, none executed twice;"
                        + " an answer again after %.1f s, at most %.1f s",
                protocol.configName(),
                what,
                ROUNDS,
                CLIENTS,
                writers.acknowledged(),
                Experiment.median(outages) / 1e9,
                Experiment.millis(outages.get(outages.size() - 1)) / 1000);
    }

    private static List<ReplicaId> ids(LocalCluster cluster) {
        return cluster.config().replicas().stream().map(ReplicaInfo::id).toList();
    }

    private static void kill(LocalCluster cluster, List<ReplicaId> victims) throws InterruptedException {
        for (ReplicaId victim : victims) {
            cluster.replica(victim).kill();
        }
        for (ReplicaId victim : victims) {
            cluster.replica(victim).awaitEnd();
        }
    }

    /** Starts replicas, and notes how long it takes from then until some write is acknowledged. */
    private void startAndAwaitService(LocalCluster cluster, Writers writers, List<ReplicaId> victims)
            throws IOException, InterruptedException {
        long start = System.nanoTime();
        for (ReplicaId victim : victims) {
            cluster.start(victim);
        }
        // A write may be listed only now although it was acknowledged before the start.
        OptionalLong first;
        do {
            writers.awaitMore(1);
            first = writers.writes().stream()
                    .mapToLong(write -> write.endNanos() - start)
                    .filter(nanos -> nanos > 0)
                    .min();
        } while (first.isEmpty());
        for (ReplicaId id : ids(cluster)) {
            cluster.replica(id).requireAlive();
        }
        outages.add(first.getAsLong());
    }
}
