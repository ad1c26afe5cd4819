package dev.quorate.core.smr.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.policy.pacing.CheckpointPolicy;
import dev.quorate.core.wire.Batches;
import dev.quorate.crypto.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a primary heads for a checkpoint, and when a backup expects that. */
class CheckpointReasonsTest extends TestParts {
    private void pass(int ticks) {
        repeat(ticks, parts.checkpointPolicy::onTick);
    }

    private boolean grants(long checkpoint) {
        parts.checkpointPolicy.request(CheckpointPolicy.Reason.CLIENT, seq(checkpoint));
        return target().equals(seq(checkpoint));
    }

    private SequenceNumber target() {
        return parts.checkpointPolicy.target(parts.window.low());
    }

    @ParameterizedTest
    @CsvSource({"22, 1", "23, 2", "110, 3"})
    void theRestBeginsWhenTheCheckpointIsStableAndGrowsWithThePadding(int interval, int restTicks) {
        Limits limits = SMALL.with(Limit.WINDOW, 2 * interval).with(Limit.CHECKPOINT_INTERVAL, interval);
        use(ConfigAndKeys.of(Protocol.PBFT, 4, 1, limits), new CommonParts());
        assertThat(grants(interval)).isTrue();
        pass(10);
        stable(interval);

        pass(restTicks - 1);
        assertThat(grants(2L * interval)).isFalse();
        pass(1);
        assertThat(grants(2L * interval)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"MINBFT, 8", "PBFT, 0"})
    void onlyMinBftHeadsForACheckpointAfterARenewal(Protocol protocol, long checkpoint) {
        use(ConfigAndKeys.of(protocol, 4, 1, SMALL).renewedAt(seq(4)), new CommonParts());
        parts.checkpointPolicy.requestWhatIsDue();
        assertThat(target()).isEqualTo(seq(checkpoint));
    }

    @ParameterizedTest
    @CsvSource({"1, true, 4", "1, false, 0", "0, true, 0"})
    void onlyThePrimaryHeadsForACheckpointWhenItsMapHasShrunk(long view, boolean hasShrunk, long checkpoint) {
        parts.synchronizer.resume(new View(view), true);
        executeUpTo(1);
        bare.handle(new Event.Scrubbed(hasShrunk));
        assertThat(target()).isEqualTo(seq(checkpoint));
    }

    @Test
    void aWantedCheckpointIsOverdueFromTheEndOfTheRestUntilItIsReached() {
        Request proof = new Request(new RequestId(new ClientId(1), 1, 1), Bytes.EMPTY, Request.Kind.CHECKPOINT);
        schedule(Batches.of(List.of(request(0, 1, 1), keys.clientSealer(1).seal(proof)), 0, Bytes.EMPTY, Bytes.EMPTY));
        pass(2);
        assertThat(parts.checkpointPolicy.overdue()).isEqualTo(seq(0));
        pass(1);
        assertThat(parts.checkpointPolicy.overdue()).isEqualTo(seq(4));
        repeat(3, () -> schedule(Batches.nullBatch()));
        assertThat(parts.checkpointPolicy.overdue()).isEqualTo(seq(0));
    }
}
