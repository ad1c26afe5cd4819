package dev.quorate.simulator.scenario;

import static dev.quorate.simulator.scenario.Scripts.LATER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.simulator.node.CoreFactory;
import dev.quorate.simulator.node.Ending;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** In MinBFT, a replica that has lost its store cannot say so before it has a new USIG. Its peers must not count on it meanwhile. */
final class RejoinHealthTest {
    private static final int VICTIM = 2;
    private static final ReplicaId ID = new ReplicaId(VICTIM);

    private final Scenario scenario = RejoinScripts.small(1, Protocol.MINBFT, CoreFactory.PRODUCTION)
            .clients(2)
            .start();

    private void warmUp() {
        RejoinScripts.execute(scenario, 5);
        scenario.runFor(Duration.ofSeconds(3));
        assertThat(working()).contains(ID);
    }

    private List<ReplicaId> working() {
        return scenario.replica(0).reportedStatus().orElseThrow().workingPeers();
    }

    private void askForChange() {
        ClusterChange change = ClusterChange.of(scenario.config(0)).limit(Limit.PIPELINE_DEPTH, 2);
        scenario.client(1).change(RejoinScripts.sign(scenario, change));
    }

    /** Its peers notice, as they do when a process ends. */
    private void kill() {
        scenario.replica(VICTIM).crash(Ending.KILLED);
        scenario.replica(0).disconnected(scenario.replica(VICTIM).peer());
        scenario.replica(1).disconnected(scenario.replica(VICTIM).peer());
    }

    private void restartEmpty() {
        scenario.replica(VICTIM).restart(false);
        scenario.restart(VICTIM);
    }

    /** A renewal blocks the replica's thread. A pause stands for that. Returns for how long it then counts as working. */
    private long millisAsWorkingDuringSlowRenewal() {
        scenario.runFor(Duration.ofMillis(50));
        assertThat(scenario.status(VICTIM).rejoining()).isPresent();
        scenario.replica(VICTIM).pause();
        long millis = 0;
        for (int i = 0; i < 100; i++) {
            scenario.runFor(Duration.ofMillis(100));
            millis += working().contains(ID) ? 100 : 0;
        }
        return millis;
    }

    @Test
    void aQuickRestartWithoutTheStoreIsNoWorkingPeer() {
        warmUp();
        kill();
        scenario.runFor(Duration.ofMillis(500));
        restartEmpty();
        assertThat(millisAsWorkingDuringSlowRenewal()).isLessThanOrEqualTo(1000);
    }

    /** Its USIG is unreachable, so each start ends at the first tick. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReplicaThatKeepsFailingBeforeItsRejoinIsNoWorkingPeer(boolean peersNotice) {
        warmUp();
        for (int start = 0; start < 15; start++) {
            if (peersNotice) {
                kill();
            } else {
                scenario.replica(VICTIM).crash(Ending.KILLED);
            }
            scenario.runFor(Duration.ofMillis(500));
            scenario.replica(VICTIM).restart(start > 0);
            scenario.restart(VICTIM);
            scenario.runFor(Duration.ofMillis(90));
        }
        assertThat(working()).doesNotContain(ID);
    }

    /** A change ends the epoch while its REJOIN waits. */
    @Test
    void aReplicaThatKeepsUpAndStillRejoinsInTheNextEpochIsNoWorkingPeer() {
        warmUp();
        kill();
        scenario.runFor(Duration.ofSeconds(7));
        restartEmpty();
        scenario.runUntil(() -> scenario.status(VICTIM).rejoining().isEmpty(), LATER);
        kill();
        restartEmpty();
        // Its second REJOIN has to wait for five idle status intervals. Meanwhile it catches up.
        scenario.runFor(Duration.ofSeconds(3));
        assertThat(scenario.status(VICTIM).rejoining()).isPresent();
        assertThat(working()).doesNotContain(ID);
        askForChange();
        scenario.runUntil(() -> scenario.config(VICTIM).epoch().number() == 1, LATER);
        assertThat(millisAsWorkingDuringSlowRenewal()).isZero();
    }
}
