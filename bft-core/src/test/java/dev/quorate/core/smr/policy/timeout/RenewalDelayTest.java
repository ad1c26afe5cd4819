package dev.quorate.core.smr.policy.timeout;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.smr.Carryover;
import dev.quorate.core.smr.TestParts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Five idle status intervals are fifty ticks. */
class RenewalDelayTest extends TestParts {
    @ParameterizedTest
    @CsvSource({"1, 50", "2, 100", "3, 200", "5, 800", "8, 800"})
    void theDelayDoublesWithEachRejoinOfTheSameReplicaUpToFourTimes(int rejoins, int ticks) {
        List<Integer> rejoined = new ArrayList<>(Collections.nCopies(rejoins, 2));
        rejoined.add(3);
        Carryover none = Carryover.NONE;
        RenewalDelay delay = new RenewalDelay(keys.config());
        delay.inherit(new Carryover(
                none.timing(),
                none.judging(),
                none.coolDown(),
                afterRejoinsOf(rejoined),
                0,
                none.chunks(),
                List.of(),
                List.of(),
                Map.of()));

        repeat(ticks - 1, delay::onTick);
        assertThat(delay.permits(id(2))).isFalse();
        assertThat(delay.permitsEverywhere(id(2))).isFalse();
        assertThat(delay.permits(id(3))).as("it has rejoined once").isEqualTo(ticks > 50);

        delay.onTick();
        assertThat(delay.permits(id(2))).isTrue();
        assertThat(delay.permitsEverywhere(id(2))).isTrue();
    }

    @Test
    void aNewMemberBlamesNoPrimaryThatRemembersMoreRejoins() {
        RenewalDelay delay = new RenewalDelay(keys.renewedAt(seq(4)).config());

        repeat(799, delay::onTick);
        assertThat(delay.permits(id(2))).isTrue();
        assertThat(delay.permitsEverywhere(id(2))).isFalse();
        delay.onTick();
        assertThat(delay.permitsEverywhere(id(2))).isTrue();
    }
}
