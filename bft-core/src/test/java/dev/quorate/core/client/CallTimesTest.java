package dev.quorate.core.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class CallTimesTest {
    @Test
    void aCallThatOutlastedAStallMakesNobodyWaitAsLongForADeadReplica() {
        CallTimes times = new CallTimes();
        times.configure(ClientSteps.ofFourReplicas().cluster().config());

        times.onCall(Duration.ofSeconds(9).toNanos());

        assertThat(times.hedge(1_000_000).toNanos()).isEqualTo(times.configuredRetry());
    }
}
