package dev.quorate.core.client.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.RecordingSigner;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.client.ClientSteps;
import dev.quorate.core.client.ClientTimer;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.Result;
import dev.quorate.core.wire.Authenticators;
import dev.quorate.core.wire.Sealer;
import dev.quorate.crypto.Bytes;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Questions are signed like calls, so a repeated one must not occupy an external signer again. */
class RepeatedQuestionsTest {
    private final ClientSteps client = ClientSteps.withManyOutstanding().showsReservations();
    private final RecordingSigner signer = new RecordingSigner(client.cluster().client(2));

    @BeforeEach
    void useExternalKey() {
        ClusterConfig config = client.cluster().config();
        client.on(new ClientEvent.EpochBegan(
                        config,
                        Sealer.ofClient(
                                config,
                                ClientSteps.SELF,
                                signer,
                                Authenticators.of(config, client.cluster().client(2)))))
                .whatever();
    }

    private List<Request> sentOn(ClientTimer.Kind timer) {
        return ClientSteps.messagesIn(
                client.on(new ClientEvent.TimerFired(new ClientTimer(timer, 0))).take(), Request.class);
    }

    @Test
    void aReservationIsSignedOnceHoweverOftenAReplicaReconnects() {
        client.invokes(1, "x".repeat(Links.BULK_BYTES + 1))
                .whatever()
                .regains(3)
                .whatever();
        int signatures = signer.lengths().size();

        assertThat(sentOn(ClientTimer.Kind.ADMISSION)).hasSize(1);
        assertThat(ClientSteps.messagesIn(client.regains(3).take(), Request.class))
                .hasSize(1);

        assertThat(signer.lengths()).hasSize(signatures);
    }

    @Test
    void onlyANewProbeIsSigned() {
        client.invokes(1, "a").whatever().waits(100).whatever();
        for (int probes = 1; probes <= 20; probes++) { // More than they have ids.

            Request probe = sentOn(ClientTimer.Kind.COMPLAIN).get(0);
            assertThat(sentOn(ClientTimer.Kind.COMPLAIN)).containsExactly(probe);
            for (int replica = 1; replica < 4; replica++) {
                client.repliesTo(replica, 0, probe.id(), Result.ok(Bytes.EMPTY)).whatever();
            }

            assertThat(signer.lengths()).hasSize(1 + probes);
        }
    }
}
