package dev.quorate.core.smr.replica;

import static dev.quorate.core.Unsigned.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limits;
import dev.quorate.core.View;
import dev.quorate.core.message.Complaint;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Carryover;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Mode;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Step;
import dev.quorate.core.smr.Suspicion;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Which mode a replica is in, and whom it blames there. */
class ModeStepsTest extends TestParts {
    private Step ticks(int count) {
        return step(() -> repeat(count, () -> bare.passInterval(false)));
    }

    @Test
    void aServiceThatFinishesNothingInAnIntervalPutsItsReplicaBehind() {
        schedule(Batches.nullBatch());
        bare.passInterval(true);
        assertThat(parts.mode.get()).isEqualTo(Mode.NORMAL);

        bare.passInterval(false);
        assertThat(parts.mode.get()).isEqualTo(Mode.BEHIND);

        parts.synchronizer.resume(new View(2), false);
        assertThat(parts.mode.get())
                .as("a NEW-VIEW does not depend on the service")
                .isEqualTo(Mode.NORMAL);
    }

    @Test
    void aReplicaBelowTheStableCheckpointTakesNothingForSilence() {
        parts.pool.offer(request(0, 1, 1), 0);
        stable(4);
        assertThat(ticks(100).sent(ReqViewChange.class)).isEmpty();

        executeUpTo(4);

        assertThat(ticks(1).sent(ReqViewChange.class))
                .as("the request has waited for a tenure")
                .hasSize(1);
    }

    @Test
    void aReplicaThatStaysBehindSupportsAClientThatComplains() {
        stable(4);
        ticks(29);
        parts.waits.onComplaint(new Complaint(new ClientId(0), 1000, 0));
        assertThat(step().sent(ReqViewChange.class)).isEmpty();

        assertThat(ticks(1).sent(ReqViewChange.class)).hasSize(1);
    }

    @Test
    void aReplicaThatStaysBehindSupportsAClientThatRepeatsARequest() {
        stable(4);

        assertThatARepetitionAfterATenureCounts(1);
    }

    @Test
    void aReplicaThatLacksAnEarlierRequestSupportsAClientThatRepeatsALaterOne() {
        assertThatARepetitionAfterATenureCounts(2);
    }

    private void assertThatARepetitionAfterATenureCounts(int number) {
        RequestHandler requests = new RequestHandler(parts, () -> {});
        Runnable send = () -> requests.onRequest(request(0, 1, number));
        send.run();
        assertThat(ticks(30).sent(ReqViewChange.class)).isEmpty();

        assertThat(step(send).sent(ReqViewChange.class)).hasSize(1);
    }

    /** A snapshot is no excuse for work that waits for a tenure. */
    private void assertThatOnlyTheWaitCounts() {
        assertThat(ticks(29).sent(ReqViewChange.class)).isEmpty();
        assertThat(ticks(171).notices(Notice.PrimarySuspected.class))
                .extracting(Notice.PrimarySuspected::cause)
                .containsExactly(Suspicion.WORK_WAITS);
    }

    @Test
    void aReplicaThatIsStillWritingItsStateAtTheEndOfTheWindowFindsNoSilence() {
        parts.pool.offer(request(0, 1, 1), 0);
        executeUpTo(8);

        assertThatOnlyTheWaitCounts();
    }

    @Test
    void aReplicaThatIsStillWritingTheLastStateOfItsEpochFindsNoSilence() {
        parts.pool.offer(request(0, 1, 1), 0);
        schedule(Batches.of(sealed(new Rejoin(id(2), 1, 0, ROOT.toBytes(), Bytes.EMPTY))));
        bare.complete(new Event.Executed(seq(1), List.of()));
        executeUpTo(4);

        assertThatOnlyTheWaitCounts();
    }

    @Test
    void c6APrimaryThatOrdersNothingOnTheWayToTheEndIsSuspectedAndTheNextOneGetsTheFullTime() {
        schedule(Batches.of(sealed(new Rejoin(id(2), 1, 0, ROOT.toBytes(), Bytes.EMPTY))));
        bare.complete(new Event.Executed(seq(1), List.of()));
        assertThat(ticks(10).sent(ReqViewChange.class)).isEmpty();

        bare.enter();

        assertThat(ticks(9).sent(ReqViewChange.class)).isEmpty();
        assertThat(ticks(1).sent(ReqViewChange.class)).hasSize(1);
    }

    @Test
    void aPrimaryThatLacksTheFirstStateOfItsEpochGivesUpItsView() {
        use(keys.renewedAt(seq(4)), new CommonParts());
        parts.synchronizer.resume(new View(2), true);
        assertThat(ticks(1).sent(ReqViewChange.class)).isEmpty();

        parts.synchronizer.resume(new View(5), true);

        assertThat(ticks(1).sent(ReqViewChange.class)).hasSize(1);
    }

    @Test
    void aPrimaryThatOnlyInstallsTheFirstStateKeepsItsView() {
        use(keys.renewedAt(seq(4)), new CommonParts());
        parts.synchronizer.resume(new View(1), true);
        parts.execution.beginInstall(seq(4), state());

        assertThat(ticks(5).sent(ReqViewChange.class)).isEmpty();
    }

    @Test
    void executedBatchesShortenTheTimeoutAgain() {
        use(4, Limits.defaults());
        bare.inherit(new Carryover(new Carryover.Timing(1, 0, Optional.empty(), 1_000, 0, List.of()), new TreeMap<>()));

        for (int at = 1; at <= 32; at++) {
            schedule(Batches.nullBatch());
            bare.complete(new Event.Executed(seq(at), List.of()));
        }

        assertThat(parts.synchronizer.timeoutTicks()).isEqualTo(10);
    }

    @Test
    void l1ARepeatedRequestIsAnsweredOnceInAnIntervalAndShowsPeersWhereTheReplicaIs() {
        List<String> announced = new ArrayList<>();
        RequestHandler requests = new RequestHandler(parts, () -> announced.add("status"));
        Verified<Request> request = request(0, 1, 1);
        requests.onRequest(request);
        requests.onRequest(request(0, 1, RequestId.QUESTION));
        schedule(batch(1));
        bare.complete(new Event.Executed(seq(1), List.of(Result.ok(ROOT.toBytes()))));

        Step step = step(() -> repeat(2, () -> requests.onRequest(request)));

        assertThat(step.of(Effect.SendToClient.class)).hasSize(1);
        assertThat(announced).hasSize(1);
        bare.passInterval(true);
        assertThat(step(() -> requests.onRequest(request)).of(Effect.SendToClient.class))
                .hasSize(1);
    }

    @Test
    void aReplicaThatHasLostItsStoreVouchesForNoState() {
        parts.mode.onStoreLost();
        parts.checkpoints.begin(seq(4), Bookkeeping.of(Bytes.EMPTY));

        assertThat(step(() -> parts.checkpoints.complete(new Event.SnapshotTaken(seq(4), state())))
                        .effects())
                .isEmpty();
    }
}
