package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.SequenceNumber;
import dev.quorate.junit.Ports;
import dev.quorate.operator.cli.StatusProbe;
import dev.quorate.sample.kv.cli.Writers.Write;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Clients write while everything about their cluster changes: three replicas join, the three oldest are removed, all replicas and
 * clients get other keys, and the protocol goes from PBFT to MinBFT and back. {@code -Dkv.test.changes=N} does that N times, and
 * {@code -Dkv.test.changes.kills=true} kills a replica at a random moment of each change.
 */
@Timeout(7200)
@Tag("long")
class ChangesUnderLoadTest {
    private static final String PROPERTY = "kv.test.changes";
    private static final int ROUNDS = Experiment.size(PROPERTY, 1);
    private static final boolean KILLS = Boolean.getBoolean("kv.test.changes.kills");
    private static final int CLIENTS = Experiment.isLarge() ? 16 : 4;
    private static final int WRITES_BETWEEN = Experiment.isLarge() ? 1000 : 20;
    private static final int MOST_MILLIS_BEFORE_A_KILL = 2000;

    private final Random random = new Random();
    /** The numbers of the replicas, from the oldest to the youngest. */
    private final List<Integer> members =
            new ArrayList<>(IntStream.range(0, 4).boxed().toList());

    private LocalCluster cluster;
    private Writers writers;
    private int joined = 4;
    private int kills;
    private long longest;

    @Test
    void r1NothingFailsAndNothingIsLost() throws Exception {
        LocalCluster.Plan plan = LocalCluster.Plan.of(Protocol.PBFT, 4, CLIENTS + 1, Experiment.javaOptions());
        try (LocalCluster made = Experiment.start(plan);
                Writers started = Writers.start(made, CLIENTS)) {
            cluster = made;
            writers = started;
            writers.awaitMore(20 * WRITES_BETWEEN); // Until Java has compiled what they need.
            for (int round = 0; round < ROUNDS; round++) {
                for (int i = 0; i < 3; i++) {
                    change("members", "add", Ports.address());
                    members.add(joined);
                    cluster.start(new ReplicaId(joined++));
                    awaitAll();
                }
                for (int i = 0; i < 3; i++) {
                    change("members", "remove", String.valueOf(members.remove(0)));
                }
                change("keys", "rotate", "all");
                change("protocol", "minbft");
                change("protocol", "pbft");
            }
            writers.stopAndCheck();
            Experiment.say(
                    "%d rounds, %d kills, %d writes acknowledged, none lost, none executed twice; the longest took %.0f ms",
                    ROUNDS, kills, writers.acknowledged(), Experiment.millis(longest));
        }
    }

    /** Carries out a change, while a replica is killed and started again if that is asked for. */
    private void change(String... words) throws Exception {
        int before = writers.acknowledged();
        int victim = members.get(random.nextInt(members.size()));
        CompletableFuture<Void> kill = KILLS
                ? CompletableFuture.runAsync(() -> killAndStart(victim))
                : CompletableFuture.completedFuture(null);
        long start = System.nanoTime();
        Cli.Ended ended = Cli.change(cluster, CLIENTS, words);
        double seconds = (System.nanoTime() - start) / 1e9;
        assertThat(ended.exitCode()).as("%s: %s", List.of(words), ended).isZero();
        kill.join();
        if (!words[1].equals("add")) {
            awaitAll();
        }
        writers.awaitMore(WRITES_BETWEEN);
        List<Write> writes = writers.writes();
        long slowest = writes.subList(before, writes.size()).stream()
                .mapToLong(each -> each.endNanos() - each.beginNanos())
                .max()
                .orElseThrow();
        longest = Math.max(longest, slowest);
        Experiment.say(
                "%s%s: in force after %.1f s, slowest write %.0f ms",
                String.join(" ", words),
                KILLS ? ", replica " + victim + " killed" : "",
                seconds,
                Experiment.millis(slowest));
    }

    private void killAndStart(int victim) {
        try {
            ReplicaId replica = new ReplicaId(victim);
            Thread.sleep(random.nextInt(MOST_MILLIS_BEFORE_A_KILL));
            cluster.replica(replica).kill();
            cluster.replica(replica).awaitEnd();
            cluster.start(replica);
            kills++;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits until all members take part, and have what is stable. */
    private void awaitAll() throws InterruptedException {
        long deadline = System.nanoTime() + Patience.LIMIT.toNanos();
        while (true) {
            Collection<ReplicaStatus> answers = StatusProbe.ask(
                            writers.client(0).bft(), Duration.ofMillis(500))
                    .values();
            SequenceNumber stable = answers.stream()
                    .map(ReplicaStatus::stable)
                    .max(Comparator.naturalOrder())
                    .orElse(SequenceNumber.ZERO);
            if (answers.size() == members.size()
                    && answers.stream()
                            .allMatch(each -> each.rejoining().isEmpty()
                                    && each.connectedReplicas().size() == members.size() - 1
                                    && each.executed().compareTo(stable) >= 0)) {
                return;
            }
            assertThat(deadline - System.nanoTime())
                    .as("not all of %s take part: %s", members, answers)
                    .isPositive();
            Thread.sleep(20);
        }
    }
}
