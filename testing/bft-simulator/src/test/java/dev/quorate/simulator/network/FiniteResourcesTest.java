package dev.quorate.simulator.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.wire.Peer;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.Seeds;
import dev.quorate.simulator.journal.Journal;
import dev.quorate.simulator.kernel.Scheduler;
import dev.quorate.simulator.kernel.Seed;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The connections of a member share its uplink, its downlink and its processor. */
final class FiniteResourcesTest {
    /** With headers, such a frame takes 100 ms at {@link #WIDTH}. */
    private static final int FRAME_BYTES = 48_200;

    private static final int WIDTH = 500;

    private final List<Peer> members = Seeds.replicas(0, 1, 2);
    private final Scheduler scheduler = new Scheduler();
    private final SimNetwork network = new SimNetwork(scheduler, new Journal(10), new Seed(1), 3, 0);
    private final List<Long> arrivals = new ArrayList<>();

    FiniteResourcesTest() {
        members.forEach(member -> network.attach(member, new SimNetwork.Node() {
            @Override
            public void receive(Packet packet, long sentAtNanos) {
                arrivals.add(Math.round(scheduler.now() / 1e7) * 10);
            }

            @Override
            public void reconnected(Peer other) {}

            @Override
            public void disconnected(Peer other) {}
        }));
        network.narrow(members.get(0), WIDTH);
    }

    private void send(int from, int to, int bytes) {
        network.send(new Packet(members.get(from), Bytes.wrap(new byte[bytes])), members.get(to));
    }

    /** Rounded to 10 ms. */
    private List<Long> arrivalMillis() {
        while (scheduler.step(10_000_000_000L)) {
            // Nothing but frames is scheduled.
        }
        return arrivals;
    }

    @Test
    void connectionsShareTheUplinkFairly() {
        send(0, 1, FRAME_BYTES);
        send(0, 2, FRAME_BYTES);

        assertThat(arrivalMillis()).containsExactly(200L, 200L);
    }

    @Test
    void connectionsShareTheDownlinkButNotWithTheUplink() {
        send(1, 0, FRAME_BYTES);
        send(2, 0, FRAME_BYTES);
        send(0, 1, FRAME_BYTES);
        send(1, 2, FRAME_BYTES);

        assertThat(arrivalMillis()).containsExactly(0L, 100L, 200L, 200L);
    }

    @Test
    void shortFramesGetTheirShareOfTheDownlink() {
        send(1, 0, 10 * FRAME_BYTES);
        for (int millis = 0; millis < 200; millis++) {
            scheduler.at(millis * 1_000_000L, () -> send(2, 0, 40));
        }
        assertThat(arrivalMillis().get(199)).isEqualTo(200L);
    }

    @Test
    void aFramePassesTwoThinLinksAtOnce() {
        network.narrow(members.get(1), WIDTH);
        send(0, 1, FRAME_BYTES);

        assertThat(arrivalMillis()).containsExactly(100L);
    }

    @Test
    void aSmallFrameWaitsBehindALargeOne() {
        send(0, 1, 10 * FRAME_BYTES);
        send(0, 1, 1);

        assertThat(arrivalMillis()).containsExactly(1_000L, 1_000L);
    }

    @Test
    void aFullQueueLosesFrames() {
        network.setMaxQueuedBytes(2L * FRAME_BYTES);
        for (int i = 0; i < 5; i++) {
            send(0, 1, FRAME_BYTES);
        }

        assertThat(arrivalMillis()).containsExactly(100L, 200L);
    }

    @Test
    void theEndOfOneFaultLeavesAnotherInForce() {
        network.narrow(members.get(0), 1);
        network.widen(members.get(0), 1);
        send(0, 1, FRAME_BYTES);

        assertThat(arrivalMillis()).containsExactly(100L);
    }

    @Test
    void aSlowMachineHandlesOneFrameAfterTheOther() {
        network.setFrameNanos(members.get(2), 30_000_000);
        send(0, 2, 1);
        send(1, 2, 1);

        assertThat(arrivalMillis()).containsExactly(30L, 60L);
    }
}
