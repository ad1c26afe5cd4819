package dev.quorate.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.wire.Sealer;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.simulator.network.Packet;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The history of {@link SlowPrimaryTest}, after which the slow replica rejoins until it is the first primary of an epoch. */
class SlowPrimaryReturnsTest {
    private static final int CLIENTS = 2;
    /** Twice what a call may take, and half of the view timeout: only complaints give the primary away. */
    private static final Duration DELAY = Duration.ofMillis(500);

    private static final Duration STEP = Duration.ofMillis(5);

    private final Scenario cluster = Scenario.pbft(4)
            .clients(CLIENTS)
            .limit(Limit.CHECKPOINT_INTERVAL, 16)
            .limit(Limit.WINDOW, 32)
            .start();

    @Test
    @DisplayName("P6 a slow primary that was replaced is replaced again when its REJOINs have brought it back")
    @Tag("long")
    void p6ASlowPrimaryIsReplacedInALaterEpochToo() throws InvalidKeyException {
        work(Duration.ofMillis(2200));
        int inGoodTimes = work(DELAY);
        Valve proposals = cluster.hold(Flow.of(PrePrepare.class).from(0));
        for (int i = 0; i < 20 && cluster.status(1).view().equals(View.ZERO); i++) {
            proposals.releaseNow();
            work(DELAY);
        }
        assertThat(cluster.status(1).view()).isEqualTo(new View(1));

        for (int i = 0; i < 1000 && cluster.config(1).epoch().renewals() < 4; i++) {
            rejoinWithoutReason();
            work(STEP);
            cluster.runFor(Duration.ofMillis(100));
        }
        assertThat(cluster.config(1).epoch().renewals()).isEqualTo(4);
        assertThat(cluster.status(1).view()).isEqualTo(View.ZERO);
        int atLast = 0;
        for (int i = 0; i < 20 && atLast <= inGoodTimes / 2; i++) {
            proposals.releaseNow();
            atLast = work(DELAY);
        }

        assertThat(atLast)
                .as(
                        "results in 0.5 s under %s; %d in good times",
                        cluster.status(1).primary(), inGoodTimes)
                .isGreaterThan(inGoodTimes / 2);
    }

    private void rejoinWithoutReason() throws InvalidKeyException {
        ClusterConfig config = cluster.config(1);
        Sealer sealer = new Sealer(
                config.clusterId(),
                config.epoch().code(),
                0,
                SignatureScheme.named(config.signatureScheme())
                        .signer(cluster.identity(0).key()));
        byte[] nonce = new byte[Rejoin.NONCE_BYTES];
        nonce[0] = (byte) config.epoch().renewals();
        Rejoin rejoin = new Rejoin(new ReplicaId(0), 1, 0, Bytes.wrap(nonce), Bytes.EMPTY);
        cluster.replica(1)
                .receive(
                        new Packet(
                                cluster.replica(0).peer(), sealer.seal(rejoin).frame()),
                        0);
    }

    private int work(Duration time) {
        int before = results();
        for (long left = time.toMillis(); left > 0; left -= STEP.toMillis()) {
            for (int i = 0; i < CLIENTS; i++) {
                if (cluster.client(i).isIdle()) {
                    cluster.client(i).invoke("put x " + i);
                }
            }
            cluster.runFor(STEP);
        }
        return results() - before;
    }

    private int results() {
        return IntStream.range(0, CLIENTS)
                .map(i -> cluster.client(i).results().size())
                .sum();
    }
}
