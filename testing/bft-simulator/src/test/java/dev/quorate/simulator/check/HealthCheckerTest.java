package dev.quorate.simulator.check;

import static dev.quorate.core.ReplicaHealth.NO_QUORUM;
import static dev.quorate.core.ReplicaHealth.READY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SupportedVersions;
import dev.quorate.core.View;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.crypto.SimulatedSignatures;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.node.Members;
import dev.quorate.simulator.observation.Places;
import dev.quorate.simulator.observation.Violation;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Replica 0 of four reports. The grace period is five seconds. */
final class HealthCheckerTest {
    private static final long SECOND = 1_000_000_000;
    private static final ClusterConfig CONFIG = Members.create(
                    new Seed(0), Protocol.PBFT, SimulatedSignatures.NAME, 4, 1, Limits.defaults())
            .config();
    private static final List<Peer> ALL = new Places(CONFIG).all();

    private static HealthChecker.Report report(ReplicaHealth health, int... working) {
        ReplicaId self = new ReplicaId(0);
        List<ReplicaId> peers = Arrays.stream(working).mapToObj(ReplicaId::new).toList();
        SequenceNumber at = SequenceNumber.ZERO;
        ReplicaStatus status = new ReplicaStatus(
                self,
                View.ZERO,
                self,
                at,
                at,
                at,
                0,
                peers,
                0,
                0,
                0,
                Optional.empty(),
                Optional.empty(),
                List.of(),
                false,
                Optional.empty(),
                0,
                new SupportedVersions(1, 1, 0, 0),
                health,
                peers,
                Optional.empty(),
                ReplicaStatus.Details.NONE);
        return new HealthChecker.Report(CONFIG, ALL, status);
    }

    /** All peers were heard at the beginning, and these still are after ten seconds. */
    private static HealthChecker hearing(double slowestClock, int... peers) {
        HealthChecker checker = new HealthChecker(slowestClock);
        ALL.forEach(peer -> checker.heard(peer, ALL.get(0), 0));
        Arrays.stream(peers).forEach(peer -> checker.heard(ALL.get(peer), ALL.get(0), 10 * SECOND));
        return checker;
    }

    private static String words(Optional<Violation> found) {
        return found.orElseThrow().explanation();
    }

    @Test
    void aReportMustNotRestOnSilentPeers() {
        long now = 10 * SECOND;

        assertThat(hearing(1, 1, 2).tooGood(report(READY, 1, 2), now)).isEmpty();
        assertThat(words(hearing(1, 1).tooGood(report(READY, 1), now))).contains("is ready, but");
        assertThat(words(hearing(1, 1, 2).tooGood(report(READY, 1, 2, 3), now))).contains("may stop, but");
        assertThat(words(hearing(1, 1, 2).tooGood(report(READY, 1, 3), now))).contains("replica 3 works");
    }

    @Test
    void aVerdictMayRestOnTheQuorumOfAnEpochThatHasJustEnded() {
        ClusterConfig smaller = Members.create(
                        new Seed(0), Protocol.MINBFT, SimulatedSignatures.NAME, 3, 1, Limits.defaults())
                .config();
        HealthChecker checker = hearing(1, 1);
        checker.entered(ALL.get(0), smaller, 0);
        checker.entered(ALL.get(0), CONFIG, 10 * SECOND);

        assertThat(checker.tooGood(report(READY, 1), 10 * SECOND + 1)).isEmpty();
        assertThat(words(checker.tooGood(report(READY, 1), 12 * SECOND))).contains("is ready, but");
    }

    @Test
    void theGracePeriodIsMeasuredByTheSlowestClock() {
        assertThat(hearing(1).tooGood(report(READY, 1, 2, 3), 5 * SECOND)).isEmpty();
        assertThat(hearing(2).tooGood(report(READY, 1, 2, 3), 10 * SECOND)).isEmpty();
        assertThat(hearing(2).tooGood(report(READY, 1, 2, 3), 13 * SECOND)).isPresent();
    }

    @Test
    void aSettledReplicaIsReadyWithAQuorumAndMayStopIfTheOthersAreOne() {
        assertThat(HealthChecker.tooBad(report(NO_QUORUM, 1), ALL.subList(0, 2)))
                .isEmpty();
        assertThat(words(HealthChecker.tooBad(report(NO_QUORUM, 1), ALL.subList(0, 3))))
                .contains("does not become ready");
        assertThat(HealthChecker.tooBad(report(READY, 1, 2), ALL.subList(0, 3))).isEmpty();
        assertThat(words(HealthChecker.tooBad(report(READY, 1, 2), ALL))).contains("may not stop");
        assertThat(HealthChecker.tooBad(report(READY, 1, 2, 3), ALL)).isEmpty();
    }
}
