package dev.quorate.core.smr.query;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.map.ChangedKeys;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Watch;
import dev.quorate.core.message.WatchReply;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Step;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.request.Uploads;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** When watches go to the service, and when they are forgotten. */
class HeldWatchesTest extends TestParts {
    private static final ClientId CLIENT = new ClientId(0);

    private boolean hasDiverged;
    private final HeldWatches watches = new HeldWatches(
            SELF,
            SMALL,
            new Uploads(SELF, SMALL, parts.sealer, parts.effects),
            parts.execution,
            parts.effects,
            () -> hasDiverged);

    private Step hold(long number) {
        return ask(number, Watch.Kind.HOLD);
    }

    private Step ask(long number, Watch.Kind kind) {
        Watch watch = new Watch(new RequestId(CLIENT, 1, number), kind, KeyRange.key(Bytes.wrap(new byte[1])), seq(0));
        return step(() -> watches.onWatch(keys.clientSealer(0).seal(watch)));
    }

    private Step answer() {
        WatchReply.Content quiet = new WatchReply.Report(seq(0), List.of(), seq(0), seq(0));
        return step(() -> watches.onRead(new Event.ChangesRead(CLIENT, List.of(quiet), 0)));
    }

    private static List<Long> readIn(Step step) {
        return step.of(Effect.ReadChanges.class).stream()
                .flatMap(task -> task.watches().stream())
                .map(watch -> watch.id().number())
                .toList();
    }

    @Test
    void anInstalledStateWakesAWatchUntilItExpires() {
        hold(1);
        answer();

        repeat(101, watches::onTick);
        assertThat(readIn(step(watches::onInstalled))).containsExactly(1L);
        answer();

        watches.onTick();
        assertThat(readIn(step(watches::onInstalled))).isEmpty();
    }

    @Test
    void aWatchThatGotNoReportIsNotReadAgain() {
        hold(1);
        answer();
        watches.onInstalled();
        watches.onRead(new Event.ChangesRead(CLIENT, List.of(new WatchReply.Overloaded()), 0));

        assertThat(readIn(step(watches::onInstalled))).isEmpty();
        assertThat(readIn(step(() -> watches.onExecuted(seq(1), ChangedKeys.UNKNOWN))))
                .isEmpty();
    }

    @Test
    void aBatchThatTheLastReportCoversDoesNotWakeAWatch() {
        hold(1);
        watches.onRead(
                new Event.ChangesRead(CLIENT, List.of(new WatchReply.Report(seq(0), List.of(), seq(2), seq(0))), 0));

        assertThat(readIn(step(() -> watches.onExecuted(seq(1), ChangedKeys.UNKNOWN))))
                .isEmpty();
        assertThat(readIn(step(() -> watches.onExecuted(seq(3), ChangedKeys.UNKNOWN))))
                .containsExactly(1L);
    }

    @Test
    void aCancelledWatchFreesItsPlace() {
        repeat(HeldWatches.MAX_HELD / 2, () -> {
            hold(1);
            ask(1, Watch.Kind.CANCEL);
        });

        assertThat(hold(2).rejections()).isEmpty();
    }

    @Test
    void aRenewalGetsAnAnswerOfItsOwn() {
        hold(1);
        hold(1);

        assertThat(readIn(answer())).containsExactly(1L);
    }

    @Test
    void x4TheWatchesOfAClientAndOfATaskAreBounded() {
        LongStream.rangeClosed(1, Watch.MAX_PER_CLIENT).forEach(this::hold);

        assertThat(hold(Watch.MAX_PER_CLIENT + 1L).rejections()).containsExactly(RejectionReason.QUOTA_EXCEEDED);
        assertThat(readIn(answer())).hasSize(HeldWatches.MAX_IN_A_TASK);
    }

    @Test
    void aClientThatHoldsAllItsWatchesCanStillAskForSomePositions() {
        LongStream.rangeClosed(1, Watch.MAX_PER_CLIENT).forEach(this::hold);

        for (int query = 1; query <= Watch.MAX_PER_CLIENT; query++) {
            assertThat(ask(Watch.MAX_PER_CLIENT + query, Watch.Kind.POSITION).rejections())
                    .isEmpty();
        }
        assertThat(ask(10_000, Watch.Kind.POSITION).rejections()).containsExactly(RejectionReason.QUOTA_EXCEEDED);
        assertThat(hold(Watch.MAX_PER_CLIENT + 1L).rejections())
                .as("in place of a query")
                .containsExactly(RejectionReason.QUOTA_EXCEEDED);
    }

    @Test
    void positionQueriesTakeNoRoomFromWatches() {
        LongStream.range(1, Watch.MAX_PER_CLIENT).forEach(this::hold);
        ask(10_000, Watch.Kind.POSITION);

        assertThat(hold(Watch.MAX_PER_CLIENT).rejections()).isEmpty();
    }

    @Test
    void aReplicaThatHasDivergedReadsNothingAndForgetsItsWatches() {
        hasDiverged = true;
        assertThat(readIn(hold(1))).isEmpty();

        watches.onTick();
        hasDiverged = false;

        assertThat(readIn(step(watches::onInstalled))).isEmpty();
    }
}
