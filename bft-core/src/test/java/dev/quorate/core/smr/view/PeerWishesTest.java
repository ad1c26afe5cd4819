package dev.quorate.core.smr.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.View;
import dev.quorate.core.smr.TestParts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What replica 1 of four concludes from the views that its peers want. The timeout is ten status intervals. */
class PeerWishesTest extends TestParts {
    private static final View WANTED = new View(2);

    private final Synchronizer synchronizer = parts.synchronizer;

    @ParameterizedTest
    @CsvSource({"10, 2", "11, 0"})
    void aWishCountsForATimeoutAfterItWasLastRepeated(int ticks, long view) {
        synchronizer.onPeerViewRequest(id(2), WANTED);
        repeat(5, () -> synchronizer.onTick(0));
        synchronizer.onPeerViewRequest(id(2), WANTED);
        repeat(ticks, () -> synchronizer.onTick(0));
        synchronizer.onPeerViewRequest(id(3), WANTED);
        assertThat(synchronizer.view()).isEqualTo(new View(view));
    }

    @Test
    void aReplicaGathersUntilAQuorumHasReachedItsView() {
        synchronizer.onPeerViewRequest(id(2), WANTED);
        synchronizer.onPeerView(id(3), WANTED);
        assertThat(synchronizer.isGathering()).isTrue();
        synchronizer.onPeerView(id(2), WANTED);
        assertThat(synchronizer.isGathering()).isFalse();
    }

    @Test
    void aPeerThatAsksIsNeededOnlyIfItCompletesAQuorum() {
        synchronizer.onPeerViewRequest(id(2), WANTED);
        assertThat(synchronizer.needsThoseWhoAsk()).isFalse();
        synchronizer.onDisconnected(id(3));
        assertThat(synchronizer.needsThoseWhoAsk()).isTrue();
        synchronizer.onDisconnected(id(2));
        assertThat(synchronizer.needsThoseWhoAsk()).isFalse();
    }
}
