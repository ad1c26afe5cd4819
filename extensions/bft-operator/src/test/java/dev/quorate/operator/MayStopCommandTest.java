package dev.quorate.operator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Versions;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.Patience;
import org.junit.jupiter.api.Test;

class MayStopCommandTest {
    private static final String LONG = String.valueOf(Patience.LIMIT.toSeconds());

    private final Terminal terminal = new Terminal();

    @Test
    void aRollingRestartWaitsForTheReplicaBefore() {
        try (TestCluster cluster = TestCluster.of(Nothing::new).clients(1).open()) {
            String dir = cluster.folder().path().toString();
            assertThat(terminal.expect(0, "status", dir, "--healthy", "--timeout", LONG))
                    .contains("; epoch 0, level " + cluster.config().versions().level() + ", service version 0")
                    .containsPattern("\n3 .* " + Versions.oldestLevel() + "-" + Versions.newestLevel() + " +0 +ready")
                    .contains("healthy: 4 of 4 replicas are ready, and 3 are needed");
            assertThat(terminal.expect(2, "may-stop", dir, "7")).contains("there is no replica 7");

            cluster.kill(3);
            assertThat(terminal.expect(1, "may-stop", dir, "2", "--timeout", "0"))
                    .contains("replica 2 must not stop now: 3 others have to be ready, but ")
                    .contains("replica 3 is not (it does not answer)");
            terminal.expect(1, "status", dir, "--healthy", "--timeout", "0.2");
            // The command waits for the dead replica until its timeout, so that is short. A live one may miss it, too.
            Patience.eventually()
                    .untilAsserted(() -> assertThat(terminal.expect(0, "status", dir, "--timeout", "1"))
                            .contains("3 of 4 replicas answered; 3 are needed to go on")
                            .containsOnlyOnce("no answer"));

            cluster.start(3);
            assertThat(terminal.expect(0, "may-stop", dir, "2", "--timeout", LONG))
                    .contains("replica 2 may stop");
        }
    }
}
