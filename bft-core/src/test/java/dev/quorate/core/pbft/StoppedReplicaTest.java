package dev.quorate.core.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.smr.Notice;
import org.junit.jupiter.api.Test;

/** A replica is stopped for a while, and its connections stay. When it goes on another one dies, so that it is needed. */
class StoppedReplicaTest {
    /**
     * It did not believe that the others were as far as they said, which was beyond its window, and asked nobody before its
     * idle interval was over. By then the primary was suspected.
     */
    @Test
    void itAsksAsSoonAsItHearsOfTheOthers() {
        Limits limits = Limits.defaults().with(Limit.CHECKPOINT_INTERVAL, 4).with(Limit.WINDOW, 8);
        LoopbackCluster cluster = new LoopbackCluster(ConfigAndKeys.of(Protocol.PBFT, 4, 1, limits));
        cluster.cutOff(3);
        for (int i = 0; i < 20; i++) {
            cluster.request(0, "before", 0);
            cluster.run();
        }
        cluster.tick(10); // It has just said where it is, and nobody heard that.
        cluster.heal(3);
        cluster.cutOff(1);
        for (int i = 0; i < 10; i++) {
            cluster.request(0, "after", 0, 2);
            cluster.tick(1);
        }
        cluster.tick(10);
        assertThat(cluster.executed(2)).hasSize(30);
        assertThat(cluster.executed(3)).hasSize(30);
        assertThat(cluster.notices(Notice.PrimarySuspected.class)).isEmpty();
    }
}
