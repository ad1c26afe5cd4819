package dev.quorate.core.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.ViewChange;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a VIEW-CHANGE is sent again. */
final class RepeatedViewChangeTest {
    @Test
    void twoOfSevenThatHaveLeftBecomeQuiet() {
        ConfigAndKeys keys = ConfigAndKeys.of(Protocol.PBFT, 7, 1, Limits.defaults(), false);
        LoopbackCluster cluster = new LoopbackCluster(keys);
        for (int to = 1; to <= 2; to++) {
            for (int from = 4; from <= 6; from++) {
                cluster.deliver(to, keys.replicaSealer(from).seal(new ReqViewChange(new ReplicaId(from), new View(1))));
            }
        }
        cluster.tick(100);
        assertThat(cluster.status(2).view()).isEqualTo(new View(1));
        assertThat(cluster.status(3).view()).isEqualTo(View.ZERO);
        List<String> repeated = new ArrayList<>();
        cluster.lose((from, to, message) -> {
            if (message instanceof ViewChange) {
                repeated.add(from + ">" + to);
            }
            return false;
        });
        cluster.tick(100);
        assertThat(repeated).isEmpty();
    }

    @Test
    void aViewChangeCompletesThoughAllFirstCopiesAreLost() {
        ConfigAndKeys keys = ConfigAndKeys.of(Protocol.PBFT, 4, 1, Limits.defaults(), false);
        LoopbackCluster cluster = new LoopbackCluster(keys);
        cluster.cutOff(0);
        cluster.lose((from, to, message) -> to == 1 || message instanceof ViewChange);
        cluster.request(0, "x", 2, 3);
        cluster.tick(40);
        cluster.restart(2);
        cluster.lose((from, to, message) -> message instanceof ReqViewChange);
        cluster.tick(25);
        assertThat(cluster.executed(1)).hasSize(1);
    }

    /** Its STATUS draws the repetition, and has become rare by then. */
    @Test
    void aPrimaryThatHasGatheredForLongGetsALostViewChangeInTime() {
        LoopbackCluster cluster = new LoopbackCluster(ConfigAndKeys.of(Protocol.PBFT, 4, 1, Limits.defaults(), false));
        cluster.cutOff(0);
        cluster.cutOff(3);
        cluster.lose((from, to, message) -> message instanceof ViewChange);
        cluster.request(0, "x", 1, 2);
        cluster.tick(20);
        cluster.lose((from, to, message) -> false);
        cluster.tick(45);

        cluster.heal(3);
        cluster.tick(30);

        assertThat(cluster.executed(1)).hasSize(1);
        assertThat(cluster.status(1).view()).isEqualTo(new View(1));
    }
}
