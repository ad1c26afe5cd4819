package dev.quorate.core.smr.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.pbft.LoopbackCluster;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** How much a primary may propose before the next checkpoint: here 256 KiB in each section of 8 positions. */
class ProposedBytesTest {
    private static final int OPERATION = 60_000;
    private static final int REQUESTS = 32;

    private static final Limits LIMITS = Limits.defaults()
            .with(Limit.CHECKPOINT_INTERVAL, 8)
            .with(Limit.WINDOW, 32)
            .with(Limit.WINDOW_BYTES, 1 << 20)
            .with(Limit.MAX_OPERATION_BYTES, OPERATION)
            .with(Limit.MAX_BATCH_BYTES, 1)
            .with(Limit.MAX_BATCH_REQUESTS, 16);

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @DisplayName("X4 a primary with large requests fills up with null batches to the next checkpoint, and nobody waits")
    @Tag("slow")
    void x4LargeRequests(Protocol protocol) {
        ConfigAndKeys keys = ConfigAndKeys.of(protocol, 4, 1, LIMITS);
        LoopbackCluster cluster = new LoopbackCluster(keys);
        for (long number = 1; number <= REQUESTS; number++) {
            Verified<Request> request = request(keys, number);
            for (int replica = 0; replica < 4; replica++) {
                cluster.deliver(replica, request);
            }
        }
        cluster.tick(10);
        assertThat(cluster.executed(3)).hasSize(REQUESTS);
        // Five requests in eight positions: the fifth one uses up the section's share.
        assertThat(cluster.status(3).executed().value()).isGreaterThanOrEqualTo(REQUESTS / 5 * 8);
        assertThat(cluster.notices(Notice.PrimarySuspected.class)).isEmpty();
    }

    /**
     * A faulty primary used to fill the backups' memory with a window of the largest batches: they were bounded in number
     * only.
     */
    @Test
    @DisplayName("X4 a backup refuses what no correct primary proposes, and suspects its sender")
    void x4ABackupRefusesWhatIsTooMuch() {
        ConfigAndKeys keys = ConfigAndKeys.of(Protocol.PBFT, 4, 1, LIMITS);
        LoopbackCluster cluster = new LoopbackCluster(keys);
        int accepted = 0;
        for (long at = 1; at <= 8; at++) {
            Batch batch = Batches.of(List.of(request(keys, at)), 0, Bytes.EMPTY, Bytes.EMPTY);
            cluster.deliver(
                    1,
                    keys.replicaSealer(0)
                            .seal(new PrePrepare(
                                    new ReplicaId(0),
                                    View.ZERO,
                                    new SequenceNumber(at),
                                    batch.digest(),
                                    Optional.of(batch))));
            accepted = cluster.status(1).ordered().equals(new SequenceNumber(at)) ? accepted + 1 : accepted;
        }
        long most = LIMITS.sectionBytes() + LIMITS.maxProposalBytes();
        assertThat((long) accepted * OPERATION).isBetween(LIMITS.sectionBytes(), most);
        assertThat(accepted).isLessThan(8);
        assertThat(cluster.notices(Notice.Rejected.class))
                .anyMatch(rejected -> rejected.reason() == RejectionReason.QUOTA_EXCEEDED);
        assertThat(cluster.notices(Notice.PrimarySuspected.class)).isNotEmpty();
    }

    @Test
    @DisplayName("in whatever order they come, what a correct primary proposed fits")
    void theOrderDoesNotMatter() {
        ProposedBytes primary = new ProposedBytes(LIMITS);
        ProposedBytes backup = new ProposedBytes(LIMITS);
        int last = 0;
        for (long at = 1; primary.hasCapacity(View.ZERO, new SequenceNumber(at)); at++) {
            last = at == 5 ? LIMITS.maxProposalBytes() : OPERATION;
            primary.add(View.ZERO, new SequenceNumber(at), last);
        }
        assertThat(last).isEqualTo(LIMITS.maxProposalBytes());
        for (long at = 5; at >= 1; at--) {
            int length = at == 5 ? last : OPERATION;
            assertThat(backup.fits(View.ZERO, new SequenceNumber(at), length)).isTrue();
            backup.add(View.ZERO, new SequenceNumber(at), length);
        }
        assertThat(backup.fits(View.ZERO, new SequenceNumber(6), OPERATION)).isFalse();
        assertThat(backup.fits(View.ZERO, new SequenceNumber(9), OPERATION)).isTrue();
        assertThat(backup.fits(new View(1), new SequenceNumber(6), OPERATION)).isTrue();
    }

    @Test
    void x4BatchesCountWithWhatTheyTakeOfTheHeap() {
        ProposedBytes backup = new ProposedBytes(Limits.defaults());
        int awkward = 513 << 10;
        int accepted = 0;
        for (SequenceNumber at = new SequenceNumber(1); backup.fits(View.ZERO, at, awkward); at = at.next()) {
            backup.add(View.ZERO, at, awkward);
            accepted++;
        }
        assertThat(accepted).as("a quarter of 64 MiB, and the largest proposal").isEqualTo(16 + 4);
    }

    @Test
    void theLargestBatchAndTheNullBatchesAfterItFitHoweverMuchOfTheHeapItWastes() {
        Limits limits = Limits.defaults();
        ProposedBytes proposed = new ProposedBytes(limits);
        SequenceNumber at = new SequenceNumber(1);
        for (long bytes = OPERATION; bytes < limits.sectionBytes(); bytes += OPERATION) {
            proposed.add(View.ZERO, at, OPERATION);
        }
        assertThat(proposed.hasCapacity(View.ZERO, at)).isTrue();
        assertThat(proposed.fits(View.ZERO, at, limits.maxProposalBytes())).isTrue();

        proposed.add(View.ZERO, at, limits.maxProposalBytes());

        assertThat(proposed.fits(View.ZERO, at, Batches.nullBatch().encoded().length()))
                .isTrue();
    }

    private static Verified<Request> request(ConfigAndKeys keys, long number) {
        return keys.clientSealer(0)
                .seal(new Request(new RequestId(new ClientId(0), 1, number), Bytes.wrap(new byte[OPERATION])));
    }

    @Test
    void aSectionIsHalfUsedAtHalfItsShareAndFullAtItsShare() {
        ProposedBytes proposed = new ProposedBytes(LIMITS);
        for (long quarters = 1; quarters <= 4; quarters++) {
            SequenceNumber at = new SequenceNumber(quarters);
            proposed.add(View.ZERO, at, 64 << 10);
            assertThat(proposed.isHalfUsed(View.ZERO, at.next())).isEqualTo(quarters >= 2);
            assertThat(proposed.hasCapacity(View.ZERO, at.next())).isEqualTo(quarters < 4);
        }
    }

    @Test
    void aSectionIsRememberedForTwoWindowsAndForgottenWithinThree() {
        ProposedBytes proposed = new ProposedBytes(LIMITS);
        SequenceNumber first = new SequenceNumber(1);
        proposed.add(View.ZERO, first, 256 << 10);
        proposed.add(View.ZERO, first.plus(64), 1);
        assertThat(proposed.hasCapacity(View.ZERO, first)).isFalse();
        proposed.add(View.ZERO, first.plus(96), 1);
        assertThat(proposed.hasCapacity(View.ZERO, first)).isTrue();
    }

    @Test
    void whatAnEarlierPrimaryProposedDoesNotCountAgainstTheNext() {
        ProposedBytes proposed = new ProposedBytes(LIMITS);
        SequenceNumber later = new SequenceNumber(9);
        proposed.add(View.ZERO, later, 256 << 10);
        proposed.add(new View(1), new SequenceNumber(1), 1);
        assertThat(proposed.hasCapacity(new View(1), later)).isTrue();
    }
}
