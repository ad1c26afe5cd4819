package dev.quorate.simulator.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.BatchBody;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.wire.Batches;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RepeatsCheckerTest {
    private static final ReplicaId PRIMARY = new ReplicaId(0);
    private static final Batch BATCH = Batches.nullBatch();

    private static List<Object> bodiesAt(long position) {
        SequenceNumber at = new SequenceNumber(position);
        return Stream.of(
                        new PrePrepare(PRIMARY, View.ZERO, at, BATCH.digest(), Optional.of(BATCH)),
                        new MinPrepare(PRIMARY, View.ZERO, at, BATCH.digest(), 0, Optional.of(BATCH)),
                        new BatchBody(new ReplicaId(1), at, BATCH))
                .map(RepeatsChecker::body)
                .toList();
    }

    @Test
    void allMessagesThatBringAPositionItsBatchAreCopies() {
        assertThat(bodiesAt(43)).containsOnly(bodiesAt(43).getFirst());
    }

    @Test
    void theSameBatchAtAnotherPositionIsNoCopy() {
        assertThat(bodiesAt(43)).doesNotContainAnyElementsOf(bodiesAt(44));
    }
}
