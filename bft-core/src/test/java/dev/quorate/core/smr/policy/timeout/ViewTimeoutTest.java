package dev.quorate.core.smr.policy.timeout;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.quorum.QuorumSystem;
import dev.quorate.core.smr.Carryover;
import dev.quorate.core.smr.Work;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How long to wait for a primary: ten status intervals at first. */
class ViewTimeoutTest {
    private static final int BATCHES = 32;
    private static final QuorumSystem QUORUMS = QuorumSystem.of(Protocol.MINBFT, 5);

    private Backlog backlog = new Backlog(QUORUMS);
    private ViewTimeout timeout = new ViewTimeout(Limits.defaults(), backlog);

    @ParameterizedTest
    @CsvSource({"1000, 100, 10", "1000, 300, 4", "150, 100, 2", "100, 100, 2", "50, 600000, 2"})
    @DisplayName("intervals are rounded up, and the first one may end as soon as a request has come")
    void intervalsAreRoundedUp(int timeoutMillis, int intervalMillis, int ticks) {
        Limits limits =
                Limits.defaults().with(Limit.VIEW_TIMEOUT, timeoutMillis).with(Limit.STATUS_INTERVAL, intervalMillis);
        assertThat(new ViewTimeout(limits, backlog).ticks()).isEqualTo(ticks);
    }

    private void pass(long ticks, Work... waiting) {
        for (long tick = 0; tick < ticks; tick++) {
            backlog.onTick(List.of(waiting));
            timeout.onTick(0);
        }
    }

    private void outlive(int tenures, Work... waiting) {
        for (int tenure = 0; tenure < tenures; tenure++) {
            pass(timeout.ticks(), waiting);
            timeout.onTenureEnded();
        }
    }

    private void execute(int batches) {
        IntStream.range(0, batches).forEach(batch -> timeout.onBatch());
    }

    private void renew() {
        Carryover.Timing carried = timeout.carryover(new Carryover.Tenure(new ReplicaId(2), 0, 0, 0, false));
        backlog = new Backlog(QUORUMS);
        timeout = new ViewTimeout(Limits.defaults(), backlog);
        timeout.inherit(carried);
    }

    @ParameterizedTest
    @CsvSource({"2, 1", "3, 2", "4, 4", "8, 64", "10, 64"})
    void eachTenureAfterTheFirstFThatWorkOutlivesDoublesIt(int tenures, int seconds) {
        outlive(tenures, Work.TIMERS);

        assertThat(timeout.duration()).isEqualTo(Duration.ofSeconds(seconds));
    }

    private static Work request(int client, long session) {
        return new Work(Work.Kind.REQUEST, new RequestId(new ClientId(client), session, 1));
    }

    @Test
    void aClientsBacklogIsNotStuckWhileItsOldestRequestsGetDone() {
        for (int first = 1; first <= 16; first++) {
            outlive(
                    4,
                    IntStream.rangeClosed(first, 16)
                            .mapToObj(session -> request(0, session))
                            .toArray(Work[]::new));
        }

        assertThat(timeout.duration()).isEqualTo(Duration.ofSeconds(1));
    }

    @Test
    void aRequestGetsStuckWhateverElseIsDone() {
        outlive(1, request(0, 1));
        for (int done = 2; done <= 5; done++) {
            outlive(1, request(0, done), request(1, done), request(0, 1));
        }

        assertThat(timeout.duration()).isEqualTo(Duration.ofSeconds(2));
    }

    @Test
    void faultyPrimariesThatFailInEachOfTheirTurnsNeverDoubleIt() {
        for (int round = 0; round < 10; round++) {
            outlive(2, new Work(Work.Kind.CHECKPOINT, round));
        }

        assertThat(timeout.ticks()).isEqualTo(10);
    }

    @Test
    void aTenureThatEndsBeforeTheWorkIsOverdueDoesNotCount() {
        pass(9, Work.TIMERS);
        timeout.onTenureEnded();
        outlive(2, Work.TIMERS);

        assertThat(timeout.ticks()).isEqualTo(10);
    }

    @Test
    void otherWorkAndNewViewsDoNotResetAWait() {
        for (int view = 0; view < 3; view++) {
            backlog.onEntered();
            execute(10 * BATCHES);
            outlive(1, new Work(Work.Kind.REQUEST, view), Work.TIMERS);
        }

        assertThat(timeout.ticks()).isEqualTo(20);
    }

    @Test
    void aTimerThatFiresEndsTheWaitOfAllTimers() {
        outlive(2, Work.TIMERS);
        backlog.onDone(Work.TIMERS);
        outlive(2, Work.TIMERS);

        assertThat(timeout.ticks()).isEqualTo(10);
    }

    @Test
    void manyViewsInAMomentDoubleItOnce() {
        pass(1_000, Work.TIMERS);
        IntStream.range(0, 20).forEach(view -> timeout.onTenureEnded());

        assertThat(timeout.ticks()).isEqualTo(20);
    }

    @ParameterizedTest
    @CsvSource({"false, 20", "true, 10"})
    void workThatComesBackAfterRenewalsKeepsItsAge(boolean isForgotten, int ticks) {
        outlive(2, Work.TIMERS);
        renew();
        renew();

        if (isForgotten) {
            backlog.forgetEarlierEpochs();
        }

        outlive(1, Work.TIMERS);

        assertThat(timeout.ticks()).isEqualTo(ticks);
    }

    @ParameterizedTest
    @CsvSource({"119, 64, 40", "120, 31, 40", "120, 32, 20", "120, 64, 10", "120, 96, 10"})
    void itHalvesAfterACalmTenureAnd32Batches(int calmTicks, int batches, int ticks) {
        outlive(4, Work.TIMERS);
        pass(calmTicks);
        execute(1);
        renew();
        execute(batches - 1);

        assertThat(timeout.ticks()).isEqualTo(ticks);
    }

    @ParameterizedTest
    @CsvSource({"10, 20", "11, 40"})
    void itDoesNotHalveAfterASilenceOfMoreThanAQuarterOfIt(int silence, int ticks) {
        outlive(4, Work.TIMERS);
        pass(120);
        timeout.onTick(silence);
        execute(BATCHES);

        assertThat(timeout.ticks()).isEqualTo(ticks);
    }

    @Test
    void theTimeOfEightUisIsAddedButNotDoubled() {
        timeout.allowForUis(25);
        outlive(3, Work.TIMERS);

        assertThat(timeout.duration().toMillis()).isEqualTo(2_200);
    }

    @Test
    void thereIsTimeForUisThatTakeLessThanHalfTheTimeout() {
        timeout.allowForUis(25);

        assertThat(timeout.hasTimeForUis(23)).isTrue();
        assertThat(timeout.hasTimeForUis(24)).isFalse();
    }

    @Test
    void itNeverHalvesWhileWorkIsStuck() {
        outlive(3, Work.TIMERS);
        pass(100, Work.TIMERS);
        renew();
        pass(100);
        execute(BATCHES);

        assertThat(timeout.ticks()).isEqualTo(20);
    }

    @ParameterizedTest
    @CsvSource({"4, 10", "5, 20"})
    void aRequestIsStuckOnlyAfterTheTenuresOfAllReplicas(int tenures, int ticks) {
        outlive(tenures, new Work(Work.Kind.REQUEST, 1));

        assertThat(timeout.ticks()).isEqualTo(ticks);
    }

    @Test
    void dormantWorkOutlivesTenuresToo() {
        outlive(2, Work.TIMERS);
        renew();
        timeout.onTenureEnded();

        assertThat(timeout.ticks()).isEqualTo(20);
    }

    @ParameterizedTest
    @CsvSource({"CHECKPOINT", "REJOIN"})
    void workThatHasEndedAnEpochDoesNotGetStuckInTheNext(Work.Kind kind) {
        pass(10, new Work(kind, 1));
        renew();
        outlive(5);

        assertThat(timeout.ticks()).isEqualTo(10);
    }

    @Test
    void aTimerThatFiresBeforeTheFirstTickOfAnEpochIsDone() {
        outlive(2, Work.TIMERS);
        renew();
        backlog.onDone(Work.TIMERS);
        outlive(1);

        assertThat(timeout.ticks()).isEqualTo(10);
    }
}
