package dev.quorate.core.pbft;

import static dev.quorate.core.pbft.Steps.batch;
import static dev.quorate.core.pbft.Steps.prePrepare;
import static dev.quorate.core.pbft.Steps.prepare;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.wire.Batches;
import org.junit.jupiter.api.Test;

/** The votes that a replica need not verify. */
class SparedWorkTest {
    @Test
    void aPrepareIsSurplusOnlyIfItAddsToACertificateOfThisView() {
        Steps backup = Steps.backup(1);
        Batch batch = batch(backup.request(0, 1, "a"));
        Prepare third = prepare(3, 0, 1, batch);
        assertThat(backup.isSurplus(third)).isFalse();
        assertThat(backup.after(prePrepare(0, 1, batch)).isSurplus(third)).isFalse();

        assertThat(backup.after(prepare(2, 0, 1, batch)).isSurplus(third)).isTrue();
        assertThat(backup.isSurplus(prepare(3, 1, 1, batch))).isFalse();
        assertThat(backup.isSurplus(prepare(3, 0, 1, Batches.nullBatch()))).isFalse();
    }
}
