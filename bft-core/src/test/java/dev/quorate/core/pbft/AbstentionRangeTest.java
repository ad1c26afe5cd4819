package dev.quorate.core.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Unsigned;
import dev.quorate.core.View;
import dev.quorate.core.message.Message;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.wire.Verified;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which votes a replica may have forgotten in a crash. The window has eight positions. */
class AbstentionRangeTest extends TestParts {

    @Test
    void aDoubtCoversTheLatestStoredViewAndTheWindowOfTheLatestStoredCheckpoint() {
        List<Verified<? extends Message>> records = List.of(
                sealed(ViewMessages.newView(2)),
                sealed(ViewMessages.stable(1, 8, Unsigned.ROOT)),
                sealed(ViewMessages.newView(1)),
                sealed(ViewMessages.stable(1, 4, Unsigned.ROOT)),
                sealed(ViewMessages.viewChange(1, 3)));
        AbstentionRange doubt = AbstentionRange.after(records, keys.config());

        assertThat(doubt.covers(new View(2), seq(16))).isTrue();
        assertThat(doubt.covers(new View(2), seq(17))).isFalse();
        assertThat(doubt.covers(new View(3), seq(16))).isFalse();
    }

    @Test
    void withoutRecordsADoubtCoversTheFirstWindowOfItsEpoch() {
        ClusterConfig renewed = keys.renewedAt(seq(4)).config();
        assertThat(AbstentionRange.after(List.of(), renewed))
                .isEqualTo(new AbstentionRange(renewed.epoch().code(), View.ZERO, seq(12)));
    }
}
