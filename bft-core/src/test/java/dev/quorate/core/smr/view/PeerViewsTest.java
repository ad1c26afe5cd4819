package dev.quorate.core.smr.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class PeerViewsTest {
    private static final ReplicaId PEER = new ReplicaId(2);

    private final PeerViews peers = new PeerViews();

    @Test
    void onlyAHigherViewIsNews() {
        assertThat(LongStream.of(2, 2, 1, 3).mapToObj(view -> peers.hasBeenIn(PEER, new View(view))))
                .containsExactly(true, false, false, true);
    }

    @Test
    void aPeerThatHasGoneBackCountsForItsLowerView() {
        peers.hasBeenIn(PEER, new View(5));

        peers.isNotBeyond(PEER, new View(3));
        peers.isNotBeyond(PEER, new View(4));

        assertThat(peers.wantedBy(1)).isEqualTo(new View(3));
    }
}
