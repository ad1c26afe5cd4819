package dev.quorate.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.usig.UsigDurability;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/**
 * A faulty primary of MinBFT passes on old CHECKPOINTs of the correct replicas, to push out their new ones. Then it falls silent.
 * Interval and window are the defaults, and the network loses and delays nothing.
 */
final class ReplayedCheckpointsTest {
    private final Scenario scenario = Scenario.minbft(3)
            .played(0)
            .usigs(UsigDurability.DURABLE)
            .limit(Limit.CLIENT_TIMEOUT, 3_600_000)
            .start();
    private final PlayedMinPrimary primary = new PlayedMinPrimary(scenario);

    @Test
    void twoCorrectReplicasOfThreeGoOn() {
        for (int checkpoint = 1; checkpoint <= 5; checkpoint++) {
            primary.fill(checkpoint, 1, 2);
        }
        assertThat(scenario.status(1).stable().value()).isEqualTo(5 * PlayedMinPrimary.K);

        // Both execute the whole window. The replays are timed so that nobody would hold both their votes for one
        // checkpoint.
        for (int checkpoint = 6; checkpoint <= 9; checkpoint++) {
            primary.fill(checkpoint, 1);
        }
        replay(1, 9);
        for (int checkpoint = 6; checkpoint <= 8; checkpoint++) {
            primary.fill(checkpoint, 2);
        }
        replay(2, 8);
        replay(1, 6);
        primary.fill(9, 2);

        scenario.client(0).invoke("put a 1");
        for (int seconds = 0; seconds < 30 && !scenario.client(0).isIdle(); seconds++) {
            scenario.runFor(Duration.ofSeconds(1));
        }

        assertThat(scenario.client(0).results())
                .as("results after 30 seconds%n1: %s%n2: %s", scenario.status(1), scenario.status(2))
                .hasSize(1);
    }

    /** Passes on five old CHECKPOINTs of a replica and one new one, again and again. */
    private void replay(int signer, int kept) {
        for (int round = 0; round < 6; round++) {
            for (int checkpoint : new int[] {1, 2, 3, 4, 5, kept}) {
                scenario.played(0).broadcast(primary.voteOf(signer, checkpoint).orElseThrow());
            }
        }
        scenario.runFor(Duration.ofMillis(1));
    }
}
