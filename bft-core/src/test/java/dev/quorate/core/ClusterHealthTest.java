package dev.quorate.core;

import static dev.quorate.core.ReplicaHealth.CATCHING_UP;
import static dev.quorate.core.ReplicaHealth.DISPUTED;
import static dev.quorate.core.ReplicaHealth.NO_ANSWER;
import static dev.quorate.core.ReplicaHealth.NO_QUORUM;
import static dev.quorate.core.ReplicaHealth.READY;
import static dev.quorate.core.ReplicaHealth.STALLED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterHealth.State;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ClusterHealthTest {
    private static final ClusterConfig CONFIG = ConfigAndKeys.pbft(4).config();
    private static final SequenceNumber ZERO = SequenceNumber.ZERO;

    private final Map<ReplicaId, ReplicaStatus> answers = new TreeMap<>();

    private static ReplicaId id(int id) {
        return new ReplicaId(id);
    }

    private static List<ReplicaId> ids(String digits) {
        return digits.chars().mapToObj(digit -> id(digit - '0')).toList();
    }

    private static ReplicaStatus status(int id, ReplicaHealth health, String connected, String working, String faulty) {
        return new ReplicaStatus(
                id(id),
                View.ZERO,
                id(0),
                ZERO,
                ZERO,
                ZERO,
                0,
                ids(connected),
                0,
                0,
                0,
                Optional.empty(),
                Optional.empty(),
                ids(faulty),
                false,
                Optional.empty(),
                0,
                SupportedVersions.FIRST,
                health,
                ids(working),
                Optional.empty(),
                ReplicaStatus.Details.NONE);
    }

    private void says(int id, ReplicaHealth health, String working, String faulty) {
        answers.put(id(id), status(id, health, working, working, faulty));
    }

    private ClusterHealth health() {
        return ClusterHealth.of(CONFIG, answers);
    }

    @BeforeEach
    void allAreReady() {
        for (int id = 0; id < 4; id++) {
            says(id, READY, "0123".replace("" + id, ""), "");
        }
    }

    @Test
    void theStateFollowsTheNumberOfReadyReplicas() {
        assertThat(health().state()).isEqualTo(State.HEALTHY);
        answers.remove(id(3));
        assertThat(health().health(id(3))).isEqualTo(NO_ANSWER);
        assertThat(health()).hasToString("degraded: 3 of 4 replicas are ready, and 3 are needed");
        says(2, CATCHING_UP, "01", "");
        assertThat(health().state()).isEqualTo(State.UNAVAILABLE);
    }

    @Test
    void aLiarDiscreditsNobodyButItself() {
        says(3, READY, "012", "012");
        assertThat(health().state()).isEqualTo(State.HEALTHY);
        says(3, READY, "", "012");
        assertThat(health().ready()).isEqualTo(ids("0123"));
        assertThat(health().state()).isEqualTo(State.DEGRADED);
        assertThat(health().mayStop(id(0))).isFalse();
        assertThat(health().missingLinks())
                .hasSize(3)
                .allMatch(link -> link.other().equals(id(3)));
        assertThat(health().mayStop(id(3))).isTrue();
        says(3, NO_QUORUM, "", "012");
        assertThat(health().state()).isEqualTo(State.DEGRADED);
        assertThat(health().ready()).isEqualTo(ids("012"));
    }

    @Test
    void aLiarCannotHideThatItDoesNotWork() {
        says(0, READY, "12", "");
        says(1, READY, "02", "");
        assertThat(health().health(id(3))).isEqualTo(DISPUTED);
        assertThat(health().mayStop(id(0))).isFalse();
        assertThat(health().mayStop(id(3))).isTrue();
    }

    @Test
    void aLiarCannotHideThatTheClusterStandsStill() {
        says(0, STALLED, "123", "");
        says(1, STALLED, "023", "");
        assertThat(health().state()).isEqualTo(State.UNAVAILABLE);
    }

    @Test
    void replicasThatAreCutOffDisputeNobody() {
        says(2, NO_QUORUM, "", "");
        says(3, NO_QUORUM, "", "");
        assertThat(health().health(id(0))).isEqualTo(READY);
    }

    @Test
    void noReplicaMayStopInFavorOfOneThatWasCaughtLying() {
        assertThat(health().mayStop(id(0))).isTrue();
        says(0, READY, "123", "3");
        says(1, READY, "023", "3");
        assertThat(health().state()).isEqualTo(State.DEGRADED);
        assertThat(health().mayStop(id(0))).isFalse();
        assertThat(health().mayStop(id(3))).isTrue();
    }

    @Test
    void aReplicaMayStopIfItSeesAQuorumWorkWithoutIt() {
        assertThat(ClusterHealth.mayStop(CONFIG, status(0, READY, "123", "123", "")))
                .isTrue();
        assertThat(List.of(
                        status(0, READY, "12", "123", ""),
                        status(0, READY, "123", "12", ""),
                        status(0, READY, "123", "123", "3"),
                        status(0, STALLED, "123", "123", "")))
                .noneMatch(own -> ClusterHealth.mayStop(CONFIG, own));
    }

    @Test
    void withAMissingLinkOnlyItsEndsMayStop() {
        says(2, READY, "13", "");
        assertThat(health())
                .hasToString(
                        "degraded: 4 of 4 replicas are ready, and 3 are needed; the link between replicas 0 and 2 is missing");
        assertThat(ids("0123")).filteredOn(health()::mayStop).isEqualTo(ids("02"));
    }

    @Test
    void aLinkIsMissingAsSoonAsItsConnectionIs() {
        answers.put(id(2), status(2, READY, "13", "013", ""));
        assertThat(health().missingLinks()).containsExactly(new ClusterHealth.Link(id(0), id(2)));
    }

    @Test
    void aPrimaryThatMakesABackupAbstainCannotTurnCallersAway() {
        answers.remove(id(0));
        says(3, ReplicaHealth.ABSTAINING, "012", "");
        assertThat(health().isServing()).isTrue();

        says(1, ReplicaHealth.STALLED, "023", "");
        assertThat(health().isServing()).isFalse();
    }
}
