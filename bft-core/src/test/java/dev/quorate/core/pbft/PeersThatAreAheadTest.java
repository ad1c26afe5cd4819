package dev.quorate.core.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.message.MessageType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * One replica misses position 4. Replica 3 falls silent, and replica 0 restarts from its state at 4, so only one peer can still
 * report what is committed there. The replica needs the COMMITs of both peers that are ahead.
 */
class PeersThatAreAheadTest extends FourReplicas {
    @ParameterizedTest(name = "replica {0} is behind, and the PREPARE from {1} to {2} is lost")
    @CsvSource({"2, 2, 1", "2, 0, 1", "1, 2, 0", "1, 0, 2"})
    void theyVoteAgainInTheNextView(int behind, int sender, int receiver) {
        execute(3);
        cluster.lose((from, to, m) -> to == behind || (from == 3 && m.type() == MessageType.CHECKPOINT));
        execute(1);
        loseTwoWitnesses();
        assertThat(cluster.executed(behind)).hasSize(3);
        cluster.lose((from, to, m) -> from == sender && to == receiver && m.type() == MessageType.PREPARE);
        cluster.deliverDisconnect(1, 0);
        cluster.deliverDisconnect(2, 0);
        cluster.run();
        cluster.deliverConnect(1, 0);
        cluster.deliverConnect(2, 0);
        cluster.run();
        for (int i = 0; i < 5 && cluster.status(0).primary().value() != 1; i++) {
            cluster.tick(1);
        }
        assertThat(cluster.status(0).primary().value()).isEqualTo(1);
        cluster.tick(3);

        catchesUp(behind);
    }

    @Test
    void oneThatExecutedWithoutTheProposalGetsIt() {
        execute(3);
        cluster.lose((from, to, m) -> (to == 1 && m.type() == MessageType.PRE_PREPARE)
                || (from == 3 && m.type() == MessageType.CHECKPOINT)
                || (to == 2 && m.type() == MessageType.COMMITTED)
                || (to == 2 && from == 3 && m.type() == MessageType.COMMIT));
        execute(1);
        for (int i = 0; i < 6 && cluster.executed(1).size() < 4; i++) {
            cluster.tick(1);
        }
        assertThat(cluster.executed(1)).hasSize(4);
        assertThat(cluster.executed(2)).hasSize(3);
        loseTwoWitnesses();

        catchesUp(2);
    }

    private void loseTwoWitnesses() {
        cluster.cutOff(3);
        cluster.restart(0);
        cluster.run();
    }

    private void catchesUp(int behind) {
        cluster.lose((from, to, m) -> false);
        cluster.tick(300);
        assertThat(cluster.executed(behind)).hasSize(4);
    }
}
