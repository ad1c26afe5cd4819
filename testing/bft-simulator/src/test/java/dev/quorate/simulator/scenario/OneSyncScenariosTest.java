package dev.quorate.simulator.scenario;

import static dev.quorate.simulator.scenario.Scripts.LATER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterHealth;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.wire.Verified;
import dev.quorate.simulator.broken.BrokenStores;
import dev.quorate.simulator.disk.SimulatedDisk;
import dev.quorate.simulator.node.Ending;
import dev.quorate.simulator.observation.Situation;
import dev.quorate.testing.FirstCasesInGate;
import dev.quorate.usig.UsigDurability;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a crash may cost because some records are synced late. */
final class OneSyncScenariosTest {
    private static final Duration MOMENT = Duration.ofMillis(5);
    private static final Duration INTERVAL = Limits.defaults().period(Limit.STATUS_INTERVAL);
    private static final Duration TIMEOUT = Limits.defaults().period(Limit.VIEW_TIMEOUT);
    private static final int UNSYNCED_GROUPS = 20;

    private Scenario scenario;
    private long sum;

    private void write(Duration limit) {
        long number = scenario.client(0).invoke("add x 1");
        scenario.runUntil(scenario.client(0)::isIdle, limit);
        assertThat(scenario.client(0).results()).containsEntry(number, String.valueOf(++sum));
    }

    private void start(Scenario.Builder cluster) {
        scenario = cluster.usigs(UsigDurability.LOG).start();
        write(LATER);
        scenario.runFor(MOMENT);
    }

    private static Scenario.Builder cluster(Protocol protocol, int n) {
        return protocol == Protocol.PBFT ? Scenario.pbft(n) : Scenario.minbft(n);
    }

    private void powerCycle(int... replicas) {
        IntStream.of(replicas).forEach(replica -> scenario.replica(replica).loseAllUnsynced());
        IntStream.of(replicas).forEach(scenario::restart);
    }

    private void restartInOrder(int replica) {
        scenario.replica(replica).close();
        scenario.restart(replica);
    }

    private long count(Situation situation) {
        return scenario.count(situation);
    }

    private Batch batch(long number, String operation) {
        return PlayedReplica.batch(scenario.client(0).sign(number, operation));
    }

    @Test
    void c10ABackupThatHasLostItsVoteCommitsAnotherBatchButNeverPreparesIt() {
        scenario = Scenario.pbft(4).played(0).faultyClients(0).start();
        PlayedReplica primary = scenario.played(0);
        Batch first = batch(1, "put x 1");
        Verified<PrePrepare> second = primary.prePrepare(0, 1, batch(1, "put x 2"));
        primary.send(primary.prePrepare(0, 1, first), 1);
        scenario.runFor(MOMENT);

        powerCycle(1);
        restartInOrder(1);
        primary.broadcast(second);
        scenario.runFor(MOMENT);
        assertThat(scenario.executed(2)).as("with the COMMIT of replica 1").hasSize(1);
        restartInOrder(1); // Its store now has the second proposal.
        primary.broadcast(second);
        scenario.runFor(TIMEOUT);

        assertThat(count(Situation.RECORD_LOST)).isOne();
        assertThat(count(Situation.DOUBT_OUTLASTS_STOP)).isEqualTo(2);
        assertThat(primary.received(Prepare.class))
                .filteredOn(vote -> vote.message().replica().value() == 1)
                .extracting(vote -> vote.message().digest())
                .containsOnly(first.digest());
    }

    @ParameterizedTest
    @CsvSource({"PBFT, 1, 1", "PBFT, 2, 1", "PBFT, 4, 1", "MINBFT, 1, 0", "MINBFT, 3, 0", "MINBFT, 5, 0"})
    void c10APowerFailureOfAllCostsAtMostOneView(Protocol protocol, int n, int view) {
        start(cluster(protocol, n));
        powerCycle(IntStream.range(0, n).toArray());
        write(TIMEOUT);
        scenario.runFor(TIMEOUT.multipliedBy(2));

        assertThat(count(Situation.RECORD_LOST)).isPositive();
        assertThat(scenario.status(0).view()).isEqualTo(new View(view));
    }

    @Test
    void c10APrimaryInDoubtResignsWhileTheClusterIsIdle() {
        start(Scenario.pbft(4));
        powerCycle(0);
        scenario.runFor(INTERVAL.multipliedBy(2));

        assertThat(scenario.status(2).view()).isEqualTo(new View(1));
    }

    @Test
    void c10ABackupInDoubtKeepsTheViewAndVotesAgainAfterItsWindow() {
        start(Scenario.pbft(4).limit(Limit.CHECKPOINT_INTERVAL, 2).limit(Limit.WINDOW, 4));
        powerCycle(1);
        IntStream.range(0, 3).forEach(i -> write(TIMEOUT));
        scenario.runFor(TIMEOUT);
        scenario.replica(3).pause();
        write(MOMENT);

        assertThat(count(Situation.BACKUP_ABSTAINS)).isEqualTo(3);
        assertThat(scenario.status(0).view()).isEqualTo(View.ZERO);
    }

    @Test
    void c10ABackupInDoubtAndASilentLiarCostOneView() {
        start(Scenario.pbft(4).played(3));
        powerCycle(2);
        write(TIMEOUT.multipliedBy(2));

        assertThat(count(Situation.BACKUP_IN_DOUBT_MISSED)).isPositive();
        assertThat(scenario.status(0).view()).isEqualTo(new View(1));
    }

    @Test
    void c10AStopWhileABackupIsInDoubtCostsNoTimeout() {
        start(Scenario.pbft(4));
        powerCycle(2);
        scenario.runFor(Duration.ofSeconds(10));
        assertThat(ClusterHealth.mayStop(
                        scenario.config(3), scenario.replica(3).reportedStatus().orElseThrow()))
                .isTrue();
        scenario.replica(3).close();
        scenario.runFor(INTERVAL.multipliedBy(3));
        IntStream.range(0, 3)
                .forEach(peer ->
                        scenario.replica(peer).disconnected(scenario.replica(3).peer()));
        scenario.runFor(TIMEOUT);

        write(TIMEOUT.dividedBy(2));
        assertThat(scenario.status(0).view()).isEqualTo(new View(1));
    }

    @Test
    void c10NeitherAnOrderlyStopNorANewEpochBringsDoubt() {
        start(Scenario.pbft(4).clients(2));
        restartInOrder(2);
        write(TIMEOUT);
        assertThat(count(Situation.BACKUP_ABSTAINS)).isZero();

        powerCycle(2);
        change(ClusterChange.of(scenario.config(0)).limit(Limit.PIPELINE_DEPTH, 2));
        scenario.replica(3).pause();
        write(MOMENT);
    }

    private void change(ClusterChange change) {
        scenario.client(1).change(RejoinScripts.sign(scenario, change));
        scenario.runUntil(
                () -> IntStream.range(0, 4)
                        .noneMatch(replica -> scenario.config(replica).epoch().isFirst()),
                LATER);
        write(LATER);
    }

    @ParameterizedTest
    @CsvSource({"PBFT, 4", "MINBFT, 3"})
    void d5AWriteTakesOneSyncAndItsLastRecordsFollowWithinAnInterval(Protocol protocol, int n) {
        start(cluster(protocol, n));
        List<SimulatedDisk> disks = IntStream.range(0, n)
                .mapToObj(id -> scenario.replica(id).disk())
                .toList();
        List<Long> expected = disks.stream().map(disk -> disk.syncs() + 1).toList();
        write(MOMENT);
        scenario.runFor(MOMENT);
        assertThat(disks).extracting(SimulatedDisk::syncs).isEqualTo(expected);
        assertThat(disks).noneMatch(disk -> disk.isSynced("log-"));

        scenario.runFor(INTERVAL);
        assertThat(disks).allMatch(disk -> disk.isSynced("log-"));
    }

    @Test
    void d5ACustomStoreSyncsEachRecord() {
        start(Scenario.pbft(4).cores(BrokenStores.withoutDeferredLog()));
        powerCycle(0, 1, 2, 3);
        write(TIMEOUT);

        assertThat(count(Situation.RECORD_LOST) + count(Situation.PRIMARY_IN_DOUBT))
                .isZero();
    }

    /** Each sector survives by chance, so later groups outlive earlier ones. The groups fill more than a segment. */
    @ParameterizedTest
    @ValueSource(longs = {0, 1, 2, 3, 4, 5, 6, 7})
    @FirstCasesInGate(2)
    void d2ATornTailOfManyGroupsIsNoDamage(long seed) {
        leaveGroupsUnsynced(seed);
        scenario.replica(1).crash(Ending.TORN);
        scenario.restart(1);
        scenario.runFor(MOMENT);

        assertThat(count(Situation.RECORD_LOST)).isOne();
        assertThat(scenario.status(1).rejoining()).isEmpty();
    }

    /** After the failed sync, the page cache shows groups that the disk lacks. The start has to write all of them again. */
    @Test
    void d4WhatAStartFindsAfterAFailedSyncSurvivesALossOfPower() {
        leaveGroupsUnsynced(0);
        scenario.replica(1).disk().faults().failSyncsAfter(0);
        scenario.runUntil(() -> !scenario.replica(1).isUp(), TIMEOUT);
        scenario.replica(1).disk().faults().failSyncsAfter(Long.MAX_VALUE);
        scenario.restart(1);
        powerCycle(1);
        scenario.runFor(MOMENT);

        assertThat(scenario.replica(1).inheritedRecords()).isEqualTo(UNSYNCED_GROUPS);
    }

    private void leaveGroupsUnsynced(long seed) {
        scenario = Scenario.pbft(4).seed(seed).played(0, 2, 3).start();
        for (int at = 1; at <= UNSYNCED_GROUPS; at++) {
            scenario.played(0).send(scenario.played(0).prePrepare(0, at, batch(at, "put x " + "1".repeat(3000))), 1);
            scenario.runFor(Duration.ofMillis(1));
        }
        assertThat(scenario.replica(1).disk().names())
                .filteredOn(name -> name.startsWith("log-"))
                .hasSizeGreaterThan(1);
    }

    @Test
    void aBackupWhoseServiceHangsCostsNoRetransmission() {
        start(Scenario.pbft(4));
        scenario.replica(2).hangService();

        write(MOMENT);
    }
}
