package dev.quorate.core.pbft;

import static dev.quorate.core.pbft.Steps.backup;
import static dev.quorate.core.pbft.Steps.batch;
import static dev.quorate.core.pbft.Steps.prePrepare;
import static dev.quorate.core.pbft.Steps.seq;
import static dev.quorate.core.pbft.ViewMessages.prepared;
import static dev.quorate.core.pbft.ViewMessages.signed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.message.Batch;
import dev.quorate.core.quorum.VoteCollector;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which batches one position keeps. */
class SlotTest {
    private final Slot slot = new Slot(seq(1), VoteCollector::new);
    private final Steps clients = backup(1);
    private final Batch batch = batch(clients.request(0, 1, "a"));
    private final Batch other = batch(clients.request(0, 1, "a longer one"));

    private static Batch unverified(Batch batch) {
        return new Batch(Optional.empty(), batch.requests(), batch.values(), batch.encoded(), batch.digest(), false);
    }

    @Test
    void x4OnlyTheBatchesOfTheProposalTheCertificateAndTheDecisionAreKept() {
        assertThat(slot.offer(batch)).isFalse();
        slot.proposal = signed(prePrepare(1, 1, batch));
        slot.certificate = prepared(0, 1, batch(), 1, 2);
        assertThat(slot.offer(other)).isFalse();
        slot.decided = other.digest();

        assertThat(List.of(slot.offer(batch), slot.offer(other), slot.offer(batch())))
                .containsOnly(true);
        assertThat(slot.bytes())
                .isEqualTo(batch.encoded().length() + other.encoded().length());

        slot.startOver();
        slot.dropUnwanted();
        assertThat(slot.batch(batch.digest())).isEmpty();
        assertThat(slot.committedBatch()).contains(other);
    }

    @Test
    void onlyAVerifiedCopyReplacesOneThatIsNot() {
        slot.proposal = signed(prePrepare(0, 1, batch));

        assertThat(Stream.of(unverified(batch), unverified(batch), batch, batch, unverified(batch))
                        .map(slot::offer))
                .containsExactly(true, false, true, false, false);
    }

    @Test
    void theDecidedBatchIsMissedFirstAndTheNullBatchNever() {
        slot.proposal = signed(prePrepare(0, 1, batch));
        slot.decided = other.digest();
        assertThat(slot.missing()).contains(other.digest());

        slot.offer(other);
        assertThat(slot.missing()).contains(batch.digest());

        slot.proposal = signed(prePrepare(1, 1, batch()));
        assertThat(slot.missing()).isEmpty();
    }
}
