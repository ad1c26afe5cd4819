package dev.quorate.simulator;

import static dev.quorate.core.Protocol.MINBFT;
import static dev.quorate.core.Protocol.PBFT;
import static dev.quorate.simulator.Seeds.only;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.StatePart;
import dev.quorate.core.wire.Envelope;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.fault.Fault;
import dev.quorate.simulator.fault.FaultyReplica;
import dev.quorate.simulator.fault.Feature;
import dev.quorate.simulator.fault.PlannedChange;
import dev.quorate.simulator.fault.Trigger;
import dev.quorate.simulator.journal.SimEvent;
import dev.quorate.simulator.network.LinkConditions;
import dev.quorate.simulator.node.SimReplica;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.node.client.ClientPlan;
import dev.quorate.simulator.observation.Exemption;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Observation.Began;
import dev.quorate.simulator.observation.Observation.ClientHandled;
import dev.quorate.simulator.observation.Observation.Completed;
import dev.quorate.simulator.observation.Observation.StatusSampled;
import dev.quorate.simulator.observation.Places;
import dev.quorate.simulator.observation.Situation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rare situations in which a run must hold. Each test scripts what leads to its situation, and checks that a run reaches it. */
final class RegressionRunsTest {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;

    private final List<Observation> observations = new ArrayList<>();

    /** Has {@link #observations} show the latest run. */
    private Seeds watched(Simulation simulation) {
        return Seeds.of(simulation.mild().watchedBy(world -> {
            observations.clear();
            world.observe(this::keep);
        }));
    }

    private static PlannedChange change(long atNanos, PlannedChange.Kind kind, int value) {
        return new PlannedChange(atNanos, List.of(kind), value);
    }

    private static List<Peer> client(int id) {
        return List.of(new Peer.OfClient(new ClientId(id)));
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

    /** Only one replica has the epoch's first state at the end. A run that ended before that reported lost requests. */
    @Test
    void aRunMayEndJustAfterAnEpochHasBegun() {
        watched(only(MINBFT).reduced(Reduction.NONE.withClients(1).withOperations(2)))
                .edited(draft -> draft.faulty =
                        List.of(new FaultyReplica(new ReplicaId(2), FaultyReplica.Nature.VOLATILE, List.of())))
                .edited(draft -> draft.faults =
                        List.of(new Fault(0, Fault.Kind.CRASH, draft.faultPhaseNanos - 1, 1, Seeds.replicas(2), 0)))
                .where(plan -> plan.maxStartNanos() == 0 && plan.timing().maxSnapshotNanos() > 5 * MILLI)
                .maxRuns(100)
                .first(run -> onlyOneHasItsState());
    }

    private boolean onlyOneHasItsState() {

        Map<ReplicaId, Boolean> hasState = new TreeMap<>();
        all(StatusSampled.class)
                .forEach(last -> hasState.put(
                        last.replica(),
                        !last.status().stable().isAfter(last.status().executed())));
        return hasState.values().stream().filter(has -> has).count() == 1;
    }

    /** All replicas crash as the last client gets its result. They are level at once, but have yet to execute that request again. */
    @Test
    @Tag("long")
    void aRunMayEndJustAfterAllHaveRestarted() {
        Simulation simulation = only(PBFT).reduced(Reduction.NONE.withClients(1).withOperations(3));
        long seed = watched(simulation)
                .where(plan -> plan.limits().get(Limit.CHECKPOINT_INTERVAL) == 32)
                .first(run -> run.coverage().of("idle cluster") == 0)
                .seed()
                .value();
        long lastResult = lastResultNanos();
        observations.clear();

        simulation
                .watchedBy(world -> world.observe(one -> {
                    keep(one);
                    if (one instanceof Completed done && done.atNanos() == lastResult) {
                        restartAll(world, done.client());
                    }
                }))
                .run(seed)
                .requireHolds();

        assertThat(lastResultNanos()).isEqualTo(lastResult);
        assertThat(all(Began.class).filter(began -> began.atNanos() >= lastResult))
                .hasSize(4);
    }

    private static void restartAll(World world, ClientId seenBy) {
        for (Peer machine : new Places(world.members().config()).all()) {
            SimReplica replica = (SimReplica)
                    world.network().reach(new Peer.OfClient(seenBy), machine).orElseThrow();
            replica.crash();
            replica.restart(true);
        }
    }

    /** The liar stays a member, but the number of its machine is no id any more. */
    @Test
    @Tag("long")
    void aLiarThatImprovisesSurvivesTheRemovalOfOthers() {
        watched(only(MINBFT).replicas(4))
                .timely(5 * SECOND)
                .withLiar(3, ByzantineKind.IMPROVISES)
                .withChanges(change(0, PlannedChange.Kind.REMOVE, 0))
                .first(run -> all(Began.class).anyMatch(began -> !began.config().hasReplica(3)));
    }

    /** A replica joins less than a round trip before the end of the 20 seconds that replicas have to catch up. */
    @Test
    @Tag("long")
    void aReplicaThatJoinsLateHasItsTimeToCatchUp() {
        AtomicLong asked = new AtomicLong(20 * SECOND);
        watched(only(MINBFT))
                .timely(0)
                .edited(draft -> {
                    draft.limits = Limits.defaults();
                    draft.clients = List.of(ClientPlan.of(0).withPipeline(12));
                    draft.healed = new LinkConditions(100 * MILLI, 0, 0, 1, 0, 0, 0);
                    draft.changes = List.of(change(asked.addAndGet(-50 * MILLI), PlannedChange.Kind.ADD, 0));
                })
                .maxRuns(100)
                .first(run -> all(Began.class)
                        .filter(began -> began.replica().value() == 3)
                        .map(began -> lastResultNanos() + 20 * SECOND - began.atNanos())
                        .anyMatch(left -> left > 0 && left < 200 * MILLI));
    }

    /** A replica begins to use its counter when the others are back in PBFT. Then the cluster changes to MinBFT again. */
    @Test
    @Tag("long")
    void anOperatorNamesNoCounterThatAReplicaHasYetToUse() {
        watched(only(PBFT))
                .timely(4 * SECOND)
                .withFaults(new Fault(0, Fault.Kind.HOLD, MILLI, 3 * SECOND, Seeds.replicas(3), 0))
                .withChanges(
                        change(10 * MILLI, PlannedChange.Kind.PROTOCOL, 0),
                        change(SECOND, PlannedChange.Kind.PROTOCOL, 0),
                        change(2 * SECOND, PlannedChange.Kind.PROTOCOL, 0))
                .first(run -> changesAgainAfterAReplicaHasOverslept());
    }

    private boolean changesAgainAfterAReplicaHasOverslept() {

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
        return changedAgain;
    }

    /** The replicas have changed to MinBFT, so their counters are in use. The operator must not just wait for these. */
    @Test
    @Tag("long")
    void anOperatorThatMissesEveryHandoverAsksAgain() {
        ClientId operator = new ClientId(1);
        watched(only(PBFT))
                .where(plan -> plan.clients().size() == 1)
                .timely(2 * SECOND)
                .withFaults(new Fault(
                        0,
                        Fault.Kind.DEAFEN,
                        0,
                        2 * SECOND,
                        client(operator.value()),
                        0,
                        Optional.of(new Trigger(Trigger.Moment.SENDS_HANDOVER, 1, 0, false))))
                .withChanges(change(10 * MILLI, PlannedChange.Kind.PROTOCOL, 0))
                .first(run -> {
                    assertThat(run.coverage().of("configuration changes: PROTOCOL"))
                            .as("changes that the operator has seen in force")
                            .isOne();
                    return asksAfterTheChange(operator);
                });
    }

    private boolean asksAfterTheChange(ClientId operator) {
        return all(ClientHandled.class)
                .filter(step -> step.client().equals(operator) && step.event() instanceof ClientEvent.Invoke)
                .filter(step -> step.config().protocol() == PBFT)
                .anyMatch(step -> all(Began.class)
                        .anyMatch(began -> began.config().protocol() == MINBFT
                                && began.config().epoch().number()
                                        > step.config().epoch().number()
                                && began.atNanos() < step.atNanos()));
    }

    @Test
    @Tag("long")
    void nobodyWaitsForAClientThatSleptUntilAllReplicasWereReplaced() {
        replacing(3, client(0)).firstReaching(Situation.CLIENT_STRANDED);
    }

    /** Two of five have wrong clocks, and two others are removed. The two vote for a time that is years away, and no later primary can propose those batches again. */
    @Test
    @Tag("long")
    void aSmallerClusterToleratesFewerWrongClocks() {

        watched(only(MINBFT).replicas(5))
                .timely(6 * SECOND)
                .edited(draft -> draft.limits = Limits.defaults())
                .edited(draft -> draft.clients = List.of(ClientPlan.of(60).withMaxThinkNanos(200 * MILLI)))
                .withChanges(change(0, PlannedChange.Kind.REMOVE, 4), change(0, PlannedChange.Kind.REMOVE, 3))
                .withFaults(
                        new Fault(0, Fault.Kind.WRONG_CLOCK, SECOND, 2 * SECOND, Seeds.replicas(0, 1), 50_000),
                        new Fault(1, Fault.Kind.PARTITION, 3 * SECOND, 3 * SECOND, Seeds.replicas(0), 0))
                .first(run -> run.coverage().judgements().runsWith(Exemption.TOO_MANY_WRONG_CLOCKS) > 0
                        && run.coverage().of("catch-up") == 0);
    }

    /** The next configuration has other keys, so it cannot prove the backup. */
    @Test
    @Tag("long")
    void anEpochMayEndWhileAFinishedBackupWaitsForItsConfirmations() {
        watched(only(MINBFT, Feature.BACKUPS)
                        .reduced(Reduction.NONE.withClients(1).withOperations(2)))
                .where(plan -> plan.conditions().loss() > 0.05 && plan.faultPhaseNanos() > 2 * SECOND)
                .withChanges(IntStream.range(1, 8)
                        .mapToObj(i -> change(i * SECOND / 2, PlannedChange.Kind.REPLICA_KEYS, 7))
                        .toArray(PlannedChange[]::new))
                .maxRuns(100)
                .firstReaching(Situation.BACKUP_OUTLASTS_EPOCH, Situation.BACKUP_UNPROVABLE);
    }

    /** Both other replicas are replaced while it is cut off. */
    @Test
    @Tag("long")
    void aReplicaThatKnowsNoMemberAnyMoreCatchesUpWithTheCurrentConfiguration() {
        replacing(2, Seeds.replicas(2)).firstReaching(Situation.REPLICA_STRANDED);
    }

    /** A replica asks for a manifest in each of several lives. These fetches are held until the faults heal. */
    @Test
    @Tag("long")
    void aSourceMayAnswerTheFetchesOfSeveralLivesAtOnce() {
        long healNanos = 4 * SECOND;
        List<Peer> asker = Seeds.replicas(2);
        List<SimEvent.Delivered> manifests = new ArrayList<>();
        Seeds.of(only(MINBFT).mild().watchedBy(world -> {
                    manifests.clear();
                    world.journal().listen(event -> {
                        if (event instanceof SimEvent.Delivered frame && isManifest(frame)) {
                            manifests.add(frame);
                        }
                    });
                    holdStateFetches(world, healNanos);
                }))
                .where(plan -> plan.limits().get(Limit.CHECKPOINT_INTERVAL) <= 8
                        && plan.healed().reordering() == 0)
                .timely(healNanos)
                .edited(draft -> draft.clients = List.of(ClientPlan.of(40)))
                .withFaults(
                        new Fault(0, Fault.Kind.CRASH, MILLI, 2 * SECOND, asker, 0),
                        new Fault(1, Fault.Kind.CRASH, 2_600 * MILLI, MILLI, asker, 0),
                        new Fault(2, Fault.Kind.CRASH, 3_200 * MILLI, MILLI, asker, 0))
                .maxRuns(10)
                .first(run -> manifests.stream().anyMatch(last -> inTransitWith(last, manifests) >= 3));
    }

    /** Everything else passes, so that each life learns that it is behind. */
    private static void holdStateFetches(World world, long untilNanos) {
        world.network().intercept((packet, to) -> {
            boolean isHeld = world.now() < untilNanos
                    && Envelope.unverified(packet.frame())
                            .filter(envelope -> envelope.type() == MessageType.FETCH_STATE)
                            .isPresent();
            if (isHeld) {
                world.scheduler().at(untilNanos, () -> world.network().transmit(packet, to));
            }
            return isHeld;
        });
    }

    private static boolean isManifest(SimEvent.Delivered frame) {
        return frame.validation() instanceof Validation.Accepted accepted
                && accepted.message().message() instanceof StatePart part
                && part.part() == 0
                && !part.content().isEmpty();
    }

    /** How many copies of a frame were on its link once it was sent, including itself. */
    private static long inTransitWith(SimEvent.Delivered frame, List<SimEvent.Delivered> frames) {
        return frames.stream()
                .filter(copy -> copy.to().equals(frame.to()) && copy.frame().equals(frame.frame()))
                .filter(copy -> copy.sentAtNanos() <= frame.sentAtNanos() && copy.atNanos() > frame.sentAtNanos())
                .count();
    }

    /** The first replicas of three are replaced one by one, while somebody is cut off. */
    private Seeds replacing(int count, List<Peer> absent) {
        return watched(only(MINBFT))
                .timely(20 * SECOND)
                .withFaults(new Fault(0, Fault.Kind.PARTITION, MILLI, 20 * SECOND, absent, 0))
                .withChanges(IntStream.range(0, count)
                        .mapToObj(id -> change((id + 1) * SECOND, PlannedChange.Kind.REPLACE, id))
                        .toArray(PlannedChange[]::new))
                .maxRuns(10);
    }
}
