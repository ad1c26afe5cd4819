package dev.quorate.core.client.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.client.ClientParts;
import dev.quorate.core.client.ClientSteps;
import dev.quorate.core.wire.Sealer;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CallTimesTest {
    @Test
    void aStalledCallDoesNotInflateTheWaitForADeadReplica() {
        CallTimes times = new CallTimes();
        times.configure(ClientSteps.ofFourReplicas().cluster().config());

        times.onCall(Duration.ofSeconds(9).toNanos());

        assertThat(times.hedge(1_000_000).toNanos()).isEqualTo(times.configuredRetry());
    }

    @Test
    void deliveriesCountUpToHalfTheTimeoutAndOnlyInTheirEpoch() {
        ClusterConfig config = ClientSteps.ofFourReplicas().cluster().config();
        Links links = new Links(ClientSteps.SELF, 1, new ClientParts(), (type, call) -> Optional.empty(), replica -> 0);
        Probes probes = links.probes;
        Sealer sealer = ClientSteps.ofFourReplicas().cluster().clientSealer(2);
        links.configure(config, sealer);
        probes.onDelivered(new ReplicaId(0), Duration.ofSeconds(4).toNanos());
        probes.onDelivered(new ReplicaId(1), Duration.ofSeconds(4).toNanos());
        assertThat(Duration.ofNanos(probes.patience())).hasSeconds(5);
        links.configure(config, sealer);
        assertThat(probes.patience()).isZero();
    }

    @Test
    void theTimeOfACallCountsForFiveSeconds() {
        CallTimes times = new CallTimes();
        times.configure(ClientSteps.ofFourReplicas().cluster().config());
        times.onCall(7);

        times.setClock(Duration.ofSeconds(5).toNanos());
        assertThat(times.hedge(0)).hasNanos(7);
        times.setClock(times.now() + 1);
        assertThat(times.hedge(0)).isZero();
    }

    @Test
    void aLongReadWaitsHalfAsLongAgainForTheLastReplica() {
        ClientSteps client = ClientSteps.withFastReads();
        client.reads(11, "a").whatever();
        for (int i = 0; i < 40; i++) {
            client.waits(100).readTimerFires(1).sendsReadToAll(1, "a").whatever();
        }

        client.repliesToRead(0, 1, 5, "A").repliesToRead(1, 1, 5, "A").repliesToRead(2, 1, 4, "old");

        client.startsReadTimer(1, 2_000).nothingElse();
    }
}
