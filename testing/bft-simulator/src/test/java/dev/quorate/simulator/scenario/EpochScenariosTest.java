package dev.quorate.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SignedChange;
import dev.quorate.core.Versions;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.ViewChange;
import dev.quorate.simulator.node.Ending;
import dev.quorate.simulator.observation.Places;
import dev.quorate.simulator.observation.Situation;
import dev.quorate.testing.FirstCasesInGate;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A running cluster gets another configuration: the histories in which something might get lost between two epochs. */
class EpochScenariosTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    private Scenario cluster = start(Versions.newest(0));

    private static Scenario start(Versions versions) {
        return Scenario.pbft(4)
                .versions(versions)
                .spares(4)
                .clients(3)
                .limit(Limit.CHECKPOINT_INTERVAL, 4)
                .limit(Limit.WINDOW, 8)
                .start();
    }

    @Test
    @DisplayName("R1: a replica joins")
    void r1AReplicaJoins() {
        execute(0, 3);
        ClusterConfig next = change(add(4));

        cluster.startSpare(4, next);
        execute(0, 3);
        catchUp(0, 4);

        assertThat(cluster.config(4)).isEqualTo(next);
        assertThat(cluster.count(Situation.LARGE_STATE_FETCHED)).isZero();
    }

    @Test
    void aReplicaLeavesAndStops() {
        execute(0, 3);
        change(add(4));
        cluster.startSpare(4, cluster.config(0));
        catchUp(0, 4);
        ClusterConfig next = change(ClusterChange.of(cluster.config(0)).removeReplica(new ReplicaId(1)));

        execute(0, 5);
        assertThat(next.n()).isEqualTo(4);
        assertThat(next.replica(new ReplicaId(3)).port()).isEqualTo(Places.portOf(4));
        cluster.runUntil(() -> !cluster.replica(1).isUp(), SOON);
        assertThat(cluster.count(Situation.REPLICA_REMOVED)).isEqualTo(1);
    }

    @Test
    void aMemberWithAnotherIdRestartsWithTheOldConfigurationAndWithTheNewOne() {
        change(add(4));
        cluster.startSpare(4, cluster.config(0));
        catchUp(0, 4);
        ClusterConfig next = change(ClusterChange.of(cluster.config(0)).removeReplica(new ReplicaId(0)));

        for (int i = 0; i < 2; i++) {
            cluster.replica(3).crash(Ending.KILLED);
            execute(0, 2);
            restart(3);
            execute(0, 2);
            catchUp(1, 3);
            cluster.replica(3).give(next);
        }
        assertThat(cluster.config(3)).isEqualTo(next);
    }

    @Test
    @DisplayName("R1: a replica is replaced while another one is down")
    void r1AnotherMachineTakesThePlaceOfAReplicaThatKeepsRunning() {
        execute(0, 3);
        ClusterConfig next = change(ClusterChange.of(cluster.config(0))
                .replaceReplica(new ReplicaId(3), "simulated", Places.portOf(4), cluster.keyOf(4)));
        cluster.startSpare(4, next);
        cluster.replica(2).crash(Ending.KILLED);

        execute(0, 5);
        catchUp(0, 4);
        cluster.runUntil(() -> !cluster.replica(3).isUp(), SOON);
    }

    @Test
    void aReplacedPrimaryThatHearsNothingOfItGoesOnBesideItsSuccessor() {
        execute(0, 3);
        cluster.lose(Flow.all().amongReplicas().to(0));
        cluster.startSpare(
                4,
                change(ClusterChange.of(cluster.config(1))
                        .replaceReplica(new ReplicaId(0), "simulated", Places.portOf(4), cluster.keyOf(4))));
        cluster.replica(2).crash(Ending.KILLED);

        execute(0, 5);

        catchUp(1, 4);
        assertThat(cluster.config(0).epoch().number()).isZero();
        assertThat(cluster.status(0).executed().value()).isEqualTo(3);
    }

    @Test
    void whatIsLeftOfTheWindowExecutesInTheNextEpoch() {
        for (int i = 0; i < 30; i++) {
            cluster.client(i % 2).invoke("put a " + i);
            if (i == 15) {
                cluster.client(2).change(sign(cluster.client(2).config(), add(4)));
            }
        }
        cluster.runUntil(this::isIdle, SOON);
        cluster.runUntil(() -> cluster.config(0).epoch().number() == 1, SOON);

        assertThat(cluster.client(0).results().values()).doesNotContain("gave up");
    }

    @Test
    void theOnlyOneThatKnowsOfTheEndWasRemovedAndTellsItOnceItIsStartedAgain() {
        Valve checkpoints = cluster.lose(Flow.of(Checkpoint.class).to(0, 1, 2));
        Valve proofs = cluster.lose(Flow.of(Stable.class));
        Valve viewChanges = cluster.lose(Flow.of(ViewChange.class)); // They carry proofs, too.
        Valve handovers = cluster.lose(Flow.of(Handover.class));
        ClusterChange change = ClusterChange.of(cluster.config(0))
                .replaceReplica(new ReplicaId(3), "simulated", Places.portOf(4), cluster.keyOf(4));
        cluster.client(0).change(sign(cluster.config(0), change));
        cluster.runUntil(() -> !cluster.replica(3).isUp(), SOON);
        cluster.replica(0).crash(Ending.KILLED);
        checkpoints.open();
        proofs.open();
        viewChanges.open();
        handovers.open();
        cluster.runFor(SOON);
        assertThat(cluster.config(1).epoch().number()).isZero();

        restart(3);
        cluster.runUntil(() -> cluster.config(1).epoch().number() == 1, SOON);
        cluster.startSpare(4, cluster.config(1));
        execute(1, 3);
    }

    @Test
    void whoWasStartedInALaterEpochDoesNotGoBackWithAnOldFile() {
        execute(0, 3);
        ClusterConfig first = cluster.config(3);
        cluster.replica(3).crash(Ending.KILLED);
        cluster.replica(3).give(change(ClusterChange.of(first).limit(Limit.PIPELINE_DEPTH, 4)));
        restart(3);
        execute(0, 1);

        cluster.replica(3).crash(Ending.KILLED);
        cluster.replica(3).give(first);
        cluster.replica(3).restart(true);
        assertThat(cluster.config(3).epoch().number()).isEqualTo(1);
    }

    @Test
    @DisplayName("R2: the view changes before the epoch ends")
    void r2AViewChangeComesBetweenTheChangeAndTheEnd() {
        cluster.lose(Flow.of(
                PrePrepare.class,
                p -> p.view().number() == 0 && p.sequenceNumber().value() > 1));
        cluster.client(0).change(sign(cluster.config(0), add(4)));
        cluster.runUntil(() -> cluster.config(1).epoch().number() == 1, SOON);

        assertThat(cluster.config(1).epoch().begin().value()).isEqualTo(4);
        cluster.runUntil(() -> cluster.config(3).epoch().number() == 1, SOON);
    }

    @Test
    void allAreKilledAtTheEndAndOneLosesItsDisk() {
        execute(0, 3);
        ClusterConfig next = change(add(4));
        for (int i = 0; i < 4; i++) {
            cluster.replica(i).crash(Ending.POWER_LOST);
        }
        for (int i = 0; i < 3; i++) {
            restart(i);
        }
        cluster.replica(3).restart(false);
        cluster.startSpare(4, next);

        execute(1, 20);
        catchUp(0, 3);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 8, 10, 13, 16, 20})
    @FirstCasesInGate(4)
    void aReplicaCrashesWhileItsEpochEnds(int diskOperations) {
        execute(0, 3);
        cluster.client(2).change(sign(cluster.config(0), add(4)));
        cluster.replica(2).endAtDiskOperation(diskOperations, Ending.TORN);
        cluster.runUntil(() -> cluster.config(0).epoch().number() == 1, SOON);
        cluster.runFor(Duration.ofMillis(200));
        if (!cluster.replica(2).isUp()) {
            restart(2);
        }
        cluster.replica(1).crash(Ending.KILLED);
        cluster.startSpare(4, cluster.config(0));

        execute(0, 5);
        catchUp(0, 2);
    }

    @Test
    void aClientThatSleptUntilAllReplicasWereReplacedNeedsTheCurrentConfiguration() {
        Valve sleep = cluster.lose(Flow.all().toClient(0));
        for (int i = 0; i < 4; i++) {
            ClusterConfig before = cluster.client(2).config();
            ClusterConfig next = change(ClusterChange.of(before)
                    .replaceReplica(new ReplicaId(i), "simulated", Places.portOf(4 + i), cluster.keyOf(4 + i)));
            cluster.startSpare(4 + i, next);
            execute(1, 5);
            int leaving = i;
            cluster.runUntil(() -> !cluster.replica(leaving).isUp(), SOON);
        }
        sleep.open();

        cluster.client(0).invoke("put a 1");
        cluster.runFor(SOON);
        assertThat(cluster.client(0).results().values()).containsExactly("gave up");
        assertThat(cluster.client(0).config().epoch().number()).isZero();
        execute(1, 5);
    }

    @Test
    void whoHasForgottenWhatItSaidRejoinsInTheNextEpoch() {
        execute(0, 3);
        cluster.replica(3).crash(Ending.KILLED);
        cluster.replica(3).restart(false);
        change(add(4));
        cluster.startSpare(4, cluster.config(0));
        execute(0, 20);
        cluster.runUntil(() -> cluster.status(3).rejoining().isEmpty(), SOON);
        cluster.replica(2).crash(Ending.KILLED);

        execute(0, 5);
    }

    @Test
    @Tag("long")
    void theCheckpointIntervalChanges() {
        execute(0, 2);
        change(ClusterChange.of(cluster.config(0))
                .limit(Limit.CHECKPOINT_INTERVAL, 3)
                .limit(Limit.WINDOW, 9));
        execute(0, 20);
        change(ClusterChange.of(cluster.config(0))
                .limit(Limit.CHECKPOINT_INTERVAL, 16)
                .limit(Limit.WINDOW, 32));
        execute(0, 50);

        assertThat(cluster.status(0).stable().value() % 16).isZero();
    }

    @Test
    void anotherClientIsAdmittedAndOneIsNotAnyMore() {
        ClusterConfig before = cluster.config(0);
        ClusterConfig next = change(
                ClusterChange.of(before).removeClient(before.clients().get(1).id()));
        cluster.client(1).invoke("put b 1");
        execute(0, 3);

        assertThat(next.clients()).hasSize(2);
        assertThat(cluster.client(1).isIdle()).isFalse();
    }

    @Test
    void atLevel1AChangeIsRefusedWithTheReason() {
        cluster = start(Versions.FIRST);
        ClusterConfig before = cluster.config(0);
        SignedChange good = sign(before, add(4));
        SignedChange tooFew = SignedChange.of(before, add(4).next(), List.of(cluster.identity(0), cluster.identity(3)));

        assertThat(refusal(tooFew)).contains("has 2 signatures, and needs 3");
        change(add(4));
        assertThat(refusal(good)).contains("not one of epoch 1");
        assertThat(cluster.config(0).epoch().number()).isEqualTo(1);
    }

    // --- what all of them do

    private ClusterChange add(int machine) {
        return ClusterChange.of(cluster.config(0))
                .addReplica("simulated", Places.portOf(machine), cluster.keyOf(machine));
    }

    private SignedChange sign(ClusterConfig inForce, ClusterChange change) {
        List<Identity> all = inForce.replicas().stream()
                .map(replica -> cluster.identity(replica.port() - 1))
                .toList();
        return SignedChange.of(inForce, change.next(), all);
    }

    /** Has the change carried out, and waits until it is in force. */
    private ClusterConfig change(ClusterChange change) {
        ClusterConfig before = cluster.client(2).config();
        cluster.client(2).change(sign(before, change));
        cluster.runUntil(() -> !cluster.client(2).config().epoch().equals(before.epoch()), SOON);
        return cluster.client(2).config();
    }

    private String refusal(SignedChange change) {
        long number = cluster.client(2).change(change);
        cluster.runUntil(() -> cluster.client(2).isIdle(), SOON);
        return cluster.client(2).results().get(number);
    }

    private void execute(int client, int operations) {
        for (int i = 0; i < operations; i++) {
            long number = cluster.client(client).invoke("put a " + i);
            cluster.runUntil(() -> cluster.client(client).isIdle(), SOON);
            assertThat(cluster.client(client).results().get(number))
                    .as(cluster.report())
                    .isNotEqualTo("gave up");
        }
    }

    private boolean isIdle() {
        return cluster.client(0).isIdle()
                && cluster.client(1).isIdle()
                && cluster.client(2).isIdle();
    }

    private void restart(int replica) {
        cluster.restart(replica);
    }

    private void catchUp(int to, int replica) {
        cluster.runUntil(
                () -> cluster.status(replica)
                                .executed()
                                .equals(cluster.status(to).executed())
                        && cluster.config(replica)
                                .epoch()
                                .equals(cluster.config(to).epoch()),
                SOON);
    }
}
