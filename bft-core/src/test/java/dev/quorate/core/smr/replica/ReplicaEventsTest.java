package dev.quorate.core.smr.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.Unsigned;
import dev.quorate.core.View;
import dev.quorate.core.map.ChangedKeys;
import dev.quorate.core.map.Writes;
import dev.quorate.core.message.Committed;
import dev.quorate.core.message.Complaint;
import dev.quorate.core.message.FetchCommitted;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.Stripe;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Mode;
import dev.quorate.core.smr.Step;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.wire.Batches;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.List;
import java.util.Map;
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

    @Test
    void aBusyServiceDoesNotMakeItsReplicaForwardRequestsEarly() {
        schedule(Batches.nullBatch());
        parts.pool.offer(request(0, 1, 1), 0);
        assertThat(step(() -> pass(1)).sent(Request.class)).isEmpty();
    }

    private Event proofOf(long at) {
        return new Event.Received(sealed(
                new Stable(id(0), Unsigned.certificate(3, id -> Unsigned.checkpoint(id, at)))));
    }

    /** A view change would be too costly with the certificates of 2,000 positions. */
    @Test
    void aComparisonCountsHoweverMuchWasOrderedBeforeTheStableCheckpoint() {
        pass(30);
        parts.execution.install(seq(2_000), state());
        on(proofOf(2_000));
        schedule(batch(1));
        on(new Event.Executed(seq(2_001), ONE_RESULT));
        complain(new Complaint(CLIENT, 43, 0, 43, 0));
        pass(1);
        assertThat(parts.synchronizer.suspectsAlone()).isTrue();
    }

    @Test
    void aBackupAllowsForACoolDownOfTwiceTheTimeThatACheckpointTook() {
        executeUpTo(4);
        pass(3);
        on(proofOf(4));
        assertThat(parts.coolDown.mostTicks()).isEqualTo(6);
    }

    @ParameterizedTest
    @CsvSource({"4, 1", "8, 0"})
    void aReplicaThatCatchesUpTakesNoSnapshotBelowTheStableCheckpoint(long stable, int snapshots) {
        stable(stable);
        executeUpTo(3);
        schedule(Batches.nullBatch());
        assertThat(on(new Event.Executed(seq(4), List.of())).of(Effect.TakeSnapshot.class))
                .hasSize(snapshots);
    }

    @Test
    void aBackupLearnsHowLongAClientsCallsTake() {
        schedule(batch(1));
        Event.Spent spent = new Event.Spent(Map.of(CLIENT, 7_000L), Map.of(CLIENT, 7_000L), 0);
        on(new Event.Executed(
                seq(1),
                ONE_RESULT,
                ChangedKeys.NONE,
                false,
                List.of(),
                Event.NO_DEADLINE,
                spent,
                Writes.NONE,
                List.of(Result.NO_WRITES)));
        assertThat(parts.serviceTimes.usage(CLIENT).totalNanos()).isEqualTo(7_000);
    }

    @Test
    void aRoundTripIsRememberedForAboutTheClientsTimeout() {
        parts.inTransit.onRoundTrip(id(2), 3);
        repeat(100, parts.readings::onTick);
        assertThat(parts.inTransit.roundTrip(id(2))).isEqualTo(3);
        repeat(10, parts.readings::onTick);
        assertThat(parts.inTransit.roundTrip(id(2))).isZero();
    }

    /** Replica 1's own stripe, which alone exhausts the budget of a link. */
    private Step receiveStripe(long at) {
        Bytes data = Bytes.wrap(new byte[170_000]);
        return on(new Event.Received(sealed(new Stripe(id(0), View.ZERO, seq(at), 2 * data.length(), 0, data))));
    }

    private static List<Integer> recipientsOfStripes(Step step) {
        return step.of(Effect.Send.class).stream()
                .filter(send -> send.message().message() instanceof Stripe)
                .map(send -> send.to().value())
                .toList();
    }

    @Test
    void aStripeThatWaitsForItsLinkIsRelayedAsSoonAsThePeerAnswersAProbe() {
        FetchCommitted probe = receiveStripe(1).sent(FetchCommitted.class).get(0);
        assertThat(recipientsOfStripes(receiveStripe(2))).isEmpty();

        Committed answer = new Committed(id(2), probe.after().next(), List.of());

        assertThat(recipientsOfStripes(on(new Event.Received(sealed(answer))))).containsExactly(2);
    }

    @Test
    void aPeerThatConnectsAgainGetsTheStripeThatItMissed() {
        on(new Event.PeerDisconnected(id(2)));
        assertThat(recipientsOfStripes(receiveStripe(1))).containsExactly(3);

        on(new Event.PeerConnected(id(2)));

        assertThat(recipientsOfStripes(step(() -> pass(1)))).containsExactly(2);
    }

    @Test
    void aFetchedBatchIsReleasedOnceTheServiceHasIt() {
        List<Digest> digests = List.of(Batches.nullBatch().digest());
        List.of(2, 3)
                .forEach(peer -> parts.catchUp.onCommitted(
                        sealed(new Committed(id(peer), seq(1), digests)), FaultyPolicyTest.EMPTY_LOG));

        bare.execute();

        assertThat(parts.execution.scheduled()).isEqualTo(seq(1));
        assertThat(parts.catchUp.committed(seq(1))).isEmpty();
    }
}
