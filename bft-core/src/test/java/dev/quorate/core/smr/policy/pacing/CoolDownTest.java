package dev.quorate.core.smr.policy.pacing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Carryover;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.TestParts;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a replica measures its service and the checkpoint at 4, and which cool-down follows. */
class CoolDownTest extends TestParts {

    @ParameterizedTest
    @CsvSource({"10, 3, 6, 20", "10, 50, 20, 20", "150, 150, 200, 200"})
    void twiceTheLagIsBoundedByTheCheckpointsTimeAndTheClientsTimeout(
            int unstableTicks, long lagTicks, long here, long atMost) {
        executeUpTo(4);
        repeat(unstableTicks, () -> parts.coolDown.onTick(lagTicks));
        stable(4);
        parts.coolDown.onStable();
        assertThat(parts.coolDown.ticks()).isEqualTo(here);
        assertThat(parts.coolDown.mostTicks()).isEqualTo(atMost);
    }

    @ParameterizedTest
    @CsvSource({"5, true", "6, false"})
    void aCheckpointThatStaysUnstableAnnouncesACoolDownForThreeTimesTheLag(int ticks, boolean isComing) {
        executeUpTo(5);
        repeat(ticks, () -> parts.coolDown.onTick(2));
        assertThat(parts.coolDown.isComing(seq(6))).isEqualTo(isComing);
    }

    @Test
    void aBatchThatWaitsBehindASnapshotCausesACoolDown() {
        executeUpTo(4);
        schedule(batch(1));
        repeat(4, () -> bare.passInterval(false));
        stable(4);
        parts.coolDown.onStable();
        assertThat(parts.coolDown.isRunning()).isTrue();
    }

    @Test
    void aNewEpochErasesNeitherTheCoolDownNorTheLag() {
        Carryover last = new Carryover(
                Carryover.NONE.timing(),
                new Carryover.Judging(3, List.of(7L)),
                new Carryover.CoolDown(6, 20),
                Carryover.Ends.NONE,
                0,
                new TreeMap<>(),
                List.of(),
                List.of(),
                Map.of());
        bare.inherit(last);
        assertThat(parts.coolDown.carryover()).isEqualTo(last.coolDown());
        assertThat(parts.monitor.carryover()).isEqualTo(last.judging());
    }

    @Test
    void aProofWaitsForTheCoolDownOnlyWhileClientsCall() {
        parts.coolDown.inherit(new Carryover.CoolDown(100, 100));
        repeat(40, parts.checkpointPolicy::onTick);
        schedule(batch(1));
        bare.complete(new Event.Executed(seq(1), List.of(Result.ok(Bytes.EMPTY))));
        parts.checkpointPolicy.request(CheckpointPolicy.Reason.CLIENT, seq(1));
        assertThat(parts.checkpointPolicy.target(seq(1))).isEqualTo(seq(0));

        repeat(40, parts.checkpointPolicy::onTick);
        parts.checkpointPolicy.request(CheckpointPolicy.Reason.CLIENT, seq(1));
        assertThat(parts.checkpointPolicy.target(seq(1))).isEqualTo(seq(4));
    }

    /** Otherwise a backup that became the primary during a snapshot would head for the next one at once. */
    @Test
    void aProofAlsoWaitsForACheckpointWhoseCoolDownIsStillToCome() {
        executeUpTo(4);
        schedule(batch(1));
        parts.checkpointPolicy.request(CheckpointPolicy.Reason.CLIENT, seq(5));
        assertThat(parts.checkpointPolicy.target(seq(5))).isEqualTo(seq(0));

        stable(4);
        parts.checkpointPolicy.request(CheckpointPolicy.Reason.CLIENT, seq(5));
        assertThat(parts.checkpointPolicy.target(seq(5))).isEqualTo(seq(8));
    }

    /** A checkpoint for which a repaired replica has vouched wrongly may never become stable, while the next one does. */
    @ParameterizedTest
    @CsvSource({"99, 0", "100, 8"})
    void aProofWaitsForAnUnstableCheckpointNoLongerThanTheClientsTimeout(int ticks, long target) {
        executeUpTo(4);
        schedule(batch(1));
        repeat(ticks, () -> {
            parts.coolDown.onTick(0);
            parts.checkpointPolicy.onTick();
        });

        parts.checkpointPolicy.request(CheckpointPolicy.Reason.CLIENT, seq(5));
        assertThat(parts.checkpointPolicy.target(seq(5))).isEqualTo(seq(target));
    }
}
