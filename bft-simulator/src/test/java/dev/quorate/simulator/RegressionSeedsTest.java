package dev.quorate.simulator;

import static dev.quorate.core.Protocol.MINBFT;
import static dev.quorate.core.Protocol.PBFT;
import static java.util.Comparator.comparingLong;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.check.Exemption;
import dev.quorate.simulator.check.Observation;
import dev.quorate.simulator.check.Observation.Began;
import dev.quorate.simulator.check.Observation.ClientHandled;
import dev.quorate.simulator.check.Observation.Completed;
import dev.quorate.simulator.check.Observation.StatusSampled;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.simulator.node.Places;
import dev.quorate.simulator.node.SimReplica;
import dev.quorate.simulator.node.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Situations that once broke the simulator itself. Each test checks that its seed holds, and still reaches the situation. */
final class RegressionSeedsTest {
    private final List<Observation> observations = new ArrayList<>();
    private SimulationResult result;

    private static Simulation mild(Protocol protocol) {
        return Simulation.ofRegisters().mild().protocol(protocol);
    }

    private void run(Simulation simulation, long seed) {
        result = simulation
                .watchedBy(world -> world.observe(this::keep))
                .run(seed)
                .requireHolds();
    }

    /** The other kinds would hold on to every message of a run. */
    private void keep(Observation one) {
        if (one instanceof Began
                || one instanceof StatusSampled
                || one instanceof Completed
                || one instanceof ClientHandled) {
            observations.add(one);
        }
    }

    private <O extends Observation> Stream<O> all(Class<O> kind) {
        return observations.stream().filter(kind::isInstance).map(kind::cast);
    }

    private long lastResultNanos() {
        return all(Completed.class).mapToLong(Completed::atNanos).max().orElseThrow();
    }

    private void requireSituation(boolean isReached) {
        assertThat(isReached)
                .withFailMessage(
                        "This seed has lost its situation. Replace it by a seed that reaches it: %s", result.replay())
                .isTrue();
    }

    private void requireSituation(String counted) {
        requireSituation(result.coverage().of(counted) > 0);
    }

    /** Only one replica has the epoch's first state at the end. A run that ended before that reported lost requests. */
    @Test
    void aRunMayEndJustAfterAnEpochHasBegun() {
        run(
                mild(MINBFT)
                        .reduced(Reduction.NONE
                                .withFaults(Set.of(0, 1, 2, 3, 4, 5, 6, 7))
                                .withOperations(2)),
                15598);

        Map<ReplicaId, Boolean> hasState = new TreeMap<>();
        all(StatusSampled.class)
                .forEach(last -> hasState.put(
                        last.replica(),
                        !last.status().stable().isAfter(last.status().executed())));
        requireSituation(hasState.values().stream().filter(has -> has).count() == 1);
    }

    /** All replicas crash as the last client gets its result. They are level at once, but have yet to execute that request again. */
    @Test
    void aRunMayEndJustAfterAllHaveRestarted() {
        Simulation simulation = Simulation.ofRegisters()
                .reduced(Reduction.NONE.withFaults(Set.of()).withOperations(3));
        run(simulation, 1909);
        long lastResult = lastResultNanos();
        observations.clear();

        result = simulation
                .watchedBy(world -> world.observe(one -> {
                    keep(one);
                    if (one instanceof Completed done && done.atNanos() == lastResult) {
                        restartAll(world, done.client());
                    }
                }))
                .run(1909)
                .requireHolds();

        requireSituation(lastResultNanos() == lastResult
                && all(Began.class)
                                .filter(began -> began.atNanos() >= lastResult)
                                .count()
                        == 4);
    }

    private static void restartAll(World world, ClientId seenBy) {
        for (Peer machine : new Places(world.members().config()).all()) {
            SimReplica replica = (SimReplica)
                    world.network().reach(new Peer.OfClient(seenBy), machine).orElseThrow();
            replica.crash();
            replica.restart(true);
        }
    }

    /** The liar stays a member, but the number of its machine is no id any more. Mild runs have no such liars. */
    @Test
    @Tag("long")
    void aLiarThatImprovisesSurvivesTheRemovalOfOthers() {
        run(Simulation.ofRegisters().protocol(MINBFT).manyChanges(), 720);

        requireSituation(result.plan().faulty().stream()
                .filter(liar -> liar.kinds().contains(ByzantineKind.IMPROVISES))
                .anyMatch(liar -> all(Began.class)
                        .map(Began::config)
                        .anyMatch(config -> !config.hasReplica(liar.id().value())
                                && new Places(config).all().contains(new Peer.OfReplica(liar.id())))));
    }

    /** With slow disks and a large state, the last change comes after the 20 seconds that replicas have to catch up. */
    @Test
    @Tag("long")
    void aReplicaThatJoinsLateHasItsTimeToCatchUp() {
        run(mild(MINBFT).manyChanges().reduced(Reduction.NONE.withOperations(1).withClients(1)), 397801);

        Began lastChange = all(Began.class)
                .max(comparingLong(began -> began.config().epoch().number()))
                .orElseThrow();
        requireSituation(lastChange.atNanos() - lastResultNanos() > TimeUnit.SECONDS.toNanos(20));
    }

    /** A replica begins to use its counter when the others are back in PBFT. Then the cluster changes to MinBFT again. */
    @Test
    @Tag("long")
    void anOperatorNamesNoCounterThatAReplicaHasYetToUse() {
        run(mild(PBFT).manyChanges(), 3582);

        Map<ReplicaId, Protocol> protocols = new TreeMap<>();
        ClusterConfig newest = all(Began.class).findFirst().orElseThrow().config();
        boolean overslept = false;
        boolean changedAgain = false;
        for (Began began : all(Began.class).toList()) {
            Protocol protocol = began.config().protocol();
            newest = began.config().epoch().number() > newest.epoch().number() ? began.config() : newest;
            overslept |=
                    protocols.put(began.replica(), protocol) == PBFT && protocol == MINBFT && newest.protocol() == PBFT;
            changedAgain |= overslept && newest.protocol() == MINBFT;
        }
        requireSituation(changedAgain);
    }

    /** The replicas have changed to MinBFT, so their counters are in use. The operator must not just wait for these. */
    @Test
    void anOperatorThatMissesEveryHandoverAsksAgain() {
        run(mild(PBFT).manyChanges(), 3369);

        RunPlan plan = result.plan();
        ClientId operator = new ClientId(plan.clients().size() + plan.byzantineClients());
        requireSituation(all(ClientHandled.class)
                .filter(step -> step.client().equals(operator) && step.event() instanceof ClientEvent.Invoke)
                .filter(step -> step.config().protocol() == PBFT)
                .anyMatch(step -> all(Began.class)
                        .anyMatch(began -> began.config().protocol() == MINBFT
                                && began.config().epoch().number()
                                        > step.config().epoch().number()
                                && began.atNanos() < step.atNanos())));
    }

    @Test
    @Tag("long")
    void nobodyWaitsForAClientThatSleptUntilAllReplicasWereReplaced() {
        run(mild(MINBFT).manyChanges(), 10793);

        requireSituation("client needs the current configuration");
    }

    /** Two of five have wrong clocks, and another one is removed. The two vote for a time that is years away. */
    @Test
    @Tag("long")
    void aSmallerClusterToleratesFewerWrongClocks() {
        run(mild(MINBFT).manyChanges(), 10979);

        requireSituation(result.coverage().judgements().runsWith(Exemption.TOO_MANY_WRONG_CLOCKS) > 0);
    }

    /** The next configuration has other replicas, so it cannot prove the backup. */
    @Test
    @Tag("long")
    void anEpochMayEndWhileAFinishedBackupWaitsForItsConfirmations() {
        run(
                Simulation.ofRegisters()
                        .protocol(MINBFT)
                        .manyChanges()
                        .withoutTimers()
                        .reduced(Reduction.NONE.withOperations(2)),
                237);

        requireSituation("backup outlasts its epoch");
        requireSituation("next configuration cannot prove a backup");
    }

    /** The primary's own proposal made a checkpoint stable, after the step that discards what lies below. */
    @Test
    @Tag("long")
    void aPrimaryDiscardsWhatItsOwnStartsLeaveBehind() {
        run(Simulation.ofRegisters().protocol(MINBFT).manyChanges(), 810);

        requireSituation("primary orders a STARTS");
    }

    /** It answered each STATUS of the others with its ACCEPT of the view that they were in. */
    @Test
    @Tag("long")
    void aReplicaThatHasLeftAloneKeepsNoIdleClusterTalking() {
        run(Simulation.ofRegisters().protocol(MINBFT), 1567);

        requireSituation("replica leaves for three views without entering one");
        requireSituation("idle cluster");
    }

    /** The primary is down, and no client notices. The backups asked it for ever to order their starts. */
    @Test
    @Tag("long")
    void overdueStartsKeepNoIdleClusterTalking() {
        run(Simulation.ofRegisters().protocol(MINBFT).manyChanges(), 50);

        requireSituation("backup sends a STARTS because CHECKPOINTs are overdue");
        requireSituation("idle cluster");
    }

    /** Both other replicas are replaced while it is cut off. */
    @Test
    @Tag("long")
    void aReplicaThatKnowsNoMemberAnyMoreCatchesUpWithTheCurrentConfiguration() {
        run(mild(MINBFT), 93913);

        requireSituation("replica needs the current configuration");
    }
}
