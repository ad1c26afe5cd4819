package dev.quorate.core.smr.policy.pacing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limits;
import dev.quorate.core.Unsigned;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.Carryover;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Suspicion;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.replica.ProposedBytes;
import dev.quorate.core.smr.replica.Proposer;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Replica 1 is the second primary, so its tenure has two hundred status intervals. At the least throughput, it needs 31 of them to
 * order a megabyte, and keeps 3 more for the votes.
 */
class ProposalDrainTest extends TestParts {
    private static final int MEGABYTE = 1_000_000;

    private final List<Batch> proposed = new ArrayList<>();
    private Proposer proposer;

    ProposalDrainTest() {
        lead(4);
    }

    private void lead(int n) {
        use(n, Limits.defaults());
        parts.readings.onStarted(new Event.Started(Unsigned.ROOT.toBytes()));
        proposer = new Proposer(parts, false, new ProposedBytes(parts.limits), (at, batch) -> proposed.add(batch));
        pass(50);
        parts.synchronizer.enter(new View(1));
        bare.enter();
    }

    private void pass(int ticks) {
        repeat(ticks, () -> bare.passInterval(true));
    }

    private void complainAfter(int ticks) {
        pass(ticks);
        parts.synchronizer.suspect(Suspicion.CLIENT_COMPLAINS, "a client");
    }

    private Verified<Request> call(int client, int bytes) {
        return keys.clientSealer(client)
                .seal(new Request(new RequestId(new ClientId(client), 1, 1), Bytes.wrap(new byte[bytes])));
    }

    private boolean proposes(int client, int bytes) {
        proposed.clear();
        parts.pool.offer(call(client, bytes), 0);
        proposer.proposeWaiting();
        return !proposed.isEmpty();
    }

    private boolean hasResigned() {
        return step().notices(Notice.PrimarySuspected.class).stream()
                .anyMatch(suspicion -> suspicion.cause() == Suspicion.TENURE_ENDS);
    }

    @ParameterizedTest
    @CsvSource({"166, true", "170, false"})
    void aRequestThatDoesNotFitIntoTheTenureIsHeldBackButSmallerOnesAreNot(int age, boolean fits) {
        complainAfter(age);

        assertThat(proposes(0, MEGABYTE)).isEqualTo(fits);
        assertThat(proposes(1, 10)).isTrue();
    }

    @Test
    void openProposalsTakeUpRoom() {
        complainAfter(166);

        assertThat(proposes(0, 100_000)).isTrue();
        assertThat(proposes(1, MEGABYTE)).isFalse();
    }

    /** Ten megabytes in 180 status intervals leave room for less than one in the next 17. */
    @ParameterizedTest
    @CsvSource({"178, true", "180, false"})
    void aPrimaryCountsOnTheThroughputOfItsView(int age, boolean fits) {
        List<Request> large = List.of(call(1, MEGABYTE).message());
        repeat(10, () -> parts.pacing.drain.onScheduled(large));
        complainAfter(age);

        assertThat(proposes(0, MEGABYTE)).isEqualTo(fits);
    }

    @ParameterizedTest
    @CsvSource({"179, false", "180, true"})
    void anIdlePrimaryResignsAtMostTwoTimeoutsEarly(int age, boolean resigns) {
        complainAfter(age);

        assertThat(proposes(0, MEGABYTE)).isFalse();
        assertThat(hasResigned()).isEqualTo(resigns);
    }

    @Test
    void aPrimaryResignsOnlyOnceItsProposalsAreOrdered() {
        complainAfter(190);
        proposes(1, 10);
        proposes(0, MEGABYTE);
        assertThat(hasResigned()).isFalse();

        schedule(Batches.of(List.of(call(1, 10)), 0, Bytes.EMPTY, Bytes.EMPTY));
        proposer.proposeWaiting();

        assertThat(hasResigned()).isTrue();
    }

    /** Its backups may have given it notice earlier than it thinks. */
    @ParameterizedTest
    @CsvSource({"16, true", "17, false"})
    void aPrimaryOnNoticeWindsDownOneTimeoutEarly(int ticks, boolean goesOn) {
        lead(7);
        parts.monitor.onAnnounced(MEGABYTE);
        complainAfter(30);
        pass(ticks);

        assertThat(proposes(0, 10)).isEqualTo(goesOn);
        assertThat(hasResigned()).isEqualTo(!goesOn);
    }

    @Test
    void withoutARecentComplaintNothingIsHeldBack() {
        complainAfter(160);
        pass(30);

        assertThat(proposes(0, MEGABYTE)).isTrue();
        assertThat(hasResigned()).isFalse();
    }

    /** The second of seven primaries has only a short tenure. Three doublings make that of any primary outlast the long one. */
    @ParameterizedTest
    @CsvSource({"7, 0", "4, 3"})
    void aShortTenureDoesNotWindDown(int n, int doublings) {
        lead(n);
        parts.synchronizer.inherit(new Carryover.Timing(doublings, 0, Optional.empty()));
        complainAfter(190);

        assertThat(proposes(0, MEGABYTE)).isTrue();
        assertThat(hasResigned()).isFalse();
    }
}
