package dev.quorate.core.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.smr.Notice;
import org.junit.jupiter.api.Test;

/**
 * Only the primary has committed a batch, since votes were lost, and one of the others is dead. Two replicas would have to say
 * that it is committed, so the votes have to come again.
 */
class LostVotesTest {
    private final LoopbackCluster cluster = new LoopbackCluster(ConfigAndKeys.pbft(4));

    /** The primary answered each STATUS with what it had not committed only. It was suspected in the end. */
    @Test
    void aReplicaRepeatsItsVoteForWhatItHasCommitted() {
        cluster.cutOff(3);
        cluster.lose((from, to, message) -> from == 0 && message.type() == MessageType.COMMIT);
        for (int i = 0; i < 10; i++) {
            cluster.request(0, "a" + i, 0, 1, 2);
            cluster.run();
        }
        assertOthersFollowThePrimary(10);
    }

    @Test
    void thePrimaryRepeatsAProposalThatItHasCommitted() {
        cluster.lose((from, to, message) -> to == 2 || (from == 3 && to == 1 && message.type() == MessageType.COMMIT));
        cluster.request(0, "a", 0, 1, 2);
        cluster.run();
        cluster.cutOff(3);
        assertOthersFollowThePrimary(1);
    }

    private void assertOthersFollowThePrimary(int executed) {
        cluster.lose((from, to, message) -> false);
        assertThat(cluster.executed(0)).hasSize(executed);
        assertThat(cluster.executed(1)).isEmpty();
        cluster.tick(20);
        assertThat(cluster.executed(1)).hasSize(executed);
        assertThat(cluster.executed(2)).hasSize(executed);
        assertThat(cluster.notices(Notice.PrimarySuspected.class)).isEmpty();
    }
}
