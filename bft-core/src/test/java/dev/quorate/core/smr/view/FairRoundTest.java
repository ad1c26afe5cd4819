package dev.quorate.core.smr.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limits;
import org.junit.jupiter.api.Test;

class FairRoundTest {

    @Test
    void aRequestWaitsForAtMostItsOwnSizeOfEachRecentClient() {
        Limits limits = Limits.defaults();
        FairRound round = new FairRound(limits, 4);
        round.onOrdered(new ClientId(0), 1_000_000);
        for (int tick = 0; tick < 50; tick++) {
            round.onTick();
        }
        round.onOrdered(new ClientId(1), 120_000);

        assertThat(round.millis(200_000))
                .as("three copies of 320,000 bytes at 1 MB/s")
                .isEqualTo(960);
    }
}
