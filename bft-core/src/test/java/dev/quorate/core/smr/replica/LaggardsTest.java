package dev.quorate.core.smr.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.Unsigned;
import dev.quorate.core.View;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Carryover;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.InstantLinks;
import dev.quorate.core.smr.Step;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.Work;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.smr.state.Completions;
import dev.quorate.core.smr.state.SessionTable;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Replica 2's REJOIN has ended an epoch at 4. Replica 0 has shown that state, and replica 3 has not. */
class LaggardsTest extends TestParts {
    private static final int LONGEST_TIMEOUT_TICKS = 640;

    private void begin(int epochsWithLaggard) {
        use(ConfigAndKeys.of(Protocol.PBFT, 4, 4, SMALL).renewedAt(seq(4)), InstantLinks.pbft());
        Carryover none = Carryover.NONE;
        Carryover.Ends ends = afterRejoinsOf(List.of(2));
        bare.inherit(new Carryover(
                none.timing(),
                none.judging(),
                none.coolDown(),
                ends,
                epochsWithLaggard,
                none.chunks(),
                List.of(),
                List.of(),
                Map.of()));
        shows(0, 4);
        shows(3, 3);
    }

    private void beginWithState(int epochsWithLaggard) {
        begin(epochsWithLaggard);
        install();
    }

    /** Installs a state with the first results of sessions 1 and 2. */
    private Step install() {
        SessionTable sessions = new SessionTable(SMALL);
        for (RequestId call : List.of(call(1, 1), call(2, 1))) {
            sessions.schedule(call, seq(1));
            Completions.complete(sessions, seq(1), List.of(call), List.of(Result.ok(Bytes.EMPTY)));
        }
        Bookkeeping.Head head =
                new Bookkeeping.Head(0, Optional.empty(), new TreeMap<>(Map.of(2, seq(4))), Bytes.EMPTY);
        StateImage state = new StateImage.Builder(Bookkeeping.of(head, sessions), Optional.empty()).build();
        parts.stateTransfer.recover(new TreeMap<>(Map.of(seq(4), state)));
        return new Step(bare.handle(new Event.StateInstalled(seq(4))));
    }

    private RequestId call(long session, long number) {
        return request(0, session, number).message().id();
    }

    private void retransmit(long session, long number) {
        bare.handle(new Event.Received(request(0, session, number)));
    }

    private void shows(int peer, long executed) {
        bare.retransmission().onPeerExecuted(id(peer), seq(executed));
    }

    private void pass(long intervals) {
        repeat((int) intervals, () -> bare.passInterval(true));
    }

    @Test
    void anEpochCountsBecauseClientsMayNeedEveryCorrectReply() {
        begin(2);
        install();
        assertThat(parts.laggards.carryover()).isEqualTo(3);
    }

    @Test
    void theCountEndsOnceAllButTheRejoinedReplicaHaveTheState() {
        begin(2);
        shows(3, 4);
        assertThat(parts.laggards.carryover()).isEqualTo(3);
        install();
        assertThat(parts.laggards.carryover()).isZero();
    }

    @Test
    void aDisconnectedReplicaIsNoLaggard() {
        beginWithState(2);
        parts.synchronizer.onDisconnected(id(3));
        assertThat(parts.laggards.carryover()).isZero();
    }

    @Test
    void aReplicaThatStaysSilentThroughALongEpochIsNoLaggard() {
        beginWithState(4);
        pass(LONGEST_TIMEOUT_TICKS);
        retransmit(1, 1);
        pass(1);
        assertThat(parts.laggards.unanswered()).isEmpty();
        assertThat(parts.laggards.carryover()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"3, 50", "4, 100", "5, 200", "9, " + LONGEST_TIMEOUT_TICKS})
    void fromNEpochsOnTheDelayDoubles(int epochs, int ticks) {
        beginWithState(epochs);
        parts.rejoins.onRejoin(sealed(new Rejoin(id(2), 1, 0, Unsigned.ROOT.toBytes(), Bytes.EMPTY)));
        pass(ticks - 1);
        assertThat(parts.rejoins.orderable()).isEmpty();
        assertThat(parts.rejoins.waiting()).isEmpty();
        pass(1);
        assertThat(parts.rejoins.orderable()).hasSize(1);
        assertThat(parts.rejoins.waiting()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"3, 0", "4, 2"})
    void fromNEpochsOnAReplyIsWorkUntilTheLaggardHasTheState(int epochs, int ticks) {
        beginWithState(epochs);
        retransmit(1, 1);
        pass(2);
        assertThat(parts.synchronizer.backlog().ticks(Work.Kind.REPLY)).isEqualTo(ticks);
        shows(3, 4);
        pass(1);
        assertThat(parts.synchronizer.backlog().ticks(Work.Kind.REPLY)).isZero();
    }

    @Test
    void aReplyThatOutlivesNTenuresDoublesTheTimeout() {
        beginWithState(4);
        long timeout = parts.synchronizer.timeoutTicks();
        parts.synchronizer.enter(new View(1));
        retransmit(1, 1);
        pass(timeout);
        for (int view = 2; view <= 5; view++) {
            assertThat(parts.synchronizer.timeoutTicks()).isEqualTo(timeout);
            parts.synchronizer.enter(new View(view));
        }
        assertThat(parts.synchronizer.timeoutTicks()).isEqualTo(2 * timeout);
    }

    @Test
    void aSessionsOldestRequestCountsUntilItsClientStopsSendingIt() {
        beginWithState(4);
        List.of(2, 1, 3).forEach(number -> retransmit(1, number));
        pass(SMALL.ticks(Limit.CLIENT_TIMEOUT));
        assertThat(parts.laggards.unanswered()).containsExactly(call(1, 1));
        pass(1);
        assertThat(parts.laggards.unanswered()).isEmpty();
    }

    @Test
    void eachSessionCountsUpToTheLimit() {
        beginWithState(4);
        int limit = SMALL.get(Limit.SESSIONS_PER_CLIENT);
        for (int session = 1; session <= limit + 1; session++) {
            retransmit(session, 1);
        }
        assertThat(parts.laggards.unanswered()).hasSize(limit);
    }

    /** Byzantine replicas can keep the count at 0 by ending each epoch right after the transfer. */
    @ParameterizedTest
    @ValueSource(ints = {0, 4})
    void aLaggardRepliesAsSoonAsItHasTheState(int epochs) {
        begin(epochs);
        retransmit(1, 1);
        retransmit(2, 1);
        pass(1);
        assertThat(install().of(Effect.SendToClient.class))
                .map(sent -> ((Reply) sent.reply().message()).request())
                .containsExactly(call(1, 1), call(2, 1));
    }
}
