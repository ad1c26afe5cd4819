package dev.quorate.core.smr.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.SequenceNumber;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class CheckpointWaitTest {
    @Test
    @DisplayName("an interval counts if nothing was ordered although somebody waits for the next checkpoint")
    void countsIntervalsInWhichNothingIsOrdered() {
        CheckpointWait wait = new CheckpointWait();
        SequenceNumber stable = new SequenceNumber(4);
        SequenceNumber five = stable.next();
        wait.onTick(true, stable, true, stable);
        assertThat(wait.onTick(true, stable, true, stable)).isEqualTo(1);
        assertThat(wait.onTick(true, stable, true, stable)).isEqualTo(2);
        assertThat(wait.onTick(true, stable, true, five))
                .as("a null batch, too")
                .isZero();
        assertThat(wait.onTick(true, stable, false, five)).isZero();
        assertThat(wait.onTick(true, stable, true, five)).isEqualTo(1);
        wait.startOver();
        assertThat(wait.onTick(true, stable, true, five)).isEqualTo(1);
        assertThat(wait.onTick(true, five, true, five)).isZero();
        assertThat(wait.onTick(true, five, true, five)).isEqualTo(1);
        assertThat(wait.onTick(false, five, true, five)).isZero();
    }
}
