package dev.quorate.core.pbft;

import static dev.quorate.core.pbft.Steps.TICK;
import static dev.quorate.core.pbft.Steps.batch;
import static dev.quorate.core.pbft.Steps.seq;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.map.ChangedKeys;
import dev.quorate.core.map.Writes;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.FetchCommitted;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Read;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Event;
import dev.quorate.crypto.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A primary orders only a little ahead of its service, and backups allow for that only while their own service has work. */
class SlowServiceStepsTest {
    private Steps primary = Steps.withProbes(0);
    private final List<Batch> proposed = new ArrayList<>();
    private final int[] sent = new int[4];
    private int executed;
    private long timerMillis;

    /** Returns the sizes of the batches that the last step has proposed. */
    private List<Integer> proposals() {
        List<Batch> batches = primary.sent(PrePrepare.class).stream()
                .map(proposal -> proposal.batch().orElseThrow())
                .toList();
        proposed.addAll(batches);
        return batches.stream().map(batch -> batch.requests().size()).toList();
    }

    private List<Integer> send(int client, int calls) {
        primary.gathering();
        for (int i = 0; i < calls; i++) {
            primary.on(primary.request(client, ++sent[client], "x")).whatever();
        }
        primary.drained();
        return proposals();
    }

    /** Commits and executes the next batch, all of whose calls are one client's. */
    private List<Integer> execute(long millisPerCall) {
        return execute(millisPerCall, millisPerCall);
    }

    /** One of the calls takes the longest time. */
    private List<Integer> execute(long millisPerCall, long longestMillis) {
        return finish(commitNext(), millisPerCall, longestMillis);
    }

    private Batch commitNext() {
        Batch batch = proposed.get(executed++);
        primary.commits(executed, batch);
        assertThat(proposals()).isEmpty();
        return batch;
    }

    private List<Integer> finish(Batch batch, long millisPerCall, long longestMillis) {
        int calls = batch.requests().size();
        ClientId client = batch.requests().get(0).client();
        long nanos =
                Duration.ofMillis((calls - 1) * millisPerCall + longestMillis).toNanos();
        primary.on(new Event.Executed(
                seq(executed),
                Collections.nCopies(calls, Result.ok(Bytes.EMPTY)),
                ChangedKeys.NONE,
                false,
                List.of(),
                Event.NO_DEADLINE,
                new Event.Spent(
                        Map.of(client, nanos),
                        Map.of(client, Duration.ofMillis(longestMillis).toNanos()),
                        Duration.ofMillis(timerMillis).toNanos()),
                Writes.NONE,
                Collections.nCopies(calls, Result.NO_WRITES)));
        return proposals();
    }

    @Test
    void aNewClientGetsASlowStart() {
        assertThat(send(0, 100)).containsExactly(1);
        assertThat(execute(0)).containsExactly(9);
        assertThat(execute(0)).containsExactly(81);
    }

    @Test
    void slowCallsWaitInThePool() {
        send(0, 100);

        assertThat(execute(20)).containsExactly(3, 3, 3);
        assertThat(execute(20)).containsExactly(3);
    }

    @Test
    void aNeighbourWaitsForOneCostlyCallAndHasABatchOfItsOwn() {
        send(1, 1);
        execute(0);
        send(0, 100);
        assertThat(execute(2_000)).containsExactly(1);
        assertThat(send(1, 20)).isEmpty();

        assertThat(execute(2_000)).startsWith(9);
        assertThat(proposed.get(3).requests())
                .allMatch(request -> request.client().value() == 1);
    }

    @Test
    void duringABacklogOfTimersEachBatchWaitsForTheLast() {
        send(0, 1);
        timerMillis = 300;
        execute(0);

        assertThat(send(0, 1)).containsExactly(1);
        assertThat(send(0, 1)).isEmpty();
        timerMillis = 0;
        assertThat(execute(0)).containsExactly(1);
    }

    private void executeAllInstantly() {
        while (executed < proposed.size()) {
            execute(0);
        }
    }

    @Test
    void afterAPauseTheSlowStartBeginsAgain() {
        send(0, 100);
        executeAllInstantly();

        assertThat(send(0, 100)).containsExactly(65);
    }

    /** Returns how many calls client 0 gets ahead after a batch of 65, and cheap calls that bring its mean down again. */
    private int aheadAfterABatch(long millisPerCall, long longestMillis, boolean hasNeighbour) {
        send(0, 10);
        executeAllInstantly();
        assertThat(send(0, 65)).containsExactly(65);
        send(1, hasNeighbour ? 1 : 0);
        execute(millisPerCall, longestMillis);
        executeAllInstantly();
        for (int wave = 0; wave < 6; wave++) {
            send(0, 100);
            executeAllInstantly();
        }
        return send(0, 100).stream().mapToInt(size -> size).sum();
    }

    @Test
    void cheapCallsEarnNothingForAClientThatHasKeptOthersWaiting() {
        assertThat(aheadAfterABatch(20, 20, true)).isEqualTo(7);
    }

    @Test
    void oneLongCallRestrainsNobody() {
        assertThat(aheadAfterABatch(0, 3_000, true)).isEqualTo(33);
    }

    /** Returns how many calls client 0 gets ahead at once, with a long record of cheap ones. */
    private int aheadOfCheapClient() {
        int before = proposed.size();
        send(0, 100);
        executeAllInstantly();
        return proposed.stream()
                .skip(before)
                .mapToInt(batch -> batch.requests().size())
                .max()
                .orElseThrow();
    }

    @Test
    void cheapCallsEarnFewAheadUntilTheOtherClientsHaveBeenIdleForLong() {
        send(1, 1);
        executeAllInstantly();
        assertThat(aheadOfCheapClient()).isEqualTo(33);

        primary.afterTicks(290);
        assertThat(aheadOfCheapClient()).isEqualTo(33);

        primary.afterTicks(10);
        assertThat(aheadOfCheapClient()).isEqualTo(65);
    }

    @Test
    void aClientWaitsForQuickCallsToEndInsteadOfSplittingItsShare() {
        send(1, 1);
        aheadOfCheapClient();
        assertThat(send(0, 20)).containsExactly(20);
        Batch first = commitNext();

        assertThat(send(0, 40)).isEmpty();
        assertThat(finish(first, 0, 0)).containsExactly(33);
    }

    @Test
    void aClientThatOnlyReadsIsANeighbour() {
        primary.on(new Read(new RequestId(new ClientId(1), 1, Read.FIRST_LOCAL), Bytes.EMPTY))
                .whatever();

        assertThat(aheadOfCheapClient()).isEqualTo(33);
    }

    private List<Integer> report(int backup, long running) {
        primary.on(FetchCommitted.reporting(new ReplicaId(backup), running));
        return proposals();
    }

    @Test
    void callsStayAheadUntilAQuorumHasExecutedThem() {
        send(0, 100);
        execute(20);
        report(1, 2);
        assertThat(execute(20)).as("one backup may lie").containsExactly(3);

        report(2, 3);
        assertThat(execute(20)).isEmpty();
        assertThat(execute(20)).isEmpty();

        assertThat(report(2, 4)).containsExactly(3);
        assertThat(report(2, 0)).containsExactly(3);
    }

    @Test
    void thePrimaryWaitsForBackupsThatReportLateUntilTheirReportsExpire() {
        send(0, 10);
        executeAllInstantly();
        report(1, 1);
        report(2, 1);

        assertThat(send(1, 1)).isEmpty();
        primary.afterTicks(3).on(TICK);
        assertThat(proposals()).containsExactly(1);
    }

    @Test
    void oneSlowBackupCountsIfAnotherIsGone() {
        send(0, 1);
        executeAllInstantly();
        report(1, 1);
        primary.on(new Event.PeerDisconnected(new ReplicaId(2))).whatever();

        assertThat(send(1, 1)).isEmpty();
        assertThat(report(1, 0)).containsExactly(1);
    }

    private static List<Long> reportsOf(Steps backup) {
        return backup.sent(FetchCommitted.class).stream()
                .flatMap(fetch -> fetch.reportedPosition().stream().boxed())
                .toList();
    }

    @Test
    void aBackupReportsItsProgressOnlyWhileItsServiceIsBehind() {
        Steps backup = Steps.backup(1);
        for (int at = 1; at <= 3; at++) {
            backup.commits(at, batch(backup.request(0, at, "x"))).whatever();
        }

        assertThat(reportsOf(backup.executed(1, "y"))).isEmpty();
        assertThat(reportsOf(backup.on(TICK))).isEmpty();
        assertThat(reportsOf(backup.on(TICK))).containsExactly(2L);
        assertThat(reportsOf(backup.executed(2, "y"))).containsExactly(3L);
        assertThat(reportsOf(backup.executed(3, "y"))).containsExactly(0L);
        assertThat(reportsOf(backup.on(TICK))).isEmpty();
    }

    @Test
    void aClientThatHasTheServiceToItselfIsNotRestrained() {
        assertThat(aheadAfterABatch(20, 20, false)).isEqualTo(65);
    }

    @Test
    void aClientThatSeemsCheapGetsOnlyAPipelineAndOneBatchAhead() {
        primary =
                Steps.replica(0, Limits.defaults().with(Limit.PIPELINE_DEPTH, 2).with(Limit.MAX_BATCH_REQUESTS, 4));
        send(0, 100);
        for (int at = 1; at <= proposed.size(); at++) {
            primary.commits(at, proposed.get(at - 1));
            proposals();
        }

        assertThat(proposed).flatMap(Batch::requests).hasSize(12);
    }

    @Test
    void aBackupCountsSilenceOnlyOnceItsOwnServiceHasRunDry() {
        Steps backup = Steps.backup(1);
        for (int at = 1; at <= 30; at++) {
            backup.commits(at, batch(backup.request(0, at, "x"))).whatever();
        }
        backup.on(backup.request(1, 1, "waits")).whatever();

        for (int at = 1; at <= 25; at++) {
            assertThat(backup.executed(at, "y").whatever().on(TICK).sent(ReqViewChange.class))
                    .isEmpty();
        }
        IntStream.rangeClosed(26, 30).forEach(at -> backup.executed(at, "y").whatever());
        assertThat(backup.afterTicks(10).on(TICK).sent(ReqViewChange.class)).isNotEmpty();
    }
}
