package dev.quorate.core.health;

import static dev.quorate.core.ReplicaHealth.BLOCKED;
import static dev.quorate.core.ReplicaHealth.CATCHING_UP;
import static dev.quorate.core.ReplicaHealth.HUNG;
import static dev.quorate.core.ReplicaHealth.NO_QUORUM;
import static dev.quorate.core.ReplicaHealth.READY;
import static dev.quorate.core.ReplicaHealth.REJOINING;
import static dev.quorate.core.ReplicaHealth.REPAIRING;
import static dev.quorate.core.ReplicaHealth.STALLED;
import static dev.quorate.core.ReplicaHealth.STARTING;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.health.HealthJudge.Verdict;
import dev.quorate.core.message.CrossCheck;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Status;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.smr.ViewPatience;
import dev.quorate.core.smr.Voting;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Replica 0 of four judges itself. The grace period is five seconds. */
class HealthJudgeTest {
    private static final ClusterConfig CONFIG = ConfigAndKeys.pbft(4).config();
    private static final long SECOND = 1_000_000_000;

    private long now = -3 * SECOND;
    private final HealthJudge judge = new HealthJudge(CONFIG, now);
    private int pending;
    private long stable;
    private boolean hasDiverged;
    private Optional<SequenceNumber> rejoining = Optional.empty();

    private static ReplicaId id(int id) {
        return new ReplicaId(id);
    }

    /** Replicas 1, 2, … report these positions. */
    private void peersReport(long... positions) {
        for (int at = 0; at < positions.length; at++) {
            SequenceNumber executed = new SequenceNumber(positions[at]);
            judge.heard(id(at + 1), new Status(id(at + 1), View.ZERO, false, SequenceNumber.ZERO, executed), now);
        }
    }

    private Verdict verdictAt(long executed) {
        SequenceNumber at = new SequenceNumber(executed);
        return judge.judge(
                new ProtocolStatus(
                        View.ZERO,
                        id(0),
                        at,
                        at,
                        new SequenceNumber(stable),
                        pending,
                        pending > 0,
                        0,
                        0,
                        0,
                        0,
                        ViewPatience.NONE,
                        rejoining),
                new Voting(hasDiverged, 0, 0),
                now);
    }

    private ReplicaHealth healthAt(long executed) {
        return verdictAt(executed).health();
    }

    /** A second passes, and the peers report. */
    private ReplicaHealth next(long executed, long... positions) {
        now += SECOND;
        peersReport(positions);
        return healthAt(executed);
    }

    private ReplicaHealth after(int seconds, long executed, long... positions) {
        for (int second = 1; second < seconds; second++) {
            next(executed, positions);
        }
        return next(executed, positions);
    }

    @Test
    void readyNeedsAQuorum() {
        assertThat(after(5, 0, 0)).isEqualTo(STARTING);
        assertThat(next(0, 0)).isEqualTo(NO_QUORUM);
        assertThat(next(0, 0, 0)).isEqualTo(READY);
        assertThat(after(100, 0, 0, 0)).as("idle").isEqualTo(READY);
        assertThat(after(5, 0, 0)).isEqualTo(READY);
        assertThat(next(0, 0)).isEqualTo(NO_QUORUM);
    }

    @Test
    void aLostConnectionCountsAfterASecond() {
        next(0, 0, 0);
        judge.lost(id(2), now);
        assertThat(next(0, 0)).isEqualTo(READY);
        assertThat(next(0, 0)).isEqualTo(NO_QUORUM);
    }

    @Test
    void aPeerWhoseStatusIsDroppedIsStillHeard() {
        next(0, 0, 0);
        for (int second = 0; second < 10; second++) {
            judge.heard(id(2), new ReqViewChange(id(2), new View(1)), now);
            assertThat(next(0, 0)).isEqualTo(READY);
        }
    }

    @Test
    void onANewConnectionOnlyAStatusRenewsThePeersGracePeriod() {
        next(0, 0, 0);
        judge.connected(id(2));
        assertThat(after(5, 0, 0)).isEqualTo(READY);
        judge.heard(id(2), new ReqViewChange(id(2), new View(1)), now);
        assertThat(next(0, 0)).isEqualTo(NO_QUORUM);
    }

    @Test
    void aPeerThatRejoinsDoesNotCountUntilItReportsInTheNextEpoch() {
        Rejoin rejoin = new Rejoin(id(2), 1, 0, Bytes.wrap(new byte[Rejoin.NONCE_BYTES]), Bytes.EMPTY);
        judge.heard(id(1), rejoin, now);
        assertThat(next(0, 0, 0)).as("only passed on by another").isEqualTo(READY);
        judge.heard(id(2), rejoin, now);
        assertThat(next(0, 0, 0)).isEqualTo(NO_QUORUM);
        assertThat(verdictAt(0).workingPeers()).containsExactly(id(1));
        judge.enter(CONFIG);
        assertThat(healthAt(0)).isEqualTo(NO_QUORUM);
        assertThat(next(0, 0, 0)).isEqualTo(READY);
    }

    @Test
    void readyNeedsWhatThePeersReported() {
        assertThat(next(0, 93, 93, 93)).isEqualTo(CATCHING_UP);
        assertThat(next(92, 93, 93, 93)).isEqualTo(CATCHING_UP);
        assertThat(next(93, 93, 93, 93)).isEqualTo(READY);
    }

    @Test
    void aLiarNeitherHidesNorInventsALag() {
        assertThat(next(5, 0, 93, 93)).isEqualTo(CATCHING_UP);
        assertThat(after(20, 93, 1_000_000, 93, 93)).isEqualTo(READY);
        assertThat(after(20, 93, 1_000_000, 93)).as("with a replica down").isEqualTo(READY);
    }

    @Test
    void aStableCheckpointCountsAsAReport() {
        stable = 64;
        assertThat(next(5, 0, 93)).isEqualTo(CATCHING_UP);
    }

    @Test
    void aShortLagUnderLoadDoesNotCount() {
        pending = 10;
        next(0, 0, 0, 0);
        for (long at = 300; at < 10_000; at += 100) {
            assertThat(next(at - 200, at, at, at)).isEqualTo(READY);
        }
    }

    @Test
    void aLongLagCounts() {
        next(0, 0, 0, 0);
        assertThat(after(5, 0, 9, 9, 9)).isEqualTo(READY);
        assertThat(after(7, 0, 9, 9, 9)).isEqualTo(CATCHING_UP);
    }

    @Test
    void aReplicaThatWasCutOffHasToCatchUpAgain() {
        next(0, 0, 0, 0);
        assertThat(after(6, 0)).isEqualTo(NO_QUORUM);
        assertThat(next(0, 9, 9, 9)).isEqualTo(CATCHING_UP);
    }

    @Test
    void theEndOfAnEpochDoesNotCountUnlessPeersStayBehind() {
        next(64, 64, 64, 64);
        judge.enter(CONFIG);
        stable = 64;
        assertThat(next(0)).isEqualTo(READY);
        assertThat(after(5, 64)).isEqualTo(NO_QUORUM);
    }

    @Test
    void aRemovedMemberDoesNotCountInTheNextEpoch() {
        ClusterConfig five = ConfigAndKeys.pbft(5).config();
        judge.enter(five);
        peersReport(0, 0);

        judge.enter(ClusterChange.of(five).removeReplica(id(1)).next());

        assertThat(healthAt(0)).isNotEqualTo(READY);
    }

    @Test
    void aVerdictOfTheLastEpochNamesThePeersByTheirNewIds() {
        ClusterConfig five = ConfigAndKeys.pbft(5).config();
        ClusterConfig four = ClusterChange.of(five).removeReplica(id(1)).next();
        judge.enter(five);
        next(0, 0, 0);

        assertThat(verdictAt(0).workingPeersIn(five)).containsExactly(id(1), id(2));
        assertThat(verdictAt(0).workingPeersIn(four)).as("formerly replica 2").containsExactly(id(1));
    }

    @Test
    void requestsMustNotWaitWithoutProgress() {
        next(3, 3, 3, 3);
        pending = 1;
        assertThat(after(5, 3, 3, 3, 3)).isEqualTo(READY);
        assertThat(next(3, 3, 3, 3)).isEqualTo(STALLED);
        assertThat(next(4, 3, 3, 3)).isEqualTo(READY);
    }

    @Test
    void aReplicaThatDoesNotVoteIsNotReady() {
        hasDiverged = true;
        assertThat(next(0, 0, 0, 0)).isEqualTo(REPAIRING);
        rejoining = Optional.of(SequenceNumber.ZERO);
        assertThat(next(0, 0, 0, 0)).isEqualTo(REJOINING);
    }

    @Test
    void aPeerWorksWhileItKeepsUp() {
        healthAt(50);
        next(50, 50, 50, 49);
        assertThat(verdictAt(50).workingPeers()).containsExactly(id(1), id(2));
        after(2, 60, 60, 50, 60);
        assertThat(verdictAt(60).workingPeers()).containsExactly(id(1), id(2), id(3));
        after(6, 60, 60, 50, 60);
        assertThat(verdictAt(60).workingPeers()).containsExactly(id(1), id(3));
    }

    @Test
    void aThreadThatMakesNoVerdictIsBlockedAndThenHung() {
        next(0, 0, 0, 0);
        Verdict last = verdictAt(0);
        assertThat(last.healthAt(now + 5 * SECOND, 0)).isEqualTo(READY);
        assertThat(last.healthAt(now + 6 * SECOND, 0)).isEqualTo(BLOCKED);
        assertThat(last.healthAt(now + 60 * SECOND, 0)).isEqualTo(BLOCKED);
        assertThat(last.healthAt(now + 61 * SECOND, 0)).isEqualTo(HUNG);
    }

    @Test
    void aBlockedServiceIsHungOnlyIfThePeersHaveGoneOn() {
        after(100, 0, 0, 0, 0);
        assertThat(verdictAt(0).healthAt(now, 5 * SECOND)).isEqualTo(READY);
        assertThat(verdictAt(0).healthAt(now, 100 * SECOND)).isEqualTo(BLOCKED);
        after(30, 0, 1, 1, 1);
        assertThat(verdictAt(0).healthAt(now, 130 * SECOND)).isEqualTo(BLOCKED);
        after(45, 0, 1, 1, 1);
        assertThat(verdictAt(0).healthAt(now, 175 * SECOND)).isEqualTo(HUNG);
        assertThat(verdictAt(0).healthAt(now, 0)).as("a long transfer").isEqualTo(CATCHING_UP);
    }

    /** All peers connect anew, and tell their time. */
    private ReplicaHealth healthIfAheadBy(long millis, long confirmedMillis) {
        List<Integer> none = List.of();
        for (int peer = 1; peer < 4; peer++) {
            CrossCheck.Clock clock = new CrossCheck.Clock(1, confirmedMillis);
            judge.connected(id(peer));
            judge.linksReported(
                    new CrossCheck(
                            id(peer), none, SequenceNumber.ZERO, none, SequenceNumber.ZERO, none, none, none, clock),
                    1 + millis,
                    now);
        }
        return next(0, 0, 0, 0);
    }

    @Test
    void greetingsDoNotHideAClockThatIsKnownToBeAhead() {
        assertThat(healthIfAheadBy(30_000, 30_000)).isEqualTo(ReplicaHealth.WRONG_CLOCK);
        assertThat(healthIfAheadBy(30_000, 0)).isEqualTo(ReplicaHealth.WRONG_CLOCK);
        assertThat(healthIfAheadBy(5, 0)).isEqualTo(READY);
        assertThat(healthIfAheadBy(30_000, 0)).as("a delay feigns nothing").isEqualTo(READY);
    }
}
