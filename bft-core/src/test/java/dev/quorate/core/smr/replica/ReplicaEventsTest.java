package dev.quorate.core.smr.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.Unsigned;
import dev.quorate.core.message.Complaint;
import dev.quorate.core.message.FetchCommitted;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Mode;
import dev.quorate.core.smr.Step;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.wire.Batches;
import dev.quorate.crypto.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rules that need an event to reach several parts of a backup. A short tenure has thirty status intervals. */
class ReplicaEventsTest extends TestParts {
    private static final ClientId CLIENT = new ClientId(0);
    private static final List<Result> ONE_RESULT = List.of(Result.ok(Bytes.EMPTY));

    ReplicaEventsTest() {
        use(ConfigAndKeys.of(Protocol.PBFT, 4, 1, SMALL.with(Limit.WINDOW, 16)), new CommonParts());
    }

    private Step on(Event event) {
        return new Step(bare.handle(event));
    }

    private Step complain(Complaint complaint) {
        return on(new Event.Received(keys.clientSealer(0).seal(complaint)));
    }

    private void pass(int ticks) {
        repeat(ticks, () -> bare.passInterval(false));
    }

    @ParameterizedTest
    @CsvSource({"42, false", "43, true"})
    void aComparisonCountsOnlyBeyondTwiceTheTimeFromSchedulingToResults(long callMillis, boolean counts) {
        pass(30);
        schedule(batch(1));
        on(new Event.ClockRead(20));
        on(new Event.Executed(seq(1), ONE_RESULT));
        complain(new Complaint(CLIENT, callMillis, 0, callMillis, 0));
        pass(1);
        assertThat(parts.synchronizer.suspectsAlone()).isEqualTo(counts);
    }

    /** Position 5 follows a checkpoint that is not stable. */
    @ParameterizedTest
    @CsvSource({"3, false", "5, true"})
    void aLagBehindASnapshotIsNotDeductedFromAComparison(long at, boolean counts) {
        pass(30);
        for (long before = 1; before < at; before++) {
            schedule(Batches.nullBatch());
            on(new Event.Executed(seq(before), List.of()));
        }
        schedule(batch(1));
        on(new Event.ClockRead(20));
        on(new Event.Executed(seq(at), ONE_RESULT));
        complain(new Complaint(CLIENT, 42, 0, 42, 0));
        pass(1);
        assertThat(parts.synchronizer.suspectsAlone()).isEqualTo(counts);
    }

    @ParameterizedTest
    @CsvSource({"0, 25", "2, 0"})
    void onlyThePrimarysAnnouncementExcusesItsSilence(int sender, long ticks) {
        on(new Event.Received(sealed(FetchCommitted.announcing(id(sender), 1_000_000))));
        assertThat(parts.monitor.ticksForProposal()).isEqualTo(ticks);
    }

    @Test
    void aBusyServiceKeepsItsReplicaBehindOnlyUntilItsNextResults() {
        schedule(batch(1));
        pass(1);
        assertThat(parts.mode.get()).isEqualTo(Mode.BEHIND);
        on(new Event.Executed(seq(1), ONE_RESULT));
        assertThat(parts.mode.get()).isEqualTo(Mode.NORMAL);
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "true, 0"})
    void aWaitingRequestIsForwardedAfterOneIntervalOnlyIfNothingIsOrdered(boolean moves, int forwarded) {
        parts.pool.offer(request(0, 1, 1), 0);
        assertThat(step(() -> bare.passInterval(moves)).sent(Request.class)).hasSize(forwarded);
    }

    @Test
    void aReplicaLeavesForTheFirstViewOfItsEpochWhenItStarts() {
        use(keys.renewedAt(seq(4)), new CommonParts());
        on(new Event.Started(Bytes.EMPTY));
        assertThat(left).containsExactly(1L);
    }

    @Test
    void seedsDeriveFromTheSecretOfTheStart() {
        Bytes secret = Unsigned.ROOT.toBytes();
        on(new Event.Started(secret));
        assertThat(parts.readings.secret()).isEqualTo(secret);
    }
}
