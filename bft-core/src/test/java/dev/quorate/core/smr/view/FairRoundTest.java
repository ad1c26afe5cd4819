package dev.quorate.core.smr.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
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

        assertThat(round.millis(200_000)).as("320,000 bytes take one retry").isEqualTo(limits.get(Limit.CLIENT_RETRY));
    }
}
