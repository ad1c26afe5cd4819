package dev.quorate.simulator.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.InvalidBackupException;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.SignedChange;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.Stable;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.network.LinkConditions;
import dev.quorate.simulator.node.Ending;
import dev.quorate.simulator.scenario.Flow;
import dev.quorate.simulator.scenario.Scenario;
import dev.quorate.simulator.scenario.Valve;
import dev.quorate.testing.FirstCasesInGate;
import dev.quorate.usig.UsigDurability;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Any two stores of PBFT's four, or of MinBFT's three, give back every acknowledged operation with its result. */
class SurvivorsTest {
    private static final int CLIENTS = 4;
    private static final Duration LATER = Duration.ofMinutes(1);

    @TempDir
    private Path directory;

    /** For each client, its operations by their numbers. */
    private final Map<Integer, Map<Long, String>> invoked = new TreeMap<>();

    private long addend;
    private int secondRounds;
    private int shortSingles;
    private int laterViews;
    private int laterEpochs;

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @Tag("long")
    void nothingAcknowledgedIsMissing(Protocol protocol) throws IOException {
        play(protocol, 0);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(Protocol.class)
    void norInManyRuns(Protocol protocol) throws IOException {
        int seeds = Integer.getInteger("quorate.restore.seeds", 20);
        for (int seed = 0; seed < seeds; seed++) {
            play(protocol, seed);
        }
        System.out.printf(
                "%s, %d runs: %d in later views, %d in later epochs, %d second rounds, %d single stores lacked something%n",
                protocol, seeds, laterViews, laterEpochs, secondRounds, shortSingles);
        assertThat(List.of(laterViews, laterEpochs, shortSingles)).allMatch(count -> count > 0);
    }

    /** Replica 0 has a batch of view 0 at position 1, where view 1 has committed another. */
    @ParameterizedTest
    @EnumSource(Protocol.class)
    @FirstCasesInGate
    void theHigherViewWins(Protocol protocol) throws IOException {
        Scenario scenario = cluster(protocol, 0);
        // In PBFT only the primary prepares. In MinBFT its PREPARE reaches nobody.
        scenario.lose(
                protocol == Protocol.PBFT
                        ? Flow.of(Prepare.class, vote -> vote.view().number() == 0)
                                .to(1, 2, 3)
                        : Flow.all().from(0).amongReplicas());
        scenario.client(0).send(scenario.client(0).sign(7L << 32, 1, "add x 1000"), 0);
        scenario.runFor(Duration.ofMillis(20));
        scenario.replica(0).crash(Ending.KILLED);
        invoke(scenario, 1);
        scenario.runUntil(scenario.client(1)::isIdle, LATER);

        Disaster disaster = new Disaster(scenario, directory);

        assertThat(disaster.restore(disaster.merge(List.of(0))).has("add x 1000", "1000"))
                .isTrue();
        assertThat(scenario.client(1).results()).containsValue("1");
        assertThat(missing(scenario, disaster.restore(disaster.merge(List.of(0, 2)))))
                .isEmpty();
    }

    /** Replica 2 knows that a checkpoint is stable but lacks its state. Replica 1 has the state, but no certificate. */
    @Test
    void oneSurvivorHasTheCertificateAndTheOtherTheState() throws IOException {
        Scenario scenario = cluster(Protocol.PBFT, 0);
        scenario.lose(Flow.of(Checkpoint.class).to(1));
        scenario.lose(Flow.of(Stable.class).to(1));
        scenario.lose(Flow.of(Prepare.class).to(1));
        scenario.replica(2).hangService();
        for (int i = 0; i < 5; i++) {
            invoke(scenario, 0);
            scenario.runUntil(scenario.client(0)::isIdle, LATER);
        }
        scenario.runUntil(() -> scenario.status(2).stable().value() == 4, LATER);

        Disaster disaster = new Disaster(scenario, directory);

        assertThat(missing(scenario, disaster.restore(disaster.merge(List.of(1, 2)))))
                .isEmpty();
        assertThat(disaster.secondRounds()).isOne();
    }

    /** The primary of MinBFT has then lost its backups' votes, too. */
    @ParameterizedTest
    @EnumSource(Protocol.class)
    @FirstCasesInGate
    void aLossOfPowerCostsTheLastResultsButNoWrite(Protocol protocol) throws IOException {
        Scenario scenario = cluster(protocol, 0);
        for (int i = 0; i < 2; i++) {
            invoke(scenario, 0);
            scenario.runUntil(scenario.client(0)::isIdle, LATER);
        }
        Disaster disaster = new Disaster(scenario, directory);

        for (List<Integer> survivors : List.of(List.of(0), List.of(1, 2))) {
            Disaster.Sums restored = disaster.restore(disaster.merge(survivors));
            assertThat(missing(scenario, restored)).isEmpty();
            assertThat(restored.unrecorded()).hasToString("2");
        }
    }

    private static Scenario cluster(Protocol protocol, long seed) {
        return (protocol == Protocol.PBFT ? Scenario.pbft(4) : Scenario.minbft(3))
                .seed(seed)
                .clients(CLIENTS)
                .usigs(UsigDurability.LOG)
                .limit(Limit.CHECKPOINT_INTERVAL, 4)
                .limit(Limit.WINDOW, 16)
                .start();
    }

    private void play(Protocol protocol, int seed) throws IOException {
        invoked.clear();
        Scenario scenario = cluster(protocol, seed);
        load(scenario, new Seed(seed).stream("disaster"));
        if (seed % 2 == 1) {
            rejoin(scenario, new Seed(seed).stream("rejoin"));
        }
        int n = scenario.members().config().n();
        Disaster disaster = new Disaster(scenario, directory.resolve("run-" + seed));
        for (int one = 0; one < n; one++) {
            for (int other = 0; other < one; other++) {
                assertThat(missing(scenario, disaster.restore(disaster.merge(List.of(one, other)))))
                        .as("seed %d, stores %d and %d", seed, one, other)
                        .isEmpty();
            }
            shortSingles += isEnough(scenario, disaster, one) ? 0 : 1;
        }
        secondRounds += disaster.secondRounds();
    }

    private boolean isEnough(Scenario scenario, Disaster disaster, int store) throws IOException {
        try {
            return missing(scenario, disaster.restore(disaster.merge(List.of(store))))
                    .isEmpty();
        } catch (InvalidBackupException e) {
            return false;
        }
    }

    /** Clients write over a lossy network while replicas crash or are cut off, and sometimes an epoch ends. */
    private void load(Scenario scenario, Randomness random) {
        int n = scenario.members().config().n();
        scenario.network(new LinkConditions(100_000, 4_000_000, 0.05, 10, 0.02, 0.01, 0.1));
        int rounds = random.between(2, 5);
        int changeRound = random.chance(0.4) ? rounds - 1 : -1;
        for (int round = 0; round < rounds; round++) {
            int victim = random.chance(0.6) ? scenario.status(0).primary().value() : random.below(n);
            boolean crashes = random.chance(0.5);
            Valve cut = scenario.lose(Flow.all().across(victim));
            if (crashes) {
                scenario.replica(victim).crash(Ending.POWER_LOST);
            }
            write(scenario, random.between(0, 12));
            cut.open();
            if (crashes) {
                scenario.restart(victim);
            }
            if (round == changeRound) {
                changeALimit(scenario);
            }
            write(scenario, random.between(1, 12));
        }
        laterViews += scenario.status(0).view().number() > 0 ? 1 : 0;
        laterEpochs += scenario.config(0).epoch().isFirst() ? 0 : 1;
    }

    /** A replica loses its disk, and has just rejoined when the disaster comes. */
    private void rejoin(Scenario scenario, Randomness random) {
        int victim = random.below(scenario.members().config().n());
        scenario.replica(victim).crash(Ending.POWER_LOST);
        scenario.replica(victim).restart(false);
        write(scenario, random.between(0, 6));
        scenario.runUntil(
                () -> scenario.config(victim).epoch().renewals() > 0
                        && scenario.status(victim).rejoining().isEmpty(),
                LATER);
        write(scenario, random.between(0, 3));
    }

    /** Keeps all clients busy until so many more operations are acknowledged. */
    private void write(Scenario scenario, int count) {
        for (int done = 0; done < count; done++) {
            IntStream.range(0, CLIENTS)
                    .filter(id -> scenario.client(id).isIdle())
                    .forEach(id -> invoke(scenario, id));
            scenario.runUntil(
                    () -> IntStream.range(0, CLIENTS)
                            .anyMatch(id -> scenario.client(id).isIdle()),
                    LATER);
        }
    }

    private void invoke(Scenario scenario, int client) {
        String operation = "add x " + ++addend;
        invoked.computeIfAbsent(client, id -> new TreeMap<>())
                .put(scenario.client(client).invoke(operation), operation);
    }

    private static void changeALimit(Scenario scenario) {
        ClusterConfig config = scenario.config(0);
        ClusterConfig next =
                ClusterChange.of(config).limit(Limit.PIPELINE_DEPTH, 3).next();
        List<Identity> signers =
                IntStream.range(0, config.n()).mapToObj(scenario::identity).toList();
        SignedChange change = SignedChange.of(config, next, signers);
        scenario.client(0).change(change);
    }

    private List<String> missing(Scenario scenario, Disaster.Sums restored) {
        List<String> missing = new ArrayList<>();
        invoked.forEach((client, operations) -> operations.forEach((number, operation) -> {
            String result = scenario.client(client).results().getOrDefault(number, "");
            if (result.matches("\\d+") && !restored.has(operation, result)) {
                missing.add(operation + " = " + result);
            }
        }));
        return missing;
    }
}
